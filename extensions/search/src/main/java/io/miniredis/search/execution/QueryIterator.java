package io.miniredis.search.execution;

import io.miniredis.server.engine.clock.Clock;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.ArrayUtil;
import org.jspecify.annotations.Nullable;

/** The documents that match one node of a query, by ascending Lucene numbers. */
abstract class QueryIterator {
  static final int END = DocIdSetIterator.NO_MORE_DOCS;
  static final int[] NO_POSITIONS = {};

  final String type;
  final List<QueryIterator> children;
  final Deadline deadline;
  double weight = 1;
  int current = -1;
  private long count;
  private @Nullable Clock clock;
  private long nanos;

  QueryIterator(String type, List<QueryIterator> children, Deadline deadline) {
    this.type = type;
    this.children = children;
    this.deadline = deadline;
  }

  /** Moves to the first match from {@code target} on, or to {@link #END}; never backwards. */
  final int advance(int target) throws IOException {
    if (current < target) {
      deadline.spend(1);
      long start = clock == null ? 0 : clock.nanos();
      current = seek(target);
      nanos += clock == null ? 0 : clock.nanos() - start;
      count += current == END ? 0 : 1;
    }
    return current;
  }

  abstract int seek(int target) throws IOException;

  /** An upper bound of the number of matches. */
  abstract long cost();

  /** Whether {@link #cost} is the number of matches, deleted documents included. */
  boolean hasExactCost() {
    return false;
  }

  /** The children that match the current document. */
  List<QueryIterator> matching() {
    return List.of();
  }

  /** Whether the current document matches through an iterator, which may be this one. */
  final boolean matchesThrough(QueryIterator part) {
    return equals(part) || matching().stream().anyMatch(child -> child.matchesThrough(part));
  }

  /** The children that count for the score of the current document. */
  List<QueryIterator> scoring() {
    return matching();
  }

  /** The ascending positions of the matched words in the current document. */
  int[] positions() throws IOException {
    int[] all = NO_POSITIONS;
    int count = 0;
    for (QueryIterator child : matching()) {
      int[] more = child.positions();
      all = ArrayUtil.grow(all, count + more.length);
      System.arraycopy(more, 0, all, count, more.length);
      count += more.length;
    }
    deadline.spend(count);
    all = Arrays.copyOf(all, count);
    Arrays.sort(all);
    return all;
  }

  void addMatchedTerms(List<String> terms) {
    matching().forEach(child -> child.addMatchedTerms(terms));
  }

  String term() {
    return "";
  }

  /** Measures the time of all further steps. */
  final void measure(Clock clock) {
    this.clock = clock;
    children.forEach(child -> child.measure(clock));
  }

  final IteratorProfile profile() {
    return new IteratorProfile(
        type, term(), nanos, count, cost(), children.stream().map(QueryIterator::profile).toList());
  }
}
