package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.timeseries.Label;
import io.miniredis.server.value.timeseries.TimeSeriesValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An inverted index from labels to the time series of a database in one shard. The series account
 * for its memory.
 */
final class LabelIndex {
  private final Map<KeyEntry, List<Label>> indexed = new HashMap<>();
  private final Map<Label, Set<KeyEntry>> postings = new HashMap<>();

  /** Indexes a new or changed key, if it is a time series. */
  void update(KeyEntry entry) {
    if (entry.value instanceof TimeSeriesValue series) {
      update(entry, series.options().labels());
    }
  }

  private void update(KeyEntry entry, List<Label> labels) {
    if (!labels.equals(indexed.getOrDefault(entry, List.of()))) {
      remove(entry);
      indexed.put(entry, labels);
      labels.forEach(label -> postings.computeIfAbsent(label, l -> new HashSet<>(2)).add(entry));
    }
  }

  void remove(KeyEntry entry) {
    List<Label> labels = entry.value instanceof TimeSeriesValue ? indexed.remove(entry) : null;
    if (labels != null) {
      for (Label label : labels) {
        postings.computeIfPresent(
            label, (l, set) -> set.remove(entry) && set.isEmpty() ? null : set);
      }
    }
  }

  /** The series with a label; for null, those with any. */
  Set<KeyEntry> find(@Nullable Label label) {
    return label == null ? indexed.keySet() : postings.getOrDefault(label, Set.of());
  }

  void clear() {
    indexed.clear();
    postings.clear();
  }
}
