package io.miniredis.client.internal.queue;

import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One object for each key, shared by all callers and dropped once it is idle. An object is never
 * dropped while a caller is about to use it, so no two objects serve a key at the same time.
 */
final class SharedByKey<K, V> {
  private final BiFunction<K, Runnable, V> factory;
  private final Predicate<V> isIdle;
  private final ConcurrentHashMap<K, Entry<V>> entries = new ConcurrentHashMap<>();

  private record Entry<V>(V value, int callers) {}

  /**
   * Creates an empty registry.
   *
   * @param factory creates the object for a key. It also receives a callback that the object must
   *     run whenever it may have become idle.
   */
  SharedByKey(BiFunction<K, Runnable, V> factory, Predicate<V> isIdle) {
    this.factory = factory;
    this.isIdle = isIdle;
  }

  /**
   * Applies {@code call} to the key's shared object, creating the object if needed, and returns the
   * result. The object is dropped afterwards if it is idle and has no other caller.
   */
  <R> R use(K key, Function<V, R> call) {
    Entry<V> entry =
        entries.compute(
            key,
            (same, old) ->
                old == null
                    ? new Entry<>(factory.apply(key, () -> dropIfIdle(key, 0)), 1)
                    : new Entry<>(old.value, old.callers + 1));
    try {
      return call.apply(entry.value);
    } finally {
      dropIfIdle(key, 1);
    }
  }

  private void dropIfIdle(K key, int leaving) {
    entries.computeIfPresent(
        key,
        (same, old) ->
            old.callers == leaving && isIdle.test(old.value)
                ? null
                : new Entry<>(old.value, old.callers - leaving));
  }

  List<V> values() {
    return entries.values().stream().map(Entry::value).toList();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }
}
