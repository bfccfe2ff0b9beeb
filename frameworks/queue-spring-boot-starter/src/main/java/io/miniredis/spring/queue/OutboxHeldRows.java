package io.miniredis.spring.queue;

import io.miniredis.spring.queue.OutboxBatch.Outcome;
import io.miniredis.spring.queue.OutboxBatch.Result;
import io.miniredis.spring.queue.OutboxTable.Page;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the held rows of a queue that are retried next. A full job group may hold millions, so a
 * page costs a few index lookups, however many rows and groups wait.
 *
 * <p>A <i>sweep</i>, at most once a second, tries the first row of each group, and then the rows
 * without a group. A group that has just become full, or has just taken a row, is <i>active</i>: it
 * is retried with a backoff and a page size of its own, until it has been stuck for a second.
 *
 * <p><b>Order.</b> A group's rows come from one query that starts at its first row. A job's rows
 * may be in several groups, so its other held rows are looked up after the page was read. That
 * finds every predecessor, since no held row has a ready one.
 */
final class OutboxHeldRows {
  private static final int SWEEP_ROWS = 100;
  private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Where a sweep continues.
   *
   * @param group the last one that it has tried; null once it has reached the rows without a group
   * @param id the last row without a group that it has tried
   */
  private record Cursor(@Nullable String group, long id) {
    static final Cursor START = new Cursor("", -1);

    boolean isStart() {
      return id < 0;
    }
  }

  private static final class ActiveGroup {
    final OutboxRetryPolicy policy = new OutboxRetryPolicy();
    long dueAt = System.nanoTime() + policy.afterFullQueue(1);
  }

  /** The rows for one page. It takes effect only with its outcomes, so a failed one is repeated. */
  private static final class Choice {
    final List<OutboxRow> rows = new ArrayList<>();
    final Map<String, Integer> rowsOfActiveGroups = new HashMap<>();
    long bytes;
    @Nullable Cursor next;

    boolean hasRoom(int max) {
      return rows.size() < max && bytes < OutboxTable.PAGE_BYTES;
    }

    void add(OutboxRow row) {
      rows.add(row);
      bytes += row.bytes();
    }
  }

  private final OutboxTable table;
  private final OutboxConnection db;
  private final String queue;
  private final Map<String, ActiveGroup> active =
      new LinkedHashMap<>(); // least recently tried first

  private @Nullable Cursor cursor; // null between two sweeps
  private boolean needsSweep;
  private long nextSweep = System.nanoTime();
  private long sweepNanos;
  private boolean hasAccepted; // since the start of the last sweep
  private boolean hasBlocked; // likewise: a row had to wait for another one of its job
  private boolean sweepsFirst;
  private Choice choice = new Choice();

  OutboxHeldRows(OutboxTable table, OutboxConnection db, String queue) {
    this.table = table;
    this.db = db;
    this.queue = queue;
  }

  /** Notes that the table has held rows. */
  void wake() {
    needsSweep = true;
  }

  void activate(String group) {
    active.computeIfAbsent(group, name -> new ActiveGroup());
  }

  /** Whether there are rows that have not had their attempt yet. */
  boolean isUnderWay() {
    return cursor != null
        || isRepeatDue()
        || active.values().stream().anyMatch(group -> group.policy.hasJustProgressed());
  }

  /** Whether a row that was blocked may have lost its predecessor. */
  private boolean isRepeatDue() {
    return hasAccepted && hasBlocked;
  }

  /** The time until {@link #read} has rows to look for; Long.MAX_VALUE if there are none. */
  long nanosUntilDue() {
    long now = System.nanoTime();
    long nanos = nanosUntilSweep(now);
    for (ActiveGroup group : active.values()) {
      nanos = Math.min(nanos, group.dueAt - now);
    }
    return Math.max(0, nanos);
  }

  private long nanosUntilSweep(long now) {
    return cursor != null || isRepeatDue() ? 0 : needsSweep ? nextSweep - now : Long.MAX_VALUE;
  }

  /** Reads the next page, which {@link #record} must follow unless it is to be read again. */
  Page read(int max) throws SQLException {
    if (cursor == null && nanosUntilSweep(System.nanoTime()) <= 0) {
      cursor = Cursor.START;
      sweepNanos = 0;
      needsSweep = false;
      hasAccepted = false;
      hasBlocked = false;
    }
    choice = new Choice();
    choice.next = cursor;
    // The two take turns, since either may fill the page.
    if (sweepsFirst) {
      sweep(max);
    }
    chooseFromActiveGroups(max);
    if (!sweepsFirst) {
      sweep(max);
    }
    List<OutboxRow> rows = table.withContent(db, withoutBlocked(choice.rows));
    choice.rows.clear();
    return new Page(rows, Set.of(), false);
  }

