package io.miniredis.server.persistence.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps zeros after the end of one log file that gets many small fsyncs.
 *
 * <p>An fsync of appended bytes must also commit the file's new size and blocks to the journal of
 * the file system. Bytes that overwrite synced zeros need no such commit, which about halves the
 * time. Each byte is then written twice, so large batches get no zeros, and neither does a file
 * before it has had some fsyncs. Zeros are only an optimization: without room for them, the file
 * grows as usual. Not thread-safe.
 */
public final class Prewriter {
  private static final Logger LOG = LoggerFactory.getLogger(Prewriter.class);
  private static final int LARGE_BATCH = 96 << 10;
  private static final int FSYNCS_BEFORE = 32;
  private static final int AVERAGED_BATCHES = 8;
  private static final int MIN_ZEROS = 256 << 10;
  private static final int BATCHES_AHEAD = 16;
  private static final int BLOCK = 4096;

  private long lastSize;
  private long usualBatch; // a moving average of the bytes between two fsyncs
  private long fsyncs;
  private long zerosEnd;

  /**
   * Counts an fsync that is about to run, and returns whether to {@link #prewrite} before it.
   *
   * @param size the bytes of data in the file
   */
  public boolean isDue(long size) {
    if (fsyncs++ > 0) {
      usualBatch += (size - lastSize - usualBatch) / AVERAGED_BATCHES;
    }
    lastSize = size;
    return fsyncs >= FSYNCS_BEFORE && usualBatch < LARGE_BATCH && zerosEnd - size < 2 * usualBatch;
  }

  /** Writes further zeros. Nothing may be written to the file meanwhile. */
  public void prewrite(Disk.Appender file, long size) {
    long from = Math.max(size, zerosEnd);
    zerosEnd = (from + Math.max(MIN_ZEROS, BATCHES_AHEAD * usualBatch)) / BLOCK * BLOCK;
    try {
      file.writeZeros(from, zerosEnd);
    } catch (IOException e) {
      LOG.debug("Zeros could not be written ahead", e);
    }
  }

  /** Truncates the file to its data, and returns whether that was necessary. */
  public boolean removeZeros(Disk.Appender file, long size) throws IOException {
    boolean hasZeros = zerosEnd > size;
    if (hasZeros) {
      file.truncate(size);
    }
    zerosEnd = 0;
    return hasZeros;
  }

  /** Returns the size of a file without the zeros at its end. Keeps the channel's position. */
  public static long sizeWithoutZeros(SeekableByteChannel file) throws IOException {
    long position = file.position();
    ByteBuffer block = ByteBuffer.allocate(BLOCK);
    long end = file.size();
    int data = 0;
    while (end > 0 && data == 0) {
      block.clear().limit((int) Math.min(BLOCK, end));
      end -= block.limit();
      file.position(end);
      int read = 0;
      while (block.hasRemaining() && read >= 0) {
        read = file.read(block);
      }
      data = block.position();
      while (data > 0 && block.get(data - 1) == 0) {
        data--;
      }
    }
    file.position(position);
    return end + data;
  }
}
