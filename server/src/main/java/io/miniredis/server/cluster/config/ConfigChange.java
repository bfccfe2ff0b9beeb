package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A change that a node asks a leader to commit. It contains no password, only hashes. */
record ConfigChange(Kind kind, List<String> words) {
  /** Messages contain the names. */
  enum Kind {
    /** A name, and rules. */
    SET_USER(true),
    /** Names. */
    DELETE_USERS(true),
    /** Lines. */
    REPLACE_USERS(true),
    /** Nodes, separated by spaces, then the keys and lines of their files. */
    REPORT_USERS(true),
    REVERT_USERS(true),
    /** Names and values, in turn. */
    SET_SETTINGS(false),
    REVERT_SETTINGS(false),
    /** As {@link #REPORT_USERS}. */
    REPORT_SETTINGS(false);

    /** Whether the home of the users orders it, and not the node's own group. */
    final boolean isOfUsers;

    Kind(boolean isOfUsers) {
      this.isOfUsers = isOfUsers;
    }
  }

  static ConfigChange ofSettings(List<Config.Pair> pairs) {
    return new ConfigChange(
        Kind.SET_SETTINGS,
        pairs.stream().flatMap(pair -> Stream.of(pair.name(), pair.value())).toList());
  }

  static ConfigChange report(Kind kind, List<NodeAddress> nodes, Map<String, String> lines) {
    List<String> words = new ArrayList<>();
    words.add(String.join(" ", nodes.stream().map(NodeAddress::toString).toList()));
    lines.forEach((key, line) -> words.addAll(List.of(key, line)));
    return new ConfigChange(kind, words);
  }

  /** The words from an index on, two at a time. */
  List<Config.Pair> pairs(int first) {
    return IntStream.iterate(first, i -> i < words.size(), i -> i + 2)
        .mapToObj(i -> new Config.Pair(words.get(i), words.get(i + 1)))
        .toList();
  }

  void write(WireWriter out) {
    out.text(kind).list(words, out::text);
  }

  static ConfigChange read(WireReader in) {
    return new ConfigChange(Kind.valueOf(in.text()), in.list(in::text));
  }
}
