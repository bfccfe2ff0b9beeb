package io.miniredis.server.testserver;

import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The Java API for tests, as the TEST.* commands call it. Event loops must not call it, since it
 * waits for them.
 *
 * <p>All methods throw {@link IllegalArgumentException} for an invalid argument, and {@link
 * IllegalStateException} if this server cannot do it. The message is for the client.
 */
public interface TestControls {
  /** The fate of the other clients' connections in a reset. */
  enum Connections {
    KEEP,
    RESET,
    CLOSE
  }

  /** A command in the journal. */
  record Entry(
      String command,
      List<String> arguments,
      @Nullable String reply,
      long clientId,
      String clientName,
      int database,
      String origin) {}

  /**
   * A part of the journal.
   *
   * @param client a glob for the clients' names; null for all
   * @param key a glob for any key of a command; null for all commands
   */
  record View(@Nullable String client, @Nullable String key) {}

  /** Notes that a connection has turned out to be the test's control, and not a client. */
  void addControlConnection();

  /** Throws an {@link AssertionError} if no client has ever connected. */
  void assertUsed();

  /** Advances the clock, and returns when everything that was due has happened. */
  void advanceClock(Duration duration);

  /** Sets the clock, to the future or the past. */
  void setClock(Instant moment);

  /** Stops the clock, or lets it run again. */
  void freezeClock(boolean frozen);

  Faults faults();

  /** Sets a fault, and returns its ID. */
  long addFault(Function<Faults, Fault> fault);

  /** The faults that were added since the last reset, also the closed ones, in the order of ID. */
  Map<Long, Fault> addedFaults();

  /** Throws an {@link AssertionError} if a fault since the last call or reset has never fired. */
  void assertFaultsFired();

  /** Ends an outage, and returns to the baseline. */
  void reset(Connections connections);

  /** Captures the state under a name, in place of an earlier snapshot of that name. */
  void saveSnapshot(String name);

  void restoreSnapshot(String name);

  /** Sets the state that {@link #reset} returns to. */
  void setBaseline(String name);

  /** Returns whether the snapshot existed. */
  boolean deleteSnapshot(String name);

  /**
   * Begins an outage, which ends after a real time.
   *
   * @param discard whether the server comes back in its initial state
   */
  void startOutage(long millis, boolean discard);

  /** Ends the outage early; returns whether there was one. */
  boolean stopOutage();

  /**
   * The commands in the journal.
   *
   * @param pattern null for all but handshakes
   */
  List<Entry> journal(View view, @Nullable String pattern);

  /** Throws an {@link AssertionError} unless so many commands match. */
  void assertCount(View view, int expected, String pattern);

  /** Throws an {@link AssertionError} unless commands match in this order. */
  void assertOrder(View view, List<String> patterns);

  /** The number of commands that did not fit the journal. */
  long droppedFromJournal();

  void clearJournal();

  /** The keys and the last commands, for a person. */
  String report();
}
