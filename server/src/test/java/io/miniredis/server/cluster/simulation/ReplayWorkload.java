package io.miniredis.server.cluster.simulation;

import static io.miniredis.server.cluster.simulation.SimulatedClient.CLOSED;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends random writes to its own keys and needs no model of them: it reads the keys
 * before and after each write, in the same transaction. Each write must find the state that the
 * previous one left, across any failover, snapshot or migration, and a follower that was read in
 * between must have shown the same state.
 */
final class ReplayWorkload {
  private static final String MARK = "@@";
  private static final Pattern TIME = Pattern.compile("\\b(put|started|ended|finished) :(\\d{13})");

  /** A set of keys, with the commands that read and change them. */
  interface Subject {
    /** Commands that read all that a client can see of the keys. */
    List<String> description();

    /** Removes from their replies what differs between nodes or moments. */
    default String normalize(String replies) {
      return replies;
    }

    /** Random writes, which may fail. */
    List<String> writes();

    /** Takes note of the replies to writes. */
    default void written(String replies) {}

    /**
     * Whether timers change the keys. If so, only states that have stayed unchanged are compared.
     */
    default boolean hasTimers() {
      return false;
    }
  }

  private final Simulation simulation;
  private final DataWorkload data;
  private final DataWorkload.Key key;
  private final Subject subject;
  private @Nullable String expected; // null if a reply was lost
  private @Nullable String ofFollower;
  private boolean isBusy;

  ReplayWorkload(Simulation simulation, DataWorkload data) {
    this.simulation = simulation;
    this.data = data;
    key = data.keys.getLast();
    String tag = "{" + key.name() + "}";
    subject =
        simulation.oneIn(4) ? new DataTypes(simulation, tag) : new ScratchQueues(simulation, tag);
  }

  /** Begins the next write, unless the last one is under way. */
  void step() {
    if (!isBusy) {
      write(subject.writes());
    }
  }

  private void write(List<String> writes) {
    isBusy = true;
    List<String> commands = new ArrayList<>(subject.description());
    commands.add("ECHO " + MARK);
    commands.addAll(writes);
    commands.add("ECHO " + MARK);
    commands.addAll(subject.description());
    data.transact(
        key,
        commands,
        reply -> {
          if (reply.startsWith("[")) {
            written(unwrap(reply).split(MARK, -1));
            readOnFollower();
          } else {
            expected = reply.equals(CLOSED) ? null : expected;
            isBusy = false;
          }
        });
  }

  private void written(String[] parts) {
    String before = subject.normalize(parts[0].strip());
    if (expected != null && (!subject.hasTimers() || before.equals(expected))) {
      requireEqual("the leader", before, expected);
      if (ofFollower != null) {
        requireEqual("a follower", ofFollower, expected);
      }
    }
    ofFollower = null;
    expected = subject.normalize(parts[2].strip());
    subject.written(parts[1]);
  }

  private void readOnFollower() {
    data.inspect(
        key,
        subject.description(),
        reply -> {
          ofFollower = reply.startsWith("[") ? subject.normalize(unwrap(reply)) : null;
          isBusy = false;
        });
  }

  private static String unwrap(String array) {
    return array.substring(1, array.length() - 1);
  }

  private void requireEqual(String who, String found, String left) {
    simulation.count("replay: compared with " + who);
    simulation.require(
        found.equals(left)
            || (simulation.hadWrongClock()
                && withRelativeTimes(found).equals(withRelativeTimes(left))),
        () -> who + " shows " + excerpt(found, left) + " instead of " + excerpt(left, found));
  }

  /**
   * Replies show the times of jobs by the group's clock as it is set now, so a correction moves all
   * of them alike. It moves the next time of a schedule only if that has an interval.
   */
  private static String withRelativeTimes(String replies) {
    long first = TIME.matcher(replies).results().mapToLong(ReplayWorkload::timeOf).min().orElse(0);
    return TIME.matcher(replies.replaceAll("\\bnext :\\d{13}", "next"))
        .replaceAll(time -> "$1 +" + (timeOf(time) - first));
  }

  private static long timeOf(MatchResult time) {
    return Long.parseLong(time.group(2));
  }

  /** The part of a text around its first difference from another. */
  private static String excerpt(String text, String other) {
    int at = 0;
    while (at < Math.min(text.length(), other.length()) && text.charAt(at) == other.charAt(at)) {
      at++;
    }
    return "<" + text.substring(Math.max(0, at - 150), Math.min(text.length(), at + 80)) + ">";
  }

  /** Checks, while there is no fault, that the keys are as the last write left them. */
  void verify() {
    write(List.of());
    simulation.runUntil("the keys of the last write are described", () -> !isBusy);
  }
}
