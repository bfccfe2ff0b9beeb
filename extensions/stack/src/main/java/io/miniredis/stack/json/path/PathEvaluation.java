package io.miniredis.stack.json.path;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.regex.RegexPattern;
import io.miniredis.stack.json.value.JsonException;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.PatternSyntaxException;

/**
 * The state of one evaluation of a path, or of all paths of a command. It bounds the work, since a
 * short path such as {@code $..*..*..*..*} can ask for more matches than any heap holds. The bounds
 * count steps and not time, so that a replay has the same outcome. Lists and new values count for a
 * {@link HeapMeter}.
 */
public final class PathEvaluation {
  private static final long BASE_STEPS = 10_000_000;
  private static final int STEPS_PER_BYTE = 16;

  /** At most this many paths of a command each get a step budget for the size of the document. */
  private static final int FULL_PATHS = 4;

  /** Each path adds enough for a few lookups, so any number of simple paths fits. */
  private static final int STEPS_PER_PATH = 1024;

  private static final int BASE_MATCHES = 1_000_000;
  private static final int BYTES_PER_STEP = 8;
  private static final int MAX_SCAN_LENGTH = 1024;
  private static final int CACHED_PATTERNS = 64;

  /** A match with its view of the text, and its places in two lists. */
  private static final int MATCH_BYTES = 72;

  final HeapMeter heap;
  private JsonNode root = JsonNodes.NULL;
  private final Map<String, Optional<RegexPattern>> patterns = new HashMap<>();
  private final Map<Object, Object> invariants = new IdentityHashMap<>(0);
  private long invariantBytes;
  private long paths;
  private long steps;
  private long maxSteps;

  /** For any number of paths, which share the bound: thousands fit into one short command. */
  public PathEvaluation(HeapMeter heap) {
    this.heap = heap;
  }

  /** Begins the next path. The document may have changed since the last one. */
  PathEvaluation begin(JsonNode document) {
    root = document;
    invariants.clear();
    paths++;
    long forSize = (long) STEPS_PER_BYTE * document.length() * Math.min(paths, FULL_PATHS);
    maxSteps = Math.max(maxSteps, BASE_STEPS + forSize + STEPS_PER_PATH * paths);
    return this;
  }

  JsonNode root() {
    return root;
  }

  void count(long more) {
    steps += more;
    if (steps > maxSteps) {
      throw tooComplex();
    }
  }

  /** Computes a value at its first use, and keeps it. The key is compared by identity. */
  <T> T once(Object key, Class<T> type, Supplier<T> computation) {
    count(1);
    Object value = invariants.get(key);
    if (value == null) {
      long mark = transientBytes();
      value = computation.get();
      invariantBytes += transientBytes() - mark;
      invariants.put(key, value);
    }
    return type.cast(value);
  }

  /** The reserved bytes without those that {@link #once} keeps. */
  long transientBytes() {
    return heap.used() - invariantBytes;
  }

  /** Frees what was reserved since {@link #transientBytes} returned a mark. */
  void rewind(long mark) {
    heap.rewind(mark + invariantBytes);
  }

  /** Counts the search for one child of a value. */
  void countLookup(JsonNode node) {
    count(1 + Math.min(node.length(), MAX_SCAN_LENGTH) / BYTES_PER_STEP);
  }

  /** Counts work on the whole of a value. */
  void countRead(JsonNode node) {
    count(1 + node.length() / BYTES_PER_STEP);
  }

  /** Adds to a list of matches. */
  <T> void add(List<T> matches, T match) {
    if (matches.size() >= BASE_MATCHES + root.length() / 2) {
      throw tooComplex();
    }
    heap.add(MATCH_BYTES);
    matches.add(match);
  }

  List<JsonNode> elementsOf(JsonNode array) {
    count(array.size());
    heap.add((long) JsonNodes.LIST_ENTRY_BYTES * array.size());
    return JsonNodes.toList(array.values());
  }

  static JsonException tooComplex() {
    return new JsonException("ERR the path is too complex for this document");
  }

  /** Whether a string contains a match of a regular expression; false if that is malformed. */
  boolean finds(String regex, JsonNode string) {
    if (patterns.size() > CACHED_PATTERNS) {
      patterns.clear();
    }
    RegexPattern pattern = patterns.computeIfAbsent(regex, this::compile).orElse(null);
    if (pattern == null) {
      return false;
    }
    count(string.length() * (1L + pattern.size() / 32));
    return pattern.find(string.asString());
  }

  private Optional<RegexPattern> compile(String regex) {
    count((long) STEPS_PER_BYTE * regex.length());
    try {
      RegexPattern pattern = RegexPattern.unicode(regex);
      count(pattern.size());
      return Optional.of(pattern);
    } catch (PatternSyntaxException e) {
      return Optional.empty();
    }
  }
}
