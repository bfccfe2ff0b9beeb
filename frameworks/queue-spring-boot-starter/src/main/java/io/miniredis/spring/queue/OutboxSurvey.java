package io.miniredis.spring.queue;

import io.miniredis.spring.queue.OutboxTable.Tally;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A count of the table's rows. A backlog is counted in parts, since one query for all of it would
 * stall the relay, and in the end exceed its time limit.
 */
final class OutboxSurvey {
  static final int PART_ROWS = 10_000;

  private record Key(String application, String queue, String state, boolean areValues) {}

  private final Map<Key, Tally> tallies = new LinkedHashMap<>();
  private long lastId = Long.MIN_VALUE;
  private boolean isComplete;

  void countNextPart(OutboxTable table, OutboxConnection db) throws SQLException {
    List<Tally> part = table.survey(db, lastId, PART_ROWS);
    for (Tally tally : part) {
      Key key = new Key(tally.application(), tally.queue(), tally.state(), tally.areValues());
      tallies.merge(key, tally, Tally::plus);
      lastId = Math.max(lastId, tally.lastId());
    }
    isComplete = part.stream().mapToLong(Tally::rows).sum() < PART_ROWS;
  }

  boolean isComplete() {
    return isComplete;
  }

  /** The rows that it has counted so far. */
  List<Tally> tallies() {
    return List.copyOf(tallies.values());
  }
}
