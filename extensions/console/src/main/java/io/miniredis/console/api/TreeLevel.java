package io.miniredis.console.api;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One level of the tree of keys: the branches and keys directly below a prefix, with their counts
 * and sizes.
 *
 * <p>A level may have millions of nodes, and the memory is bounded. So only the nodes with the
 * first names are kept. Their figures are exact: a node that was dropped never returns, since the
 * last kept name only decreases. The largest keys are exact too, as a key's size is known at once.
 * The largest branches are those among the kept ones.
 */
final class TreeLevel {
  static final int PAGE = 100;
  static final int MAX_RANKED_BRANCHES = 20_000;
  private static final int NODE_BYTES = 128; // with its string and its entry, without the name
  private static final int MAX_NAME_BYTES = 4096;
  private static final int MAX_BRANCH_BYTES = 512; // a later delimiter begins no branch

  enum Kind {
    BRANCH,
    KEY,
    /** A key of which only the beginning of the name is kept. */
    LONG_KEY
  }

  /** A branch, whose name ends with the delimiter, or a key. */
  record Node(String name, Kind kind, long keys, long bytes) {
    Node plus(Node other) {
      return new Node(name, kind, keys + other.keys, bytes + other.bytes);
    }
  }

  private static final Comparator<Node> BY_NAME = Comparator.comparing(Node::name);
  private static final Comparator<Node> LARGEST_FIRST =
      Comparator.comparingLong(Node::bytes).reversed().thenComparing(BY_NAME);

  private final String prefix;
  private final String delimiter;
  private final boolean bySize;
  private final @Nullable String after;
  private final Comparator<Node> order;
  private final NavigableMap<String, Node> branches = new TreeMap<>();
  private final NavigableSet<Node> leaves;
  private long keys;
  private long bytes;
  private boolean droppedBranch;
  private int longestBranch;
  private int longestLeaf;

  /**
   * Creates an empty level.
   *
   * @param delimiter ends the name of a branch; empty for a flat list of all keys below the prefix
   * @param after the last name of the previous page, or null
   */
  TreeLevel(String prefix, String delimiter, boolean bySize, @Nullable String after) {
    this.prefix = prefix;
    this.delimiter = delimiter;
    this.bySize = bySize;
    this.after = after;
    this.order = bySize ? LARGEST_FIRST : BY_NAME;
    this.leaves = new TreeSet<>(order);
  }

  /** Counts a key that begins with the prefix. */
  void add(String key, long size) {
    keys++;
    bytes += size;
    Node node = nodeOf(key, size);
    if (after != null && node.name.compareTo(after) <= 0) {
      return;
    }
    if (node.kind == Kind.BRANCH) {
      longestBranch = Math.max(longestBranch, node.name.length());
      branches.merge(node.name, node, Node::plus);
      if (branches.size() > (bySize ? MAX_RANKED_BRANCHES : PAGE + 1)) {
        branches.pollLastEntry();
        droppedBranch = true;
      }
    } else if (leaves.size() <= PAGE || order.compare(node, leaves.last()) < 0) {
      longestLeaf = Math.max(longestLeaf, node.name.length());
      leaves.add(node);
      if (leaves.size() > PAGE + 1) {
        leaves.pollLast();
      }
    }
  }

  private Node nodeOf(String key, long size) {
    int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
    if (at >= 0 && at < MAX_BRANCH_BYTES) {
      return new Node(key.substring(0, at + delimiter.length()), Kind.BRANCH, 1, size);
    }
    return key.length() > MAX_NAME_BYTES
        ? new Node(key.substring(0, MAX_NAME_BYTES), Kind.LONG_KEY, 1, size)
        : new Node(key, Kind.KEY, 1, size);
  }

  /** An upper bound of the heap that the nodes take. */
  long heapBytes() {
    return (long) branches.size() * (NODE_BYTES + longestBranch)
        + (long) leaves.size() * (NODE_BYTES + longestLeaf);
  }

  /** The first nodes in the order. */
  List<Node> page() {
    return Stream.concat(branches.values().stream(), leaves.stream())
        .sorted(order)
        .limit(PAGE)
        .toList();
  }

  boolean hasMore() {
    return branches.size() + leaves.size() > PAGE;
  }

  /** Whether a branch that was not ranked may be larger than those of the page. */
  boolean isPartial() {
    return bySize && droppedBranch;
  }

  /** The number of all keys below the prefix. */
  long keys() {
    return keys;
  }

  long bytes() {
    return bytes;
  }
}
