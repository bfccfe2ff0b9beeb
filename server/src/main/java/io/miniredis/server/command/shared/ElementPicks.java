package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Randomness;
import io.miniredis.server.value.ExpiringCollection;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.set.SetValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Picks positions in a set or a hash. With a {@linkplain Randomness seed}, a pick depends only on
 * the elements and the seed, and reads all elements.
 */
public final class ElementPicks {
  private static final int NONE = ExpiringCollection.NONE;

  private ElementPicks() {}

  /** A random position; {@link ExpiringCollection#NONE} if there is no element. */
  public static int one(Call call, ExpiringCollection<?> elements) {
    Randomness randomness = call.randomness();
    return randomness.isSeeded()
        ? withLeastHash(elements, call.now(), randomness.generator().nextLong())
        : elements.random(randomness.generator(), call.now());
  }

  /** Under a random key, each element is as likely as any other to have the least hash. */
  private static int withLeastHash(ExpiringCollection<?> elements, long now, long key) {
    Slice name = new Slice();
    int found = NONE;
    long least = 0;
    for (int p = elements.next(NONE, now); p != NONE; p = elements.next(p, now)) {
      elements.name(p, name);
      long hash = Hashing.hash(name.array(), name.offset(), name.length(), key, 0);
      if (found == NONE || hash < least) {
        found = p;
        least = hash;
      }
    }
    return found;
  }

  /** Random positions that may repeat. There must be an element. */
  public static IntSupplier repeating(Call call, ExpiringCollection<?> elements) {
    int[] order = seededOrder(call, elements);
    RandomGenerator random = call.randomness().generator();
    return order == null ? () -> one(call, elements) : () -> order[random.nextInt(order.length)];
  }

  /** Different random positions, at most as many as there are elements. */
  public static int[] distinct(Call call, ExpiringCollection<?> elements, int count) {
    int[] order = seededOrder(call, elements);
    RandomGenerator random = call.randomness().generator();
    if (order == null) {
      return elements.sample(count, random, call.now());
    }
    for (int i = 0; i < count; i++) {
      int other = i + random.nextInt(order.length - i);
      int picked = order[other];
      order[other] = order[i];
      order[i] = picked;
    }
    return Arrays.copyOf(order, count);
  }

  /** Up to {@code count} random positions, for a caller that removes each before the next. */
  public static IntSupplier toRemove(Call call, ExpiringCollection<?> elements, int count) {
    if (!call.randomness().isSeeded()) {
      return () -> one(call, elements);
    }
    Iterator<byte[]> names =
        Arrays.stream(distinct(call, elements, count))
            .mapToObj(p -> elements.name(p, call.scratch()).toBytes())
            .toList()
            .iterator();
    return () -> elements.find(Slice.of(names.next()), call.now());
  }

  /**
   * All positions in an order that is the same in every run; null without a seed.
   *
   * <p>A small hash keeps the order of insertion and an intset that of numbers, as in Redis. Other
   * small sets are sorted too, since SINTERSTORE and the like fill them in the order of a table.
   */
  public static int @Nullable [] seededOrder(Call call, ExpiringCollection<?> elements) {
    if (!call.randomness().isSeeded()) {
      return null;
    }
    boolean isOrdered =
        (elements instanceof HashValue hash && hash.isListpack())
            || (elements instanceof SetValue set && set.isIntset());
    return isOrdered ? positions(call, elements).toArray() : orderByName(call, elements);
  }

  /** The positions of all elements, in the order of their names. */
  public static int[] orderByName(Call call, ExpiringCollection<?> elements) {
    Slice a = new Slice();
    Slice b = new Slice();
    Comparator<Integer> byName = (p, q) -> elements.name(p, a).compare(elements.name(q, b));
    return positions(call, elements).boxed().sorted(byName).mapToInt(Integer::intValue).toArray();
  }

  private static IntStream positions(Call call, ExpiringCollection<?> elements) {
    long now = call.now();
    return IntStream.iterate(elements.next(NONE, now), p -> p != NONE, p -> elements.next(p, now));
  }
}
