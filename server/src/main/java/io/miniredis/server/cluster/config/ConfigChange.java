package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.config.Config;
import java.util.List;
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
    /** Lines. The default user stays as it is unless it has one. */
    REPLACE_USERS(true),
    /** A node, and the lines of its ACL file. */
    LOAD_USERS(true),
    /** The same for a shard that does not order the users, but may do so later. */
    REMEMBER_LOAD(false),
    REVERT_USERS(true),
    /** Names and values, in turn. */
    SET_SETTINGS(false),
    REVERT_SETTINGS(false),
    /** A member and the reading of its files, then keys and lines that it is about to write. */
    SAVE_FILES(false);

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
