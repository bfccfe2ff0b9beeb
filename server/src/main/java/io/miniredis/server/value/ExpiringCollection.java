package io.miniredis.server.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementEncoding;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.PackedElements;
import io.miniredis.server.value.table.PositionalAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A hash or a set, whose fields or members can expire.
 *
 * <p>The value has no clock: callers pass the time {@code now} in milliseconds since the epoch. For
 * methods with that parameter, expired elements do not exist. All others include them until they
 * are removed.
 *
 * <p>Iteration and random picks return <i>positions</i>, valid until the collection changes.
 *
 * @param <E> the type of its encodings
 */
public abstract class ExpiringCollection<E extends ElementEncoding> extends Value {
  /** No position: before the first and after the last element. */
  public static final int NONE = PositionalAccess.NONE;

  /** The expiry of an element that does not expire. */
  public static final long NO_EXPIRY = ElementExpiries.NO_EXPIRY;

  /** The result of {@link #expiry(Slice, long)} for a missing element. */
  public static final long NO_ELEMENT = -2;

  /** The result of {@link #nextExpiry} if no element expires. */
  public static final long NEVER = ElementExpiries.NEVER;

  private static final long MAX_EXPIRY = (1L << 48) - 2;
  private static final int RANDOM_TRIES = 32;

  protected E form;

  /** The expiries of the current encoding; null until an element has one. */
  private @Nullable ElementExpiries expiries;

  protected ExpiringCollection(E form) {
    this.form = form;
    expiries = form.expiries();
  }

  /** Continues with another encoding, which has the same elements and gets their expiries. */
  protected final void become(E other) {
    E before = form;
    ElementExpiries times = expiries;
    form = other;
    expiries = null;
    if (times != null) {
      announceExpiries();
      Slice name = new Slice();
      for (int p = before.next(NONE); p != NONE; p = before.next(p)) {
        expire(before.name(p, name), times.expiry(p));
      }
    }
  }

  /** Changes the encoding to one with expiries, and returns them. */
  protected abstract ElementExpiries addExpiries();

  @Override
  public final boolean isEmpty() {
    return form.size() == 0;
  }

  /** The number of elements, including expired ones that are not removed yet. */
  public final int size() {
    return form.size();
  }

  /**
   * The number of elements without expired ones. The time is proportional to the number of expired
   * ones.
   */
  public final int size(long now) {
    return form.size() - (expiries == null ? 0 : expiries.countExpired(now));
  }

  public final boolean contains(Slice name, long now) {
    return find(name, now) != NONE;
  }

  /** The element's expiry, {@link #NO_EXPIRY}, or {@link #NO_ELEMENT}. */
  public final long expiry(Slice name, long now) {
    int p = find(name, now);
    return p == NONE ? NO_ELEMENT : expiry(p);
  }

  /** The expiry at a position, or {@link #NO_EXPIRY}. */
  public final long expiry(int position) {
    return expiries == null ? NO_EXPIRY : expiries.expiry(position);
  }

  /** Announces that expiries will be set, which may change the encoding. */
  public final void announceExpiries() {
    if (expiries == null) {
      expiries = addExpiries();
    }
  }

  /**
   * Changes the expiry of an existing element.
   *
   * @param at milliseconds since the epoch, or {@link #NO_EXPIRY}
   */
  public final void expire(Slice name, long at) {
    int p = form.find(name);
    if (p != NONE && at != NO_EXPIRY && expiries == null) {
      announceExpiries();
      p = form.find(name);
    }
    if (p != NONE) {
      expire(p, at);
    }
  }

  /**
   * Changes the expiry at a position, which invalidates all positions.
   *
   * @param at {@link #NO_EXPIRY}, or a time if the expiries were {@linkplain #announceExpiries
   *     announced} before the position was found
   */
  public final void expire(int position, long at) {
    if (expiry(position) != at) {
      renew(position, at);
    }
  }

  /** As {@link #expire(int, long)}, but an unchanged expiry also counts as the latest one set. */
  protected final void renew(int position, long at) {
    Objects.requireNonNull(expiries, "expiries were not announced").expire(position, at);
  }

