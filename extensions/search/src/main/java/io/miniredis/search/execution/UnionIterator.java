package io.miniredis.search.execution;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The documents that any child matches. */
final class UnionIterator extends QueryIterator {
  private final PriorityQueue<Branch> ahead = new PriorityQueue<>();
  private final List<Branch> here = new ArrayList<>();
  private final List<QueryIterator> matching = new ArrayList<>();
  private final @Nullable String pattern;
  private final long cost;

  private record Branch(QueryIterator iterator, int rank) implements Comparable<Branch> {
    @Override
    public int compareTo(Branch other) {
      int order = Integer.compare(iterator.current, other.iterator.current);
      return order != 0 ? order : Integer.compare(rank, other.rank);
    }
  }

  /**
   * @param pattern describes the pattern whose terms the children are, which counts once; else null
   */
  UnionIterator(List<QueryIterator> children, @Nullable String pattern, Deadline deadline) {
    super(children.isEmpty() ? "EMPTY" : "UNION", children, deadline);
    this.pattern = pattern;
    cost = children.stream().mapToLong(QueryIterator::cost).sum();
    children.forEach(child -> here.add(new Branch(child, here.size())));
  }

  @Override
  int seek(int target) throws IOException {
    while (!ahead.isEmpty() && ahead.element().iterator.current < target) {
      here.add(ahead.remove());
    }
    for (Branch branch : here) {
      if (branch.iterator.advance(target) != END) {
        ahead.add(branch);
      }
    }
    here.clear();
    matching.clear();
    int found = ahead.isEmpty() ? END : ahead.element().iterator.current;
    while (!ahead.isEmpty() && ahead.element().iterator.current == found) {
      here.add(ahead.remove());
      matching.add(here.getLast().iterator);
    }
    return found;
  }

  @Override
  List<QueryIterator> matching() {
    return matching;
  }

  @Override
  List<QueryIterator> scoring() {
    return pattern != null && matching.size() > 1 ? matching.subList(0, 1) : matching;
  }

  @Override
  long cost() {
    return cost;
  }

  @Override
  String term() {
    return children.isEmpty() ? "" : Objects.requireNonNullElse(pattern, type);
  }
}
