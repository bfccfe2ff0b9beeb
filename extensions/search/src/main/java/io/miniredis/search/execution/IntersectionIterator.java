package io.miniredis.search.execution;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/** The documents that all children match, if wanted with their words near each other. */
final class IntersectionIterator extends QueryIterator {
  private final List<QueryIterator> rarestFirst;
  private final int slop;
  private final boolean inOrder;

  /**
   * @param slop the maximum number of other words between those of the children; -1 for any number
   */
  IntersectionIterator(List<QueryIterator> children, int slop, boolean inOrder, Deadline deadline) {
    super("INTERSECT", children, deadline);
    this.slop = slop < 0 ? Integer.MAX_VALUE : slop;
    this.inOrder = inOrder;
    rarestFirst = children.stream().sorted(Comparator.comparingLong(QueryIterator::cost)).toList();
  }

  @Override
  int seek(int target) throws IOException {
    int found = leapfrog(target);
    while (found != END && !isNear()) {
      found = leapfrog(found + 1);
    }
    return found;
  }

  private int leapfrog(int target) throws IOException {
    int candidate = target;
    int agreed = 0;
    while (agreed < rarestFirst.size() && candidate != END) {
      int found = rarestFirst.get(agreed).advance(candidate);
      agreed = found == candidate ? agreed + 1 : 0;
      candidate = found;
    }
    return candidate;
  }

  private boolean isNear() throws IOException {
    if (slop == Integer.MAX_VALUE && !inOrder) {
      return true;
    }
    List<int[]> words = Proximity.positions(children);
    return words.size() < 2
        || (inOrder
            ? Proximity.inOrder(words, slop, deadline)
            : Proximity.inAnyOrder(words, slop, deadline));
  }

  @Override
  List<QueryIterator> matching() {
    return inOrder ? children : rarestFirst;
  }

  @Override
  long cost() {
    return rarestFirst.get(0).cost();
  }
}
