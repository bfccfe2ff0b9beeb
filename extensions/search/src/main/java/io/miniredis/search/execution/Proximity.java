package io.miniredis.search.execution;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Distances between the words of a query in a document. Each word has ascending positions. */
final class Proximity {
  private Proximity() {}

  /** The positions of those iterators that have any. */
  static List<int[]> positions(List<QueryIterator> iterators) throws IOException {
    List<int[]> words = new ArrayList<>();
    for (QueryIterator iterator : iterators) {
      int[] positions = iterator.positions();
      if (positions.length > 0) {
        words.add(positions);
      }
    }
    return words;
  }

  /** Whether the words occur in their order with at most {@code slop} others between them. */
  static boolean inOrder(List<int[]> words, int slop, Deadline deadline) {
    int[] at = new int[words.size()];
    for (int start : words.get(0)) {
      deadline.spend(at.length);
      int last = start;
      for (int i = 1; i < at.length; i++) {
        int[] positions = words.get(i);
        while (positions[at[i]] <= last) {
          if (++at[i] == positions.length) {
            return false;
          }
        }
        last = positions[at[i]];
      }
      if (last - start + 1 - at.length <= slop) {
        return true;
      }
    }
    return false;
  }

  /** Whether a window has all words and at most {@code slop} others. */
  static boolean inAnyOrder(List<int[]> words, int slop, Deadline deadline) {
    int[] at = new int[words.size()];
    while (true) {
      deadline.spend(at.length);
      int first = 0;
      int last = 0;
      for (int i = 0; i < at.length; i++) {
        first = words.get(i)[at[i]] < words.get(first)[at[first]] ? i : first;
        last = Math.max(last, words.get(i)[at[i]]);
      }
      if (last - words.get(first)[at[first]] + 1 - at.length <= slop) {
        return true;
      }
      if (++at[first] == words.get(first).length) {
        return false;
      }
    }
  }

  /** The divisor of TFIDF and BM25: the Euclidean norm of the gaps between successive words. */
  static int penalty(List<QueryIterator> iterators) throws IOException {
    if (iterators.size() < 2) {
      return 1;
    }
    List<int[]> words = positions(iterators);
    double squares = 0;
    for (int i = 1; i < words.size(); i++) {
      squares += Math.pow(smallestGap(words.get(i - 1), words.get(i)), 2);
    }
    return squares == 0 ? iterators.size() - 1 : (int) Math.sqrt(squares);
  }

  private static int smallestGap(int[] a, int[] b) {
    int smallest = Integer.MAX_VALUE;
    int i = 0;
    int j = 0;
    while (i < a.length && j < b.length) {
      smallest = Math.min(smallest, Math.abs(a[i] - b[j]));
      if (a[i] < b[j]) {
        i++;
      } else {
        j++;
      }
    }
    return smallest;
  }
}
