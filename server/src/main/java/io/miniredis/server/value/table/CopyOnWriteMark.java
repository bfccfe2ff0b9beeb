package io.miniredis.server.value.table;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Marks arrays that two values share: while the mark is active, a value copies an array before it
 * writes to it. A null field of this type is the same as an ended mark.
 */
public final class CopyOnWriteMark {
  /** The mark of arrays that two keys share. It never ends. */
  public static final CopyOnWriteMark PERMANENT = new CopyOnWriteMark();

  private volatile @Nullable LongConsumer account; // null after the end

  /** Creates a mark whose copies are not counted. */
  public CopyOnWriteMark() {
    this(bytes -> {});
  }

  /**
   * @param account receives the size of each copy before it is made, and ends the mark if there is
   *     no room for it
   */
  public CopyOnWriteMark(LongConsumer account) {
    this.account = account;
  }

  /** Counts bytes that a change leaves to the other value alone. That may end the mark. */
  public void keep(long bytes) {
    LongConsumer current = account;
    if (current != null && bytes > 0) {
      current.accept(bytes);
    }
  }

  /**
   * Whether a value must copy the given number of bytes before it changes them. They are counted
   * then.
   */
  public boolean needsCopy(long bytes) {
    keep(bytes);
    return !isOver();
  }

  /** Ends the sharing: the other value is not read any more, or the result is thrown away. */
  public void end() {
    account = null;
  }

  /** Whether an array with this mark, or with none, is shared. */
  public static boolean isActive(@Nullable CopyOnWriteMark mark) {
    return mark != null && !mark.isOver();
  }

  public boolean isOver() {
    return account == null;
  }
}