  /** Removes the element at a position. */
  public final void removeAt(int position) {
    form.removeAt(position);
  }

  @Override
  public final Value shifted(TimeShift shift) {
    if (expiries != null) {
      List<Map.Entry<byte[], Long>> times = new ArrayList<>(); // a new expiry may change positions
      for (int p = form.next(NONE); p != NONE; p = form.next(p)) {
        if (expiry(p) != NO_EXPIRY) {
          times.add(Map.entry(form.name(p, new Slice()).toBytes(), expiry(p)));
        }
      }
      times.forEach(
          time -> expire(Slice.of(time.getKey()), shift.apply(time.getValue(), MAX_EXPIRY)));
    }
    return this;
  }

  /** Removes an element, expired or not. Returns whether it existed. */
  public final boolean remove(Slice name) {
    int p = form.find(name);
    if (p == NONE) {
      return false;
    }
    form.removeAt(p);
    return true;
  }

  /** Removes an element that has not expired. Returns whether it existed. */
  public final boolean remove(Slice name, long now) {
    int p = find(name, now);
    if (p == NONE) {
      return false;
    }
    form.removeAt(p);
    return true;
  }

  @Override
  public final boolean removeIfExpired(Slice name, long now) {
    if (nextExpiry() > now) {
      return false;
    }
    int p = form.find(name);
    if (p == NONE || !isExpired(p, now)) {
      return false;
    }
    form.removeAt(p);
    return true;
  }

  @Override
  public final long nextExpiry() {
    return expiries == null ? NEVER : expiries.nextExpiry();
  }

  /** Removes expired elements, the earliest first. */
  @Override
  public final int expireElements(long now, int max, Consumer<Slice> removed) {
    Slice name = new Slice();
    int n = 0;
    for (; n < max && expiries != null && expiries.nextExpiry() <= now; n++) {
      int position = expiries.firstToExpire();
      removed.accept(form.name(position, name));
      form.removeAt(position);
    }
    return n;
  }

  /** Returns the position after this one, or {@link #NONE}. */
  public final int next(int position, long now) {
    int p = form.next(position);
    while (p != NONE && isExpired(p, now)) {
      p = form.next(p);
    }
    return p;
  }

  /** Points {@code into} at the field or member at a position. */
  public final Slice name(int position, Slice into) {
    return form.name(position, into);
  }

  /** Returns a uniformly random position; {@link #NONE} if there is none. */
  public final int random(RandomGenerator random, long now) {
    if (isEmpty()) {
      return NONE;
    }
    for (int i = 0; i < RANDOM_TRIES; i++) {
      int p = form.random(random);
      if (!isExpired(p, now)) {
        return p;
      }
    }
    // nearly all elements have expired: takes the next one that has not
    int p = next(form.random(random), now);
    return p != NONE ? p : next(NONE, now);
  }

  /**
   * Returns {@code count} different random positions in random order, or all if there are fewer.
   */
  public final int[] sample(int count, RandomGenerator random, long now) {
    int total = size(now);
    PositionalAccess visible =
        new PositionalAccess() {
          @Override
          public int next(int position) {
            return ExpiringCollection.this.next(position, now);
          }

          @Override
          public int random(RandomGenerator r) {
            return ExpiringCollection.this.random(r, now);
          }
        };
    return PositionalAccess.sample(visible, total, Math.min(count, total), random);
  }

  /** Returns the position of an element that has not expired, or {@link #NONE}. */
  public final int find(Slice name, long now) {
    int p = form.find(name);
    return p == NONE || isExpired(p, now) ? NONE : p;
  }

  private boolean isExpired(int position, long now) {
    return expiries != null && expiries.isExpired(position, now);
  }

  /** Announces that the elements of a listpack of this size will be added. */
  public final void expectListpack(int bytes) {
    if (form instanceof PackedElements packed) {
      packed.array().expectListpack(bytes);
    }
  }
}
