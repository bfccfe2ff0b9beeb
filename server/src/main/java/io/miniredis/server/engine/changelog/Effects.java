package io.miniredis.server.engine.changelog;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one unit of work, as commands in RESP that can be replayed at any time: none
 * depends on the current time, on chance or on a script. A unit is a transaction, a script, or a
 * command with its consequences (expired keys, served clients). Its effects are replayed together
 * or not at all. Used by one thread at a time.
 *
 * <p>An effect that does not fit, or was not ended, makes the unit {@linkplain #isWhole
 * incomplete}; callers need not check.
 */
public final class Effects {
  private static final int NONE = -1;
  private static final int MAX_DOUBLE_LENGTH = 64;
  private static final int MAX_HEADER = 16; // an asterisk, ten digits, the line's end
  private static final int USUAL_HEADER = 4; // with one digit, so that the arguments need not move
  private static final byte[] MULTI = ascii("*1\r\n$5\r\nMULTI\r\n");
  private static final byte[] EXEC = ascii("*1\r\n$4\r\nEXEC\r\n");
  static final int FRONT = 64; // room for SELECT and MULTI
  private static final int FIRST_CAPACITY = 1024;

  private static final int DOUBLED = 1 << 20; // a larger buffer grows by a quarter

  /**
   * The maximum size in bytes of a buffer that is kept for reuse. A larger one is given up after
   * use.
   */
  public static final int KEPT = 64 * 1024;

  /**
   * The maximum bytes of changes that one command, transaction or script may record. More could not
   * be loaded again.
   */
  public static final int MAX_BYTES = 1_500 << 20;

  private final byte[] scratch = new byte[20];
  private byte[] bytes = new byte[FIRST_CAPACITY];
  private int length = FRONT;
  private int commands;
  private int removals; // of those commands
  private int firstDatabase = NONE;
  private int database = NONE;

  // the command that is being written: a gap for its header, then its arguments
  private int start;
  private int arguments;
  private int count;
  private @Nullable String extensible; // its name, if later changes of its key may be added to it
  private int keyOffset; // of that key, from the arguments
  private int keyLength;
  private boolean open;
  private boolean incomplete;
  private boolean hasPinnedKeyChange;
  private final LongConsumer onResize;
  private final Recycler pool;
  private boolean isRetained; // its array, by a follower
  private @Nullable Effects messages; // made for the first message of this unit

  /** Creates a buffer that does not count against the memory budget. */
  public Effects() {
    this(bytes -> {}, Recycler.NONE);
  }

  /**
   * Creates a buffer that reports its memory use.
   *
   * @param onResize receives the change in heap bytes whenever a large array is allocated or
   *     dropped
   * @param pool supplies the large arrays
   */
  Effects(LongConsumer onResize, Recycler pool) {
    this.pool = pool;
    this.onResize = onResize;
  }

  /**
   * Starts recording a command, after a SELECT if the database differs. The caller adds the
   * arguments, and calls {@link #end}.
   */
  public Effects begin(int database, String name) {
    commands++;
    if (firstDatabase == NONE) {
      firstDatabase = database;
    } else if (database != this.database) {
      open();
      add("SELECT").add(database).end();
    }
    this.database = database;
    open();
    return add(name);
  }

  /**
   * Starts recording a command with its key, for one of many changes to that key. In a large unit,
   * it extends the previous such command instead, so that a long key is not repeated for each
   * change. The command must mean the same either way, as HDEL does.
   */
  public Effects beginOrExtend(int database, String name, byte[] key, int offset, int size) {
    if (isLarge()
        && name.equals(extensible)
        && database == this.database
        && length - start < KEPT + 2L * size
        && isLastKey(key, offset, size)) {
      open = true;
      return this;
    }
    begin(database, name).add(key, offset, size);
    extensible = name;
    keyOffset = length - 2 - size - arguments;
    keyLength = size;
    return this;
  }

  /** Whether so much is recorded that {@link #beginOrExtend} extends commands. */
  public boolean isLarge() {
    return length > KEPT;
  }

  private boolean isLastKey(byte[] key, int offset, int size) {
    int from = arguments + keyOffset;
    return !incomplete && Arrays.equals(bytes, from, from + keyLength, key, offset, offset + size);
  }

  /** Keeps {@link #beginOrExtend} from adding to the last command. */
  public void seal() {
    extensible = null;
  }

