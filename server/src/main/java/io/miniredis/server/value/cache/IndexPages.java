package io.miniredis.server.value.cache;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The file of a {@link SortedIndex}, with the recently used pages in memory, by the second-chance
 * algorithm. A page is written when it leaves the memory, and stays there for as long as that
 * fails.
 */
final class IndexPages {
  private static final int NONE = -1;
  private static final int MIN_CACHED = 16;
  private static final int RECENT = 64;
  private static final long PAGE_HEAP_BYTES = IndexPage.BYTES + 104L;

  private final DiskCache cache;

  private final SequencedMap<Integer, IndexPage> cached = new LinkedHashMap<>();

  /** Some of those pages, by their lowest bits. Most operations need no others. */
  private final @Nullable IndexPage[] recent = new IndexPage[RECENT];

  private @Nullable CacheFile file;
  private CacheFile.@Nullable Handle handle;
  private @Nullable IndexPage spare;
  private int count;
  private int firstFree = NONE;

  IndexPages(DiskCache cache) {
    this.cache = cache;
  }

  long heapBytes() {
    return (cached.size() + 1) * PAGE_HEAP_BYTES;
  }

  /** Returns a page, which is valid until {@link #trim}. */
  IndexPage get(int number) {
    IndexPage page = recent[number % RECENT];
    if (page == null || page.number != number) {
      page = load(number);
      recent[number % RECENT] = page;
    }
    page.isUsed = true;
    return page;
  }

  private IndexPage load(int number) {
    IndexPage page = cached.get(number);
    if (page == null) {
      page = unused(number);
      Objects.requireNonNull(handle, "the index is closed")
          .read((long) number * IndexPage.BYTES, page.bytes, 0, IndexPage.BYTES);
      if (!page.isIntact()) {
        throw Objects.requireNonNull(file).damaged("page " + number + " has a wrong checksum");
      }
      cached.put(number, page);
    }
    return page;
  }

  private IndexPage unused(int number) {
    IndexPage page = spare == null ? new IndexPage() : spare;
    spare = null;
    page.number = number;
    page.isDirty = false;
    page.isUsed = true;
    return page;
  }

  IndexPage allocate(boolean isLeaf) {
    IndexPage page;
    if (firstFree == NONE) {
      page = unused(count++);
      cached.put(page.number, page);
    } else {
      page = get(firstFree);
      firstFree = page.nextFree();
    }
    page.reset(isLeaf);
    return page;
  }

  void free(IndexPage page) {
    page.nextFree(firstFree);
    firstFree = page.number;
  }

  /** Drops the pages beyond the limit, and returns whether it could write all that it had to. */
  boolean trim() {
    long maxCached = Math.max(MIN_CACHED, cache.indexBytesPerArea / PAGE_HEAP_BYTES);
    while (cached.size() > maxCached) {
      IndexPage oldest = cached.firstEntry().getValue();
      if (oldest.isUsed) {
        oldest.isUsed = false;
        cached.putLast(oldest.number, oldest);
      } else if (oldest.isDirty && !write(oldest)) {
        cached.putLast(oldest.number, oldest); // those that the file has can still be overwritten
        return false;
      } else {
        recent[oldest.number % RECENT] = null;
        spare = cached.remove(oldest.number);
      }
    }
    return true;
  }

  private boolean write(IndexPage page) {
    try {
      if (handle == null) {
        file = cache.newFile(".index");
        handle = file.new Handle();
      }
      page.seal();
      handle.write((long) page.number * IndexPage.BYTES, page.bytes, IndexPage.BYTES);
      return true;
    } catch (IOException e) {
      cache.failedToWrite(e);
      return false;
    }
  }

  void close() {
    cached.clear();
    Arrays.fill(recent, null);
    if (handle != null && file != null) {
      handle.close();
      file.giveUp();
    }
    handle = null;
  }
}
