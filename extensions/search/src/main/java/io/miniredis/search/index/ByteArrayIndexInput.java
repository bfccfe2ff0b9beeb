package io.miniredis.search.index;

import java.io.EOFException;
import java.util.Objects;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.util.BitUtil;

/**
 * Reads a file of a segment, or a part of it, from one array. Lucene's own input for the heap
 * creates buffers for each clone, slice and read of several bytes, and a query does that for every
 * number that it compares.
 */
final class ByteArrayIndexInput extends IndexInput implements RandomAccessInput {
  private final byte[] bytes;
  private final int start;
  private final int end;
  private int next;

  ByteArrayIndexInput(String name, byte[] bytes) {
    this(name, bytes, 0, bytes.length);
  }

  private ByteArrayIndexInput(String name, byte[] bytes, int start, int end) {
    super(name);
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    next = start;
  }

  /** Moves past some bytes, and returns the index of the first. */
  private int take(int count) throws EOFException {
    int at = next;
    if (count > end - at) {
      throw pastEnd();
    }
    next = at + count;
    return at;
  }

  private EOFException pastEnd() {
    return new EOFException("read past the end of " + this);
  }

  /** The index of some bytes at a position of this input. */
  private int indexOf(long position, long count) {
    return start + (int) Objects.checkFromIndexSize(position, count, length());
  }

  @Override
  public byte readByte() throws EOFException {
    return bytes[take(1)];
  }

  @Override
  public byte readByte(long position) {
    return bytes[indexOf(position, 1)];
  }

  @Override
  public void readBytes(byte[] target, int offset, int count) throws EOFException {
    System.arraycopy(bytes, take(count), target, offset, count);
  }

  @Override
  public short readShort(long position) {
    return (short) BitUtil.VH_LE_SHORT.get(bytes, indexOf(position, Short.BYTES));
  }

  @Override
  public int readInt() throws EOFException {
    return (int) BitUtil.VH_LE_INT.get(bytes, take(Integer.BYTES));
  }

  @Override
  public int readInt(long position) {
    return (int) BitUtil.VH_LE_INT.get(bytes, indexOf(position, Integer.BYTES));
  }

  @Override
  public long readLong() throws EOFException {
    return (long) BitUtil.VH_LE_LONG.get(bytes, take(Long.BYTES));
  }

  @Override
  public long readLong(long position) {
    return (long) BitUtil.VH_LE_LONG.get(bytes, indexOf(position, Long.BYTES));
  }

  @Override
  public long getFilePointer() {
    return next - start;
  }

  @Override
  public void seek(long position) throws EOFException {
    if (position > length()) {
      throw pastEnd();
    }
    next = indexOf(position, 0);
  }

  @Override
  public long length() {
    return end - start;
  }

  @Override
  public IndexInput slice(String name, long position, long count) {
    int from = indexOf(position, count);
    return new ByteArrayIndexInput(name, bytes, from, from + (int) count);
  }

  @Override
  public void close() {}
}
