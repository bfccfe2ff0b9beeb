package io.miniredis.server.value.cache;

/** The part of a {@link DiskCache} that belongs to one value: its records, and an index of them. */
public final class CacheArea {
  private final DiskCache cache;
  private final RecordFiles records;
  private final SortedIndex index;

  CacheArea(DiskCache cache, long indexBytes) {
    this.cache = cache;
    records = new RecordFiles(cache);
    index = new SortedIndex(cache, indexBytes);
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

  public long heapBytes() {
    return records.heapBytes() + index.heapBytes();
  }

  /** Gives up all files. Those that a snapshot reads stay until it has passed them. */
  public void close() {
    records.close();
    index.close();
    cache.closed(this);
  }
}
