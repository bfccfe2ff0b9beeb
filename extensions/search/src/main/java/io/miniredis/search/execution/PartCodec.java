package io.miniredis.search.execution;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.expression.JsonText;
import io.miniredis.search.expression.Values;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.value.HeapMeter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a group's part of a query: a tree of lists, maps and the values of {@link Values}. Each
 * node begins with the ordinal of its {@link Kind}, so new kinds go last.
 */
public final class PartCodec {
  private static final int NODE_STEPS = 2;

  /** The heap for an encoded byte: the writer doubles its array, and the reply is a copy. */
  private static final int COPIES = 3;

  private enum Kind {
    ABSENT,
    NULL,
    INTEGER,
    LONG,
    DOUBLE,
    TEXT,
    BYTES,
    JSON,
    LIST,
    MAP
  }

  private static final List<Kind> KINDS = List.of(Kind.values());

  private final HeapMeter heap;
  private final LongConsumer work;

  /**
   * @param work gets the steps, and may throw to end the query
   */
  public PartCodec(HeapMeter heap, LongConsumer work) {
    this.heap = heap;
    this.work = work;
  }

  /** A codec for a running query. */
  public PartCodec(QueryContext context, QueryOptions options) {
    this(options.heap, context.deadline()::spend);
  }

  /** Replies with a part. */
  public void reply(ReplyWriter reply, Object tree) {
    WireWriter out = new WireWriter();
    write(tree, out);
    reply.bulk(out.toBytes());
  }

  /** Decodes the parts of all groups. The caller knows their type. */
  @SuppressWarnings("unchecked")
  public <T> List<T> read(List<byte[]> parts) {
    return parts.stream()
        .map(part -> (T) Objects.requireNonNull(read(new WireReader(part))))
        .toList();
  }

  private void write(@Nullable Object node, WireWriter out) {
    work.accept(NODE_STEPS);
    heap.add(COPIES * 2L * Long.BYTES);
    if (node == null || node == Values.NULL) {
      begin(node == null ? Kind.ABSENT : Kind.NULL, out);
    } else if (node instanceof Double number) {
      begin(Kind.DOUBLE, out).number(Double.doubleToRawLongBits(number));
    } else if (node instanceof Number number) {
      begin(node instanceof Long ? Kind.LONG : Kind.INTEGER, out).number(number.longValue());
    } else if (node instanceof List<?> list) {
      begin(Kind.LIST, out).list(list, element -> write(element, out));
    } else if (node instanceof Map<?, ?> map) {
      begin(Kind.MAP, out)
          .map(
              map,
              (name, value) -> {
                write(name, out);
                write(value, out);
              });
    } else {
      byte[] bytes = Values.bytes(node);
      heap.add((long) COPIES * bytes.length);
      begin(
              node instanceof byte[]
                  ? Kind.BYTES
                  : node instanceof JsonText ? Kind.JSON : Kind.TEXT,
              out)
          .bytes(bytes);
    }
  }

  private static WireWriter begin(Kind kind, WireWriter out) {
    return out.number(KINDS.indexOf(kind));
  }

  private @Nullable Object read(WireReader in) {
    work.accept(NODE_STEPS);
    heap.add(Values.ENTRY_BYTES / 2);
    return switch (KINDS.get((int) in.number())) {
      case ABSENT -> null;
      case NULL -> Values.NULL;
      case INTEGER -> (int) in.number();
      case LONG -> in.number();
      case DOUBLE -> Double.longBitsToDouble(in.number());
      case TEXT -> Utf8.decode(bytes(in));
      case BYTES -> bytes(in);
      case JSON -> new JsonText(Utf8.decode(bytes(in)));
      case LIST -> readList(in);
      case MAP -> readMap(in);
    };
  }

  private byte[] bytes(WireReader in) {
    byte[] bytes = in.bytes();
    heap.add(bytes.length);
    return bytes;
  }

  private List<@Nullable Object> readList(WireReader in) {
    List<@Nullable Object> list = new ArrayList<>();
    for (long left = in.number(); left > 0; left--) {
      list.add(read(in));
    }
    return list;
  }

  private Map<Object, @Nullable Object> readMap(WireReader in) {
    Map<Object, @Nullable Object> map = new LinkedHashMap<>();
    for (long left = in.number(); left > 0; left--) {
      map.put(Objects.requireNonNull(read(in)), read(in));
    }
    return map;
  }
}