  private void chooseFromActiveGroups(int max) throws SQLException {
    long start = System.nanoTime();
    for (Map.Entry<String, ActiveGroup> group : active.entrySet()) {
      boolean isLate =
          !choice.rowsOfActiveGroups.isEmpty() && System.nanoTime() - start > READ_NANOS;
      if (isLate || !choice.hasRoom(max)) {
        return;
      }
      if (group.getValue().dueAt - start <= 0) {
        int before = choice.rows.size();
        int limit = Math.min(group.getValue().policy.pageRows(), max - before);
        for (OutboxRow row : table.heldOfGroup(db, queue, group.getKey(), limit)) {
          if (choice.hasRoom(max)) {
            choice.add(row);
          }
        }
        choice.rowsOfActiveGroups.put(group.getKey(), choice.rows.size() - before);
      }
    }
  }

  private void sweep(int max) throws SQLException {
    long start = System.nanoTime();
    while (choice.next != null && choice.hasRoom(max)) {
      choice.next = advance(choice.next, max);
      if (System.nanoTime() - start > READ_NANOS) {
        break;
      }
    }
    sweepNanos += System.nanoTime() - start;
  }

  /** Chooses rows with one query. Returns null at the end of the sweep. */
  private @Nullable Cursor advance(Cursor from, int max) throws SQLException {
    String after = from.group;
    List<OutboxRow> found =
        after == null
            ? table.heldWithoutGroup(db, queue, from.id, SWEEP_ROWS)
            : table.heldByGroup(db, queue, from.isStart() ? null : after, SWEEP_ROWS);
    Cursor at = from;
    for (OutboxRow row : found) {
      String group = row.group();
      if (!choice.hasRoom(max)) {
        return at;
      }
      if (group == null || at.isStart() || !group.equals(at.group)) {
        if (group == null || !active.containsKey(group)) {
          choice.add(row);
        }
        at = new Cursor(group, row.id());
      }
    }
    return found.size() == SWEEP_ROWS ? at : after == null ? null : new Cursor(null, 0);
  }

  /** Sorts rows, and leaves out those that follow a held row which is not among them. */
  private List<OutboxRow> withoutBlocked(List<OutboxRow> chosen) throws SQLException {
    Map<String, Long> firstOtherOfJob = table.firstOtherHeldOfJobs(db, queue, chosen);
    Set<String> blocked = new HashSet<>();
    List<OutboxRow> rows = new ArrayList<>();
    for (OutboxRow row : chosen.stream().sorted(Comparator.comparingLong(OutboxRow::id)).toList()) {
      if (row.id() < firstOtherOfJob.getOrDefault(row.jobId(), Long.MAX_VALUE)
          && Collections.disjoint(blocked, row.keys())) {
        rows.add(row);
      } else {
        blocked.addAll(row.keys());
        hasBlocked = true;
      }
    }
    return rows;
  }

  /** Moves on, now that the server has answered for the rows of the last page. */
  void record(List<Outcome> outcomes) {
    Map<String, Integer> acceptedOfGroups = new HashMap<>();
    for (Outcome outcome : outcomes) {
      String group = outcome.row().group();
      hasAccepted |= outcome.result() == Result.ACCEPTED;
      if (group != null && outcome.result() == Result.ACCEPTED) {
        acceptedOfGroups.merge(group, 1, Integer::sum);
      }
    }
    acceptedOfGroups.keySet().forEach(this::activate);
    choice.rowsOfActiveGroups.forEach(
        (group, rows) -> reschedule(group, rows, acceptedOfGroups.getOrDefault(group, 0)));
    if (cursor != null && choice.next == null) {
      nextSweep = System.nanoTime() + OutboxRetryPolicy.pollPause(sweepNanos);
    }
    cursor = choice.next;
    sweepsFirst = !sweepsFirst;
  }

  private void reschedule(String name, int rows, int accepted) {
    ActiveGroup group = active.remove(name);
    if (group != null && rows > 0) {
      OutboxRetryPolicy policy = group.policy;
      long pause =
          accepted == rows ? policy.afterPage(rows, false) : policy.afterFullQueue(accepted);
      group.dueAt = System.nanoTime() + pause;
      if (!policy.hasBackedOffFully()) {
        active.put(name, group);
      }
    }
  }
}
