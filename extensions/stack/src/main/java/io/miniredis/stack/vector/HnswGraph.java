package io.miniredis.stack.vector;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The layers of an {@link HnswIndex}: undirected graphs over ids. A node of level n is in the
 * layers 0 to n. Arrays of links are replaced and never changed, so copies of a graph share them.
 */
final class HnswGraph {
  static final int NONE = -1;
  private static final int[] NO_LINKS = {};
  private static final int[][] NO_LAYERS = {};

  /** The links in layer 0, kept apart because most steps of a search need only these. */
  private int[] @Nullable [] bottom = {};

  /** The links by id and by layer minus 1. */
  private int[] @Nullable [][] upper = {};

  private int entryPoint = NONE;
  private long linkBytes;

  /** The lowest id of the highest level, or {@link #NONE}. */
  int entryPoint() {
    return entryPoint;
  }

  /** The highest layer of a node; {@link #NONE} if the id is free. */
  int level(int id) {
    int[][] layers = upper[id];
    return layers == null ? NONE : layers.length;
  }

  int[] links(int id, int layer) {
    return layer == 0
        ? Objects.requireNonNull(bottom[id])
        : Objects.requireNonNull(upper[id])[layer - 1];
  }

  long heapBytes() {
    return linkBytes + 2 * HeapSize.ofContent((long) Integer.BYTES * bottom.length);
  }

  /** Adds a node without links. */
  void add(int id, int level) {
    int[][] layers = level == 0 ? NO_LAYERS : new int[level][];
    Arrays.fill(layers, NO_LINKS);
    bottom[id] = NO_LINKS;
    upper[id] = layers;
    linkBytes += bytes(level);
    offerEntryPoint(id);
  }

  /** Removes a node that has no links. */
  void remove(int id) {
    linkBytes -= bytes(level(id));
    bottom[id] = null;
    upper[id] = null;
    if (id == entryPoint) {
      entryPoint = NONE;
      for (int other = 0; other < upper.length; other++) {
        offerEntryPoint(other);
      }
    }
  }

  void move(int from, int to) {
    add(to, level(from));
    for (int layer = level(from); layer >= 0; layer--) {
      for (int neighbor : links(from, layer)) {
        int[] links = links(neighbor, layer).clone();
        links[indexOf(links, from)] = to;
        setLinks(neighbor, layer, links);
      }
      setLinks(to, layer, links(from, layer));
      setLinks(from, layer, NO_LINKS);
    }
    remove(from);
  }

  boolean isLinked(int from, int to, int layer) {
    return indexOf(links(from, layer), to) != NONE;
  }

  void link(int a, int b, int layer) {
    if (!isLinked(a, b, layer)) {
      setLinks(a, layer, with(links(a, layer), b));
      setLinks(b, layer, with(links(b, layer), a));
    }
  }

  /** Links a node that has no links yet to distinct others. It keeps the array. */
  void linkNew(int id, int[] others, int layer) {
    setLinks(id, layer, others);
    for (int other : others) {
      setLinks(other, layer, with(links(other, layer), id));
    }
  }

  void unlink(int a, int b, int layer) {
    setLinks(a, layer, without(links(a, layer), b));
    setLinks(b, layer, without(links(b, layer), a));
  }

  /** Sets one direction of links. */
  void setLinks(int id, int layer, int[] links) {
    linkBytes += bytes(links.length) - bytes(links(id, layer).length);
    if (layer == 0) {
      bottom[id] = links;
    } else {
      int[][] layers = Objects.requireNonNull(upper[id]).clone();
      layers[layer - 1] = links;
      upper[id] = layers;
    }
  }

  /**
   * Whether every link leads to another node of its layer, only once, and also back. To need
   * neither a search for each link nor a copy of all, it adds up a hash of each link in one
   * direction and subtracts it in the other. The hash has a secret seed, so that no payload can be
   * made to cancel out.
   */
  boolean isConsistent() {
    long seed = Hashing.hash(Slice.of("links"));
    long[] lastLinkedFrom = new long[upper.length];
    long list = 0;
    long balance = 0;
    for (int id = 0; id < upper.length; id++) {
      for (int layer = level(id); layer >= 0; layer--) {
        list++;
        long seedOfLayer = mix(seed + layer);
        for (int to : links(id, layer)) {
          if (to == id || level(to) < layer || lastLinkedFrom[to] == list) {
            return false;
          }
          lastLinkedFrom[to] = list;
          long hash = mix(mix(seedOfLayer ^ Math.min(id, to)) + Math.max(id, to));
          balance += id < to ? hash : -hash;
        }
      }
    }
    return balance == 0;
  }

  /** The finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
  private static long mix(long bits) {
    long z = (bits ^ (bits >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d0_49bb_1331_11ebL;
    return z ^ (z >>> 31);
  }

  void resize(int capacity) {
    bottom = Arrays.copyOf(bottom, capacity);
    upper = Arrays.copyOf(upper, capacity);
  }

  HnswGraph copy() {
    HnswGraph copy = new HnswGraph();
    copy.bottom = bottom.clone();
    copy.upper = upper.clone();
    copy.entryPoint = entryPoint;
    copy.linkBytes = linkBytes;
    return copy;
  }

  private void offerEntryPoint(int id) {
    int top = entryPoint == NONE ? NONE : level(entryPoint);
    if (level(id) > top || (level(id) == top && id < entryPoint)) {
      entryPoint = id;
    }
  }

  private static int[] with(int[] links, int id) {
    int[] more = Arrays.copyOf(links, links.length + 1);
    more[links.length] = id;
    return more;
  }

  private static int[] without(int[] links, int id) {
    int at = indexOf(links, id);
    int[] fewer = Arrays.copyOf(links, links.length - 1);
    System.arraycopy(links, at + 1, fewer, at, fewer.length - at);
    return fewer;
  }

  private static int indexOf(int[] links, int id) {
    for (int i = 0; i < links.length; i++) {
      if (links[i] == id) {
        return i;
      }
    }
    return NONE;
  }

  private static long bytes(int length) {
    return length == 0 ? 0 : VectorStore.arrayBytes((long) Integer.BYTES * length);
  }
}
