package io.miniredis.server.metrics;

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** A log of slow or large commands (SLOWLOG, COMMANDLOG). Thread-safe. */
public final class SlowLog {
  private static final int MAX_NAME_LENGTH = 1024;

  /**
   * A slow or large command.
   *
   * @param id unique, in ascending order
   * @param second the time in seconds since the epoch
   * @param amount the duration in microseconds, or the size in bytes
   * @param cpuMicros the CPU time, or 0 if it is not known
   * @param argc the number of arguments, beginning with the command's name
   * @param arguments the arguments, shortened and without secrets
   * @param address the client's address, as in CLIENT LIST
   * @param name the client's name, shortened
   */
  public record Entry(
      long id,
      long second,
      long amount,
      long cpuMicros,
      int argc,
      List<byte[]> arguments,
      String address,
      String name) {}

  private final ConcurrentLinkedDeque<Entry> entries = new ConcurrentLinkedDeque<>();
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicLong nextId = new AtomicLong();

  /**
   * Adds a command.
   *
   * @param max the maximum number of entries, including this one
   */
  public void add(
      long second,
      long amount,
      long cpuMicros,
      int argc,
      List<byte[]> arguments,
      String address,
      String name,
      long max) {
    long id = nextId.getAndIncrement();
    String shown = shortened(name);
    entries.addFirst(new Entry(id, second, amount, cpuMicros, argc, arguments, address, shown));
    size.incrementAndGet();
    while (size.get() > max && entries.pollLast() != null) {
      size.decrementAndGet();
    }
  }

  /** A name may have megabytes, and the log is outside the limits of memory. */
  private static String shortened(String name) {
    int more = name.length() - MAX_NAME_LENGTH;
    return more <= 0 ? name : name.substring(0, MAX_NAME_LENGTH) + "... (" + more + " more bytes)";
  }

  public int size() {
    return size.get();
  }

  /** Returns the latest entries, the latest first, up to {@code count}. */
  public List<Entry> latest(long count) {
    return entries.stream()
        // concurrent threads may insert out of order
        .sorted(Comparator.comparingLong(Entry::id).reversed())
        .limit(count)
        .toList();
  }

  /** Removes all entries. Ids continue. */
  public void clear() {
    while (entries.pollLast() != null) {
      size.decrementAndGet();
    }
  }
}
