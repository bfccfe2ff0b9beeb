package io.miniredis.server.value.table;

/**
 * Marks arrays that two values share: while the mark is active, a value copies an array before it
 * writes to it. A null field of this type is the same as an ended mark.
 */
public final class CopyOnWriteMark {
  /** The mark of arrays that two keys share. It never ends. */
  public static final CopyOnWriteMark PERMANENT = new CopyOnWriteMark();

  private volatile boolean over;

  /** Ends the sharing: the other value is not read any more. */
  public void end() {
    over = true;
  }

  public boolean isOver() {
    return over;
  }
}
