package io.miniredis.stack.json.value;

import java.util.Arrays;

/**
 * An immutable hash index from the names of a large object to their positions. Its buckets are
 * long, because a change copies one bucket and the table of all.
 */
final class MemberIndex {
  private static final int BUCKET_SIZE = 64;

  private final long[][] buckets; // an entry is the hash of a name, then its position

  private MemberIndex(long[][] buckets) {
    this.buckets = buckets;
  }

  static MemberIndex of(Iterable<JsonNode> names, int size) {
    MemberIndex index = new MemberIndex(new long[size / BUCKET_SIZE + 1][]);
    long[] entries = new long[size];
    int[] counts = new int[index.buckets.length];
    int position = 0;
    for (JsonNode name : names) {
      entries[position] = entry(name, position);
      counts[index.bucketOf(entries[position++])]++;
    }
    Arrays.setAll(index.buckets, bucket -> new long[counts[bucket]]);
    for (long entry : entries) {
      int bucket = index.bucketOf(entry);
      index.buckets[bucket][--counts[bucket]] = entry;
    }
    return index;
  }

  private static long entry(JsonNode name, int position) {
    return ((long) name.hashCode() << 32) | position;
  }

  private int bucketOf(long entry) {
    return (int) ((entry >>> 32) % buckets.length);
  }

  /** Whether the buckets are short enough for the given number of names. */
  boolean suits(int size) {
    return size <= 4L * BUCKET_SIZE * buckets.length;
  }

  long heapBytes(int size) {
    return 32 + 20L * buckets.length + (long) Long.BYTES * size;
  }

  /** Whether two of the names are equal. */
  boolean hasDuplicates(JsonChunkList names) {
    for (long[] bucket : buckets) {
      for (int i = 1; i < bucket.length; i++) {
        for (int j = 0; j < i; j++) {
          if (bucket[i] >>> 32 == bucket[j] >>> 32
              && names.get((int) bucket[i]).equals(names.get((int) bucket[j]))) {
            return true;
          }
        }
      }
    }
    return false;
  }

  int positionOf(JsonNode name, JsonChunkList names) {
    long wanted = entry(name, 0);
    for (long entry : buckets[bucketOf(wanted)]) {
      if (entry >>> 32 == wanted >>> 32 && names.get((int) entry).equals(name)) {
        return (int) entry;
      }
    }
    return -1;
  }

  MemberIndex with(JsonNode name, int position) {
    long entry = entry(name, position);
    long[] old = buckets[bucketOf(entry)];
    long[] bucket = Arrays.copyOf(old, old.length + 1);
    bucket[old.length] = entry;
    return withBucket(bucketOf(entry), bucket);
  }

  MemberIndex without(JsonNode name, int position) {
    long entry = entry(name, position);
    int bucket = bucketOf(entry);
    return withBucket(bucket, Arrays.stream(buckets[bucket]).filter(e -> e != entry).toArray());
  }

  private MemberIndex withBucket(int number, long[] bucket) {
    long[][] copy = buckets.clone();
    copy[number] = bucket;
    return new MemberIndex(copy);
  }
}
