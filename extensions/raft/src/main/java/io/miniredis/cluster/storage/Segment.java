package io.miniredis.cluster.storage;

import io.miniredis.backport.MoreMath;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log, named after the index of its first record.
 *
 * <p>A record has four ints before its payload: length, offset of its batch, CRC32C of the payload,
 * and CRC32C of these three with the record's place. A batch is synced before the next is written.
 * So an invalid record is a torn write if no later batch follows it, and damage otherwise.
 */
final class Segment {
  private static final int MAX_READ = 256 << 10;
  private static final int HEADER_BYTES = 16;
  private static final int BATCH_AT = 4;
  private static final int PAYLOAD_CRC_AT = 8;
  private static final int HEADER_CRC_AT = 12;

  final Path file;
  final long firstIndex;
  private int[] offsets = new int[64]; // of each record, and of the end
  private int count;

  Segment(Path directory, long firstIndex) {
    this.file = directory.resolve(String.format(Locale.ROOT, "%019d.log", firstIndex));
    this.firstIndex = firstIndex;
  }

  /** The segments among the files of a directory, oldest first. */
  static List<Segment> list(Disk disk, Path directory) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.matches("0\\d{18}\\.log"))
        .sorted()
        .map(name -> new Segment(directory, Long.parseLong(name.replace(".log", ""))))
        .toList();
  }

  long nextIndex() {
    return firstIndex + count;
  }

  /** The bytes of the valid records. */
  int size() {
    return offsets[count];
  }

  /** Reads all records up to the end of the file, or to a torn write. */
  void load(SeekableByteChannel in, Consumer<byte[]> payloads) throws IOException {
    ByteBuffer bytes = readFully(in, 0, Math.toIntExact(in.size()));
    while (isHeader(bytes, size())) {
      byte[] payload = payload(bytes, size());
      if (payload == null) {
        break;
      }
      payloads.accept(payload);
      add(payload);
    }
    for (int at = size(); at < bytes.limit(); at++) {
      if (isHeader(bytes, at) && bytes.getInt(at + BATCH_AT) > size()) {
        throw damagedAt(size());
      }
    }
  }

  byte[] read(SeekableByteChannel in, long index) throws IOException {
    int i = (int) (index - firstIndex);
    byte[] payload = payload(readFully(in, offsets[i], offsets[i + 1] - offsets[i]), 0);
    if (payload == null) {
      throw damagedAt(offsets[i]);
    }
    return payload;
  }

  /** Encodes a batch for the end of the file. */
  ByteBuffer encode(List<byte[]> payloads) {
    ByteBuffer batch =
        ByteBuffer.allocate(payloads.stream().mapToInt(p -> HEADER_BYTES + p.length).sum());
    for (byte[] payload : payloads) {
      int at = batch.position();
      batch.putInt(payload.length).putInt(size()).putInt(crc(ByteBuffer.wrap(payload)));
      batch.putInt(headerCrc(batch, at, size() + at)).put(payload);
    }
    return batch.flip();
  }

  /** Counts a record that is in the file. */
  void add(byte[] payload) {
    if (count + 1 == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[count + 1] = size() + HEADER_BYTES + payload.length;
    count++;
  }

  void dropAfter(long index) {
    count = MoreMath.clamp(index + 1 - firstIndex, 0, count);
  }

  private boolean isHeader(ByteBuffer file, int at) {
    return file.limit() - at >= HEADER_BYTES
        && file.getInt(at) > 0
        && file.getInt(at + HEADER_CRC_AT) == headerCrc(file, at, at);
  }

  private int headerCrc(ByteBuffer bytes, int at, int fileOffset) {
    return crc(bytes.slice(at, HEADER_CRC_AT)) ^ Long.hashCode(31 * firstIndex + fileOffset);
  }

  private static byte @Nullable [] payload(ByteBuffer bytes, int at) {
    int length = bytes.getInt(at);
    if (length <= 0 || length > bytes.limit() - at - HEADER_BYTES) {
      return null;
    }
    byte[] payload = new byte[length];
    bytes.get(at + HEADER_BYTES, payload);
    return crc(ByteBuffer.wrap(payload)) == bytes.getInt(at + PAYLOAD_CRC_AT) ? payload : null;
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private ByteBuffer readFully(SeekableByteChannel in, int offset, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    in.position(offset);
    while (bytes.position() < length) {
      // The JDK copies each read through a direct buffer of its size.
      if (in.read(bytes.limit(Math.min(length, bytes.position() + MAX_READ))) < 0) {
        throw damagedAt(offset);
      }
    }
    return bytes.flip();
  }

  IOException damagedAt(int offset) {
    return new IOException(
        "The Raft log is damaged or incomplete at byte "
            + offset
            + " of "
            + file
            + ". Delete this node's raft directory: the node then resynchronizes from the leader");
  }
}
