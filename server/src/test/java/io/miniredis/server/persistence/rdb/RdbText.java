package io.miniredis.server.persistence.rdb;

import io.miniredis.server.queue.value.QueueText;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.array.ArrayCursor;
import io.miniredis.server.value.array.ArrayValue;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.list.ListCursor;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;
import io.miniredis.server.value.set.SetValue;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;
import io.miniredis.server.value.stream.PendingEntry;
import io.miniredis.server.value.stream.StreamConsumer;
import io.miniredis.server.value.stream.StreamCursor;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import io.miniredis.server.value.stream.StreamValue;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.PackedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats the contents of an RDB file as lines of text. */
final class RdbText implements RdbVisitor {
  private final List<String> lines = new ArrayList<>();

  /** Formats a valid file. */
  static List<String> of(byte[] file) throws IOException {
    return of(file, true);
  }

  static List<String> of(byte[] file, boolean checksChecksum) throws IOException {
    RdbText text = new RdbText();
    RdbInput in = new RdbInput(file, 0, file.length);
    new RdbReader(in, new ValueLimits(), checksChecksum, text).read();
    if (in.remaining() > 0) {
      throw in.corrupt("more");
    }
    return text.lines;
  }

  @Override
  public void aux(Slice name, Slice text) {
    lines.add("aux " + name + "=" + text);
  }

  @Override
  public void select(int database) {
    lines.add("select " + database);
  }

  @Override
  public void sizes(long keys, long expiring) {
    lines.add("sizes " + keys + " " + expiring);
  }

  @Override
  public void function(Slice source) {
    lines.add("function " + source);
  }

  @Override
  public void protectedKey(int database, Slice key) {
    lines.add("protected " + database + " " + key);
  }

  @Override
  public void skipped(String what) {
    lines.add("skipped " + what);
  }

  @Override
  public void emptyKey(Slice key) {
    lines.add("empty " + key);
  }

  @Override
  public void key(
      Slice key, @Nullable Value value, Slice text, long expiry, long idle, int frequency) {
    lines.add(
        key
            + (expiry == PackedRecord.NO_EXPIRY ? "" : " @" + expiry)
            + (idle == UNKNOWN ? "" : " idle=" + idle)
            + (frequency == UNKNOWN ? "" : " freq=" + frequency)
            + " = "
            + (value == null ? text : value.encoding() + " " + show(value)));
  }

  static String show(Value value) {
    Slice a = new Slice();
    Slice b = new Slice();
    List<String> all = new ArrayList<>();
    switch (value) {
      case StringValue string -> all.add(string.view(a).toString());
      case ListValue list -> {
        ListCursor c = list.cursor(0, ListEnd.RIGHT);
        while (c.next(a)) {
          all.add(a.toString());
        }
      }
      case SetValue set -> {
        for (int p = set.next(SetValue.NONE, 0); p != SetValue.NONE; p = set.next(p, 0)) {
          long expiry = set.expiry(p);
          all.add(set.member(p, a) + (expiry == SetValue.NO_EXPIRY ? "" : "@" + expiry));
        }
        all.sort(null);
      }
      case SortedSetValue set -> {
        SortedSetCursor c = set.all();
        while (c.next()) {
          all.add(c.member() + ":" + c.score());
        }
      }
      case HashValue hash -> {
        for (int p = hash.next(HashValue.NONE, Long.MIN_VALUE);
            p != HashValue.NONE;
            p = hash.next(p, Long.MIN_VALUE)) {
          long expiry = hash.expiry(p);
          all.add(
              hash.field(p, a)
                  + ":"
                  + hash.value(p, b)
                  + (expiry == HashValue.NO_EXPIRY ? "" : "@" + expiry));
        }
        all.sort(null);
      }
      case StreamValue stream -> show(stream, all);
      case ArrayValue array -> {
        ArrayCursor c = array.range(0, ArrayValue.MAX_INDEX);
        while (c.next()) {
          all.add(Long.toUnsignedString(c.index()) + ":" + c.value(a));
        }
        all.add("next=" + Long.toUnsignedString(array.insertIndex()));
      }
      case QueueValue queue -> all.addAll(QueueText.of(queue));
      default -> all.add("?");
    }
    return String.join(" ", all);
  }

  private static void show(StreamValue stream, List<String> all) {
    Slice a = new Slice();
    Slice b = new Slice();
    StreamCursor c = stream.cursor(StreamId.MIN, StreamId.MAX, false);
    while (c != null && c.next()) {
      all.add(c.id().toString());
      for (int i = 0; i < c.fields(); i++) {
        c.nextField(a, b);
        all.add(a + ":" + b);
      }
    }
    all.add("last=" + stream.lastId());
    all.add("deleted=" + stream.maxDeletedId());
    all.add("added=" + stream.entriesAdded());
    if (stream.producers() != null) {
      stream
          .producers()
          .forEach((p, m, id, time) -> all.add("sent=" + p + "," + m + "," + id + "," + time));
    }
    for (StreamGroup group : stream.groups()) {
      all.add("group=" + group.name() + "," + group.lastDelivered() + "," + group.entriesRead());
      for (StreamConsumer consumer : group.consumers()) {
        all.add(
            "consumer=" + consumer.name() + "," + consumer.seenAt() + "," + consumer.activeAt());
      }
      for (PendingEntry p = group.pending().first(); p != null; p = group.pending().after(p)) {
        all.add(
            "pending="
                + p.id()
                + ","
                + p.consumer().name()
                + ","
                + p.deliveredAt()
                + ","
                + p.deliveries());
      }
    }
  }
}
