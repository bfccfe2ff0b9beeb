package io.miniredis.server.value.cache;

/** The part of a {@link DiskCache} that belongs to one value: its records, and an index of them. */
public final class CacheArea {
  /** What the buffers of an area with one record take. */
  public static final long MIN_HEAP_BYTES =
      ReadBuffer.BYTES + RecordFiles.BUFFER_BYTES + 2L * IndexPage.BYTES;

  private final DiskCache cache;
  private final RecordFiles records;
  private final SortedIndex index;
  private long bytesWhenClosed;

  CacheArea(DiskCache cache) {
    this.cache = cache;
    records = new RecordFiles(cache);
    index = new SortedIndex(cache);
  }

  public DiskCache cache() {
    return cache;
  }

  public RecordFiles records() {
    return records;
  }

  public SortedIndex index() {
    return index;
  }

  /** Closing leaves it unchanged, since that is no change of the value that counts it. */
  public long heapBytes() {
    return bytesWhenClosed > 0 ? bytesWhenClosed : records.heapBytes() + index.heapBytes();
  }

  /** Gives up all files. Those that a snapshot reads stay until it has passed them. */
  public void close() {
    bytesWhenClosed = heapBytes();
    records.close();
    index.close();
    cache.closed(this);
  }
}
