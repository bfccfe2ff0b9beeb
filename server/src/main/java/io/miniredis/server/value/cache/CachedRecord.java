package io.miniredis.server.value.cache;

import java.nio.ByteBuffer;

/**
 * A record that was read from the {@link RecordFiles}. Its two parts belong to the reader.
 *
 * @param body has an array of its own, so that a large one needs no second copy
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CachedRecord(long location, ByteBuffer fields, byte[] body) {
  /** Its size in a file. */
  public int bytes() {
    return RecordFile.HEADER_BYTES + fields.limit() + body.length;
  }
}
