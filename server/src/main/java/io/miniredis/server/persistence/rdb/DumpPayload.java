package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The payload of DUMP, FUNCTION DUMP and MIGRATE: RDB data, the RDB version in two bytes, and the
 * CRC-64 of both in eight, little-endian.
 */
public final class DumpPayload {
  private static final int VERSION_BYTES = 2;
  private static final int FOOTER = VERSION_BYTES + Long.BYTES;

  private static final int MAX_BYTES = Integer.MAX_VALUE - 16;

  /** A reservation that no heap grants, for a payload that no array holds. */
  private static final long UNAVAILABLE = 1L << 50;

  private DumpPayload() {}

  /**
   * Appends version and checksum to the data.
   *
   * @param version the lowest version that supports the data, so that older servers accept it too
   */
  public static byte[] seal(RdbOutput content, int version) {
    content.writeShortLe(version);
    content.writeLongLe(0);
    byte[] payload = content.toBytes();
    int signed = payload.length - Long.BYTES;
    ByteArrayViews.LONG_LE.set(payload, signed, Crc64.of(payload, 0, signed));
    return payload;
  }

  /**
   * Builds a payload that may be large. It is encoded twice, so that it is allocated once and in
   * its exact size.
   *
   * @param content writes the data
   * @param reserve gets the size before the allocation, and throws if the heap has no room
   */
  public static byte[] sealLarge(Consumer<RdbOutput> content, int version, LongConsumer reserve) {
    long[] size = {FOOTER};
    encode(content, (bytes, length) -> size[0] += length);
    reserve.accept(size[0] > MAX_BYTES ? UNAVAILABLE : HeapSize.ofBytes(size[0]));
    ByteBuffer payload =
        ByteBuffer.allocate(Math.toIntExact(size[0])).order(ByteOrder.LITTLE_ENDIAN);
    encode(content, (bytes, length) -> payload.put(bytes, 0, length));
    payload.putShort((short) version);
    return payload.putLong(Crc64.of(payload.array(), 0, payload.position())).array();
  }

  private static void encode(Consumer<RdbOutput> content, RdbOutput.Overflow target) {
    RdbOutput out = new RdbOutput(true);
    out.overflow(target);
    content.accept(out);
    try {
      out.drain(target);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the payload's data, or null if its version is too new or its checksum wrong. A checksum
   * of 0 means no checksum: Redis 8.10 writes such payloads into its append-only file.
   */
  public static @Nullable RdbInput open(Slice payload) {
    int length = payload.length() - FOOTER;
    if (length < 0) {
      return null;
    }
    int version = payload.byteAt(length) & 0xff | (payload.byteAt(length + 1) & 0xff) << 8;
    long expected = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      expected |= (payload.byteAt(length + VERSION_BYTES + i) & 0xffL) << 8 * i;
    }
    if (!RdbHeader.isKnown(version)
        || expected != 0
            && expected != Crc64.of(payload.array(), payload.offset(), length + VERSION_BYTES)) {
      return null;
    }
    RdbInput in = new RdbInput(payload.array(), payload.offset(), length);
    in.version(version);
    return in;
  }

  /** The checksum at the end of a valid payload. */
  public static long checksum(Slice payload) {
    int end = payload.offset() + payload.length();
    return (long) ByteArrayViews.LONG_LE.get(payload.array(), end - Long.BYTES);
  }

  /** Returns a copy of a payload that {@link #open} accepts whatever its checksum was. */
  public static Slice withoutChecksum(Slice payload) {
    byte[] copy = payload.toBytes();
    Arrays.fill(copy, Math.max(0, copy.length - Long.BYTES), copy.length, (byte) 0);
    return Slice.of(copy);
  }
}
