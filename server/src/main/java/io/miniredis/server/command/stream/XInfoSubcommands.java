package io.miniredis.server.command.stream;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ContainerErrors;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.stream.StreamConsumer;
import io.miniredis.server.value.stream.StreamCursor;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamProducers;
import io.miniredis.server.value.stream.StreamValue;

/** The subcommands of XINFO. */
final class XInfoSubcommands {
  private static final long DEFAULT_COUNT = 10;

  private XInfoSubcommands() {}

  static final CommandSpec XINFO_STREAM =
      CommandSpec.stream("XINFO STREAM", -3, "key [FULL [COUNT count]]")
          .reads(2)
          .docs(
              "5.0.0",
              "O(1); O(N) with FULL, for N entries returned",
              "Returns the properties of a stream.");

  /**
   * Replies with a map of the properties of a stream and of its idempotent producers; with FULL its
   * entries too, and its groups and their consumers with their pending entries, COUNT of each at
   * most (10 by default, 0 is all).
   *
   * <p>Checked in this order: that the key exists, its type, then the options.
   */
  static void describe(Call call) {
    StreamValue stream = stream(call);
    boolean full = call.argc() > 3;
    if (!full) {
      StreamEntryReply entries = new StreamEntryReply(call);
      ReplyMap map = new ReplyMap(call.reply());
      head(call, map, entries, stream);
      map.put("groups", stream.groups().size());
      edge(map.key("first-entry"), entries, stream, false);
      edge(map.key("last-entry"), entries, stream, true);
      map.end();
      return;
    }
    boolean counted = call.argc() == 6;
    if (!(counted || call.argc() == 4)
        || !call.argIs(3, "FULL")
        || (counted && !call.argIs(4, "COUNT"))) {
      throw ContainerErrors.arguments(call);
    }
    long count = counted ? call.longArg(5) : DEFAULT_COUNT;
    XInfoFullReply.write(call, stream, count < 0 ? DEFAULT_COUNT : count);
  }

  /** The stream at argument 2; throws an error if it is absent. */
  static StreamValue stream(Call call) {
    StreamValue stream = call.find(2, StreamValue.TYPE);
    if (stream == null) {
      throw CommandError.NO_SUCH_KEY;
    }
    return stream;
  }

  /** Writes the pairs that begin both forms of the reply. */
  static void head(Call call, ReplyMap map, StreamEntryReply entries, StreamValue stream) {
    map.put("length", stream.size());
    map.put("radix-tree-keys", stream.blocks());
    map.put("radix-tree-nodes", stream.radixTreeNodes());
    entries.id(map, "last-generated-id", stream.lastId());
    entries.id(map, "max-deleted-entry-id", stream.maxDeletedId());
    map.put("entries-added", stream.entriesAdded());
    entries.id(map, "recorded-first-entry-id", stream.firstId());
    StreamProducers producers = stream.producers();
    ValueLimits limits = call.limits();
    map.put("idmp-duration", producers == null ? limits.streamIdmpDuration : producers.duration());
    map.put("idmp-maxsize", producers == null ? limits.streamIdmpMaxSize : producers.maxSize());
    map.put("pids-tracked", producers == null ? 0 : producers.producers(call.time()));
    map.put("iids-tracked", producers == null ? 0 : producers.ids(call.time()));
    map.put("iids-added", producers == null ? 0 : producers.added());
    map.put("iids-duplicates", producers == null ? 0 : producers.duplicates());
  }

  private static void edge(
      ReplyWriter reply, StreamEntryReply entries, StreamValue stream, boolean last) {
    StreamCursor cursor = stream.cursor(StreamId.MIN, StreamId.MAX, last);
    if (cursor != null && cursor.next()) {
      entries.entry(cursor);
    } else {
      reply.nil();
    }
  }

  static final CommandSpec XINFO_GROUPS =
      CommandSpec.stream("XINFO GROUPS", 3, "key")
          .reads(2)
          .docs("5.0.0", "O(1)", "Lists the consumer groups of a stream.");

  /**
   * Replies with a map for each consumer group: its name, the numbers of consumers and pending
   * entries, the last delivered id, the number of entries read, and the lag; nil for the last two
   * where deletions make them uncertain.
   *
   * <p>Checked in this order: that the key exists, its type.
   */
  static void groups(Call call) {
    StreamValue stream = stream(call);
    StreamEntryReply entries = new StreamEntryReply(call);
    call.reply().array(stream.groups().size());
    for (StreamGroup group : stream.groups()) {
      ReplyMap map = new ReplyMap(call.reply());
      map.put("name", group.name());
      map.put("consumers", group.consumers().size());
      map.put("pending", group.pending().size());
      progress(map, entries, group);
      map.end();
    }
  }

  /** Writes the last delivered id, the number of entries read, and the lag. */
  static void progress(ReplyMap map, StreamEntryReply entries, StreamGroup group) {
    entries.id(map, "last-delivered-id", group.lastDelivered());
    known(map.key("entries-read"), group.entriesRead(), StreamGroup.UNKNOWN);
    known(map.key("lag"), group.lag(), StreamGroup.UNKNOWN_LAG);
  }

  private static void known(ReplyWriter reply, long n, long unknown) {
    if (n == unknown) {
      reply.nil();
    } else {
      reply.integer(n);
    }
  }

  static final CommandSpec XINFO_CONSUMERS =
      CommandSpec.stream("XINFO CONSUMERS", 4, "key group")
          .reads(2)
          .tips("nondeterministic_output")
          .docs("5.0.0", "O(N) for N consumers", "Lists the consumers of a consumer group.");

  /**
   * Replies with a map for each consumer of a group: its name, the number of its pending entries,
   * and the milliseconds since its last attempt to read and since its last success (-1 if never).
   *
   * <p>Checked in this order: that the key exists, its type, that the group exists.
   */
  static void consumers(Call call) {
    StreamValue stream = stream(call);
    StreamGroup group = stream.group(call.arg(3));
    if (group == null) {
      throw StreamErrors.noGroup(call, 2, 3);
    }
    call.reply().array(group.consumers().size());
    for (StreamConsumer consumer : group.consumers()) {
      long activeAt = consumer.activeAt();
      boolean never = activeAt == StreamConsumer.NEVER;
      ReplyMap map = new ReplyMap(call.reply());
      map.put("name", consumer.name());
      map.put("pending", consumer.pending().size());
      map.put("idle", Math.max(0, call.time() - consumer.seenAt()));
      map.put("inactive", never ? activeAt : Math.max(0, call.time() - activeAt));
      map.end();
    }
  }
}