  /**
   * Starts recording a command that deletes expired or evicted data. Unlike with {@link #begin}, it
   * does not count for {@link #hasWrites}, since even a read can cause it.
   */
  Effects beginRemoval(int database, String name) {
    removals++;
    return begin(database, name);
  }

  /** Like {@link #beginRemoval}, for one of many elements: see {@link #beginOrExtend}. */
  Effects beginOrExtendRemoval(int database, String name, byte[] key) {
    int before = commands;
    beginOrExtend(database, name, key, 0, key.length);
    removals += commands - before;
    return this;
  }

  /**
   * Whether any recorded command is a real write, rather than the removal of expired or evicted
   * data.
   */
  public boolean hasWrites() {
    return commands > removals;
  }

  void markPinnedKeyChange() {
    hasPinnedKeyChange = true;
  }

  boolean takePinnedKeyChange() {
    boolean has = hasPinnedKeyChange;
    hasPinnedKeyChange = false;
    return has;
  }

  private void open() {
    open = true;
    start = length;
    count = 0;
    extensible = null;
    if (hasRoom(MAX_HEADER)) {
      length += USUAL_HEADER;
    }
    arguments = length;
  }

  /** Adds an argument: text. A short ASCII word, such as a keyword, needs no allocation. */
  public Effects add(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (i == scratch.length || text.charAt(i) > Byte.MAX_VALUE) {
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        return add(encoded, 0, encoded.length);
      }
      scratch[i] = (byte) text.charAt(i);
    }
    return add(scratch, 0, text.length());
  }

  /** Adds an argument: a whole number. */
  public Effects add(long number) {
    int size = Numbers.stringSize(number);
    if (hasRoom(size + 2L * MAX_HEADER)) {
      Numbers.write(number, bytes, addArgument(size));
    }
    return this;
  }

  /** Adds an argument: a floating-point number. */
  public Effects add(double number) {
    byte[] text = new byte[MAX_DOUBLE_LENGTH];
    return add(text, 0, Numbers.formatDouble(number, text, 0));
  }

  /** Adds an argument: bytes, which are copied. */
  public Effects add(Slice slice) {
    return add(slice.array(), slice.offset(), slice.length());
  }

  /** Adds an argument: bytes, which are copied. */
  public Effects add(byte[] from, int offset, int size) {
    if (hasRoom(size + 2L * MAX_HEADER)) {
      System.arraycopy(from, offset, bytes, addArgument(size), size);
    }
    return this;
  }

  /** Adds an argument for which there is room, and returns the index for its content. */
  private int addArgument(int size) {
    byte[] to = bytes;
    int at = length;
    to[at++] = '$';
    if (size < 10) {
      to[at++] = (byte) ('0' + size);
    } else {
      at = Numbers.write(size, to, at);
    }
    int content = endLine(to, at);
    length = endLine(to, content + size);
    count++;
    return content;
  }

  /** Ends a command. */
  public void end() {
    open = false;
    if (incomplete) {
      return;
    }
    int digits = Numbers.write(count, scratch, 0);
    int at = start + 1 + digits + 2;
    if (at != arguments) {
      System.arraycopy(bytes, arguments, bytes, at, length - arguments);
      length += at - arguments;
      arguments = at;
    }
    bytes[start] = '*';
    System.arraycopy(scratch, 0, bytes, start + 1, digits);
    bytes[at - 2] = '\r';
    bytes[at - 1] = '\n';
  }

  /** Adds a command as its client sent it. */
  public void repeat(int database, Arguments command) {
    begin(database, "");
    if (!incomplete) {
      length = arguments; // they name it
      count = 0;
    }
    for (int i = 0; i < command.argc(); i++) {
      add(command.buffer(), command.offset(i), command.length(i));
    }
    end();
  }

  /**
   * Notes that the data has changed in a way that the recorded commands do not describe, so that
   * replaying them would not reproduce it. {@link #isWhole} is then false.
   */
  public void abandon() {
    commands++;
    incomplete = true;
  }

  /**
   * A separate buffer for PUBLISH commands. They go to replicas, after the writes, but not to the
   * append-only file.
   */
  public Effects messages() {
    if (messages == null) {
      messages = new Effects(onResize, pool);
    }
    return messages;
  }

  boolean hasMessages() {
    return messages != null && !messages.isEmpty();
  }

  /** Whether it has no effects. */
  public boolean isEmpty() {
    return commands == 0;
  }

  /**
   * Marks the recorded commands, if there are any, as incomplete, so that half of a script's writes
   * is never logged or replicated.
   */
  public void markIncomplete() {
    incomplete |= !isEmpty();
  }

  /** Whether the unit is complete: no command is half written, and no effect is missing. */
  public boolean isWhole() {
    return !open && !incomplete;
  }

  /** The database that the first command works on. */
  int firstDatabase() {
    return firstDatabase;
  }

  /**
   * Finishes the recording, and wraps it in MULTI and EXEC if it has several commands. Call it
   * once, and only if {@link #isWhole}.
   *
   * @param selects whether to put a SELECT before the first command
   * @return the index in {@link #bytes} at which the result begins; it ends at {@link #length}
   */
  int complete(boolean selects) {
    int from = selects ? putBefore(FRONT, select(firstDatabase)) : FRONT;
    if (commands > 1) {
      from = putBefore(from, MULTI);
      System.arraycopy(EXEC, 0, bytes, length, EXEC.length); // there is always room for it
      length += EXEC.length;
    }
    return from;
  }

  private int putBefore(int at, byte[] command) {
    System.arraycopy(command, 0, bytes, at - command.length, command.length);
    return at - command.length;
  }

  private static byte[] select(int database) {
    String number = Integer.toString(database);
    return ascii("*2\r\n$6\r\nSELECT\r\n$" + number.length() + "\r\n" + number + "\r\n");
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** The database that the last command works on. */
  int lastDatabase() {
    return database;
  }

  byte[] bytes() {
    return bytes;
  }

  public int length() {
    return length;
  }

  /** Leaves the array, if it is a large one, to a follower. */
  void markRetained() {
    isRetained = true;
  }

  /** Removes all effects, for the next unit. */
  public void clear() {
    length = FRONT;
    open = false;
    incomplete = false;
    extensible = null;
    commands = 0;
    removals = 0;
    firstDatabase = NONE;
    database = NONE;
    trim();
    if (messages != null) {
      messages.clear();
    }
  }

  /** Shrinks the buffer to its initial size if it has grown large. It must be empty. */
  void trim() {
    if (bytes.length > KEPT) {
      replace(new byte[FIRST_CAPACITY]);
    }
    isRetained = false;
  }

  private void replace(byte[] next) {
    onResize.accept(heapBytes(next.length) - heapBytes(bytes.length));
    if (bytes.length > KEPT && !isRetained) {
      pool.retire(bytes);
    }
    bytes = next;
  }

  private void resize(long needed) {
    int capacity = capacityFor(needed);
    byte[] larger = capacity > KEPT ? pool.take(capacity) : new byte[capacity];
    System.arraycopy(bytes, 0, larger, 0, length);
    replace(larger);
  }

  private static long heapBytes(long capacity) {
    return capacity > KEPT ? HeapSize.ofBytes(capacity) : 0;
  }

  /** The heap that {@link #ensureRoom} allocates for the given number of additional bytes. */
  public long growthFor(long more) {
    long needed = length + more + EXEC.length;
    return needed <= bytes.length ? 0 : heapBytes(capacityFor(needed));
  }

  /** Reserves space for additional bytes, before the change that they describe. */
  public void ensureRoom(long more) {
    if (growthFor(more) > 0) {
      resize(length + more + EXEC.length);
    }
  }

  private int capacityFor(long needed) {
    long grown = bytes.length + (bytes.length < DOUBLED ? bytes.length : bytes.length / 4L);
    return (int) Math.min(MAX_BYTES, Math.max(needed + FIRST_CAPACITY, grown));
  }

  private static int endLine(byte[] to, int at) {
    to[at] = '\r';
    to[at + 1] = '\n';
    return at + 2;
  }

  /**
   * Grows the buffer for more bytes and a final EXEC. Returns false if this or an earlier attempt
   * has failed.
   */
  private boolean hasRoom(long more) {
    long needed = length + more + EXEC.length;
    if (needed > bytes.length && !incomplete) {
      grow(needed);
    }
    return !incomplete;
  }

  private void grow(long needed) {
    try {
      if (needed <= MAX_BYTES) {
        resize(needed);
      } else {
        incomplete = true;
      }
    } catch (OutOfMemoryError e) {
      incomplete = true;
    }
  }
}
