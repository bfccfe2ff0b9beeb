package io.miniredis.server.command.stream;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.value.stream.PendingEntry;
import io.miniredis.server.value.stream.PendingEntryList;
import io.miniredis.server.value.stream.StreamConsumer;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;

/** The reply of XINFO STREAM FULL. */
final class XInfoFullReply {
  private final Call call;
  private final ReplyWriter reply;
  private final StreamEntryReply entries;
  private final long max; // the maximal number of entries and of pending ones; 0 means no limit

  private XInfoFullReply(Call call, long max) {
    this.call = call;
    this.max = max;
    reply = call.reply();
    entries = new StreamEntryReply(call);
  }

  static void write(Call call, StreamValue stream, long max) {
    new XInfoFullReply(call, max).write(stream);
  }

  private void write(StreamValue stream) {
    ReplyMap map = new ReplyMap(reply);
    XInfoSubcommands.head(call, map, entries, stream);
    map.key("entries");
    entries.entries(stream.cursor(StreamId.MIN, StreamId.MAX, false), max);
    map.key("groups").array(stream.groups().size());
    for (StreamGroup group : stream.groups()) {
      write(group);
    }
    map.end();
  }

  private void write(StreamGroup group) {
    ReplyMap map = new ReplyMap(reply);
    map.put("name", group.name());
    XInfoSubcommands.progress(map, entries, group);
    map.put("pel-count", group.pending().size());
    map.put("nacked-count", group.released());
    map.key("pending");
    pending(group.pending(), true);
    map.key("consumers").array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      write(consumer);
    }
    map.end();
  }

  private void write(StreamConsumer consumer) {
    ReplyMap map = new ReplyMap(reply);
    map.put("name", consumer.name());
    map.put("seen-time", consumer.seenAt());
    map.put("active-time", consumer.activeAt());
    map.put("pel-count", consumer.pending().size());
    map.key("pending");
    pending(consumer.pending(), false);
    map.end();
  }

  private void pending(PendingEntryList list, boolean withConsumer) {
    long token = reply.beginArray();
    long n = 0;
    for (PendingEntry p = list.first(); p != null && (max == 0 || n < max); p = list.after(p)) {
      reply.array(withConsumer ? 4 : 3);
      entries.id(p.ms(), p.seq());
      if (withConsumer) {
        entries.bulk(p.consumer().name());
      }
      reply.integer(p.deliveredAt());
      reply.integer(p.deliveries());
      n++;
    }
    reply.endArray(token, n);
  }
}
