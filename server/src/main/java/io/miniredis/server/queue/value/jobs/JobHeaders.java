package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs the headers of a job into one array: names and values in turn, each after its length. The
 * server gives them no meaning; clients carry a trace in them.
 */
public final class JobHeaders {
  /** The maximum size of a job's packed headers. It has room for the largest baggage of a trace. */
  public static final int MAX_BYTES = 16 << 10;

  private JobHeaders() {}

  /** The packed size of a name or a value. */
  public static long size(int length) {
    return (long) Short.BYTES + length;
  }

  /** Appends a name or a value. */
  public static void pack(ByteBuffer out, Slice text) {
    out.putShort((short) text.length()).put(text.array(), text.offset(), text.length());
  }

  /**
   * Returns views of the names and values, in turn.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static List<Slice> unpack(byte[] packed) {
    List<Slice> texts = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(packed);
    while (in.remaining() >= Short.BYTES) {
      int length = Short.toUnsignedInt(in.getShort());
      int start = in.position();
      in.position(start + length); // refuses a length beyond the end
      texts.add(new Slice().wrap(packed, start, length));
    }
    if (in.hasRemaining() || texts.size() % 2 != 0 || packed.length > MAX_BYTES) {
      throw new IllegalArgumentException("a job has invalid headers");
    }
    return texts;
  }
}
