package io.miniredis.server.value.cache;

import org.jspecify.annotations.Nullable;

/**
 * A sorted set of {@link IndexKey}s in a file: a B+ tree that takes the same memory at any size.
 *
 * <p>Since the file never outlives the process, pages are changed in place, with no log. They are
 * freed when they are empty, and never merged: lists mostly grow at one end, and shrink at one.
 */
public final class SortedIndex {
  private final IndexPages pages;
  private int root;

  SortedIndex(DiskCache cache) {
    pages = new IndexPages(cache);
    root = pages.allocate(true).number;
  }

  long heapBytes() {
    return pages.heapBytes();
  }

  /** Whether the index can grow without taking more memory, which needs a writable disk. */
  public boolean hasRoom() {
    return pages.trim();
  }

  /** Adds a key that the index does not have. */
  public void add(IndexKey key) {
    IndexPage top = pages.get(root);
    IndexPage split = add(top, key);
    if (split != null) {
      IndexPage parent = pages.allocate(false);
      parent.insert(0, top.key(0), top.number);
      parent.insert(1, split.key(0), split.number);
      root = parent.number;
    }
    pages.trim();
  }

  /** Returns the new right neighbour of the page, if it had to be split. */
  private @Nullable IndexPage add(IndexPage page, IndexKey key) {
    int floor = page.floor(key);
    if (page.isLeaf()) {
      return insert(page, floor + 1, key, 0);
    }
    IndexPage split = add(pages.get(page.child(floor)), key);
    return split == null ? null : insert(page, floor + 1, split.key(0), split.number);
  }

  /** A leaf is split at the end of a list that grows there, so that its pages end up full. */
  private @Nullable IndexPage insert(IndexPage page, int entry, IndexKey key, int child) {
    if (!page.isFull()) {
      page.insert(entry, key, child);
      return null;
    }
    int size = page.size();
    boolean endsList = entry == size || (entry > 0 && page.key(entry).list() != key.list());
    int kept = page.isLeaf() && endsList ? entry : size / 2;
    IndexPage right = pages.allocate(page.isLeaf());
    page.moveTail(kept, right);
    if (entry <= kept && kept < size) {
      page.insert(entry, key, child);
    } else {
      right.insert(entry - kept, key, child);
    }
    return right;
  }

  /** Removes a key that the index has. */
  public void remove(IndexKey key) {
    IndexPage top = pages.get(root);
    remove(top, key);
    while (!top.isLeaf() && top.size() == 1) {
      root = top.child(0);
      pages.free(top);
      top = pages.get(root);
    }
    pages.trim();
  }

  private void remove(IndexPage page, IndexKey key) {
    int floor = page.floor(key);
    if (!page.isLeaf()) {
      IndexPage child = pages.get(page.child(floor));
      remove(child, key);
      if (child.size() == 0) {
        pages.free(child);
        page.remove(floor);
      }
    } else if (floor >= 0 && page.compare(floor, key) == 0) {
      page.remove(floor);
    } else {
      throw new IllegalStateException("the index lacks " + key);
    }
  }

  /** The next key of the same list; null if there is none. */
  public @Nullable IndexKey higher(IndexKey key) {
    return ofSameList(key, higher(pages.get(root), key));
  }

  private @Nullable IndexKey higher(IndexPage page, IndexKey key) {
    int floor = page.floor(key);
    if (page.isLeaf()) {
      return floor + 1 < page.size() ? page.key(floor + 1) : null;
    }
    IndexKey found = higher(pages.get(page.child(floor)), key);
    return found != null || floor + 1 == page.size()
        ? found
        : higher(pages.get(page.child(floor + 1)), key);
  }

  /** The previous key of the same list; null if there is none. */
  public @Nullable IndexKey lower(IndexKey key) {
    return ofSameList(key, lower(pages.get(root), key));
  }

  private @Nullable IndexKey lower(IndexPage page, IndexKey key) {
    int floor = page.floor(key);
    if (page.isLeaf()) {
      int entry = floor >= 0 && page.compare(floor, key) == 0 ? floor - 1 : floor;
      return entry < 0 ? null : page.key(entry);
    }
    IndexKey found = lower(pages.get(page.child(floor)), key);
    return found != null || floor == 0 ? found : lower(pages.get(page.child(floor - 1)), key);
  }

  private @Nullable IndexKey ofSameList(IndexKey key, @Nullable IndexKey found) {
    pages.trim();
    return found != null && found.list() == key.list() ? found : null;
  }

  void close() {
    pages.close();
  }
}
