package io.miniredis.server.cluster.config;

import static io.miniredis.server.cluster.config.ConfigLines.DEFAULT_USER;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.GroupState.MemberLines;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what the files of the members change. It compares their {@linkplain ConfigLines#resultOf
 * results}, which are the users and settings that a single server would get, one by one:
 *
 * <ol>
 *   <li>The log remembers what the files last said. When a majority of the members runs with the
 *       same other result, that replaces the one in force, {@linkplain ConfigLines#withoutOpening
 *       without opening} a user.
 *   <li>ACL LOAD is what the files last said. A member that has read its users before has no vote
 *       on them. Members that read their old files again undo the load, but no later command.
 *   <li>What each member of that majority has written itself, by ACL SAVE or CONFIG REWRITE, is
 *       only remembered: it was in force already.
 * </ol>
 *
 * <p>An instance holds the files of the running members at one moment.
 */
final class FilesRule {
  /**
   * The files of one member.
   *
   * @param reading see {@link io.miniredis.server.cluster.topology.FilesId}
   */
  record Files(long reading, Map<String, String> result, String requirepass) {
    static Files of(ConfigLines syntax, long reading, Map<String, String> lines) {
      return new Files(
          reading, syntax.resultOf(lines), ConfigLines.get(lines, ConfigLines.REQUIREPASS));
    }
  }

  /** Precedes the key of an earlier line, which a member keeps until its next save has finished. */
  static final String FORMER = "former ";

  private final ConfigLines syntax;
  private final Map<NodeAddress, Files> running;
  private final int members;

  /**
   * @param running the files of each member that has answered
   * @param members the size of the group
   */
  FilesRule(ConfigLines syntax, Map<NodeAddress, Files> running, int members) {
    this.syntax = syntax;
    this.running = running;
    this.members = members;
  }

  /** The members that have answered. */
  Map<NodeAddress, Files> running() {
    return running;
  }

  /** What the files say now. Where no majority agrees, that is what they last said. */
  Map<String, String> majority(GroupState state) {
    Set<String> keys = new HashSet<>(state.files.keySet());
    running.values().forEach(files -> keys.addAll(files.result.keySet()));
    Map<String, String> said = new HashMap<>(state.files);
    for (String key : keys) {
      agreed(votes(state, key).values()).ifPresent(line -> ConfigLines.put(said, key, line));
    }
    return said;
  }

  private Map<NodeAddress, String> votes(GroupState state, String key) {
    Map<NodeAddress, String> votes = new HashMap<>();
    running.forEach(
        (member, files) -> {
          if (!ConfigLines.isOfUsers(key) || !state.hasReadBeforeLoad(member, files.reading)) {
            votes.put(member, ConfigLines.get(files.result, key));
          }
        });
    return votes;
  }

  private Optional<String> agreed(Collection<String> votes) {
    return votes.stream().filter(it -> Collections.frequency(votes, it) > members / 2).findAny();
  }

  /** Whether {@link #apply} has something to record, for one scope or the other. */
  boolean hasUpdates(GroupState state) {
    return !changes(state).isEmpty()
        || !withoutStaleLines(state, state.savedFiles).equals(state.savedFiles)
        || !withoutStaleLines(state, state.linesBeforeLoad).equals(state.linesBeforeLoad);
  }

  /** The lines in which the files have changed since they last said something. */
  private Map<String, String> changes(GroupState state) {
    Map<String, String> said = majority(state);
    Map<String, String> changes = new HashMap<>();
    for (String key : ConfigLines.differences(said, state.files)) {
      String line = ConfigLines.get(said, key);
      if (!state.changedSinceLoad.contains(key)
          || !allVotersHad(state, state.linesBeforeLoad, key, line)) {
        changes.put(key, line);
      }
    }
    return changes;
  }

  /**
   * Applies the rule to the keys that {@code scope} selects, and records them in the state.
   *
   * @param inForce the users or settings to change
   */
  void apply(GroupState state, Predicate<String> scope, Map<String, String> inForce) {
    changes(state)
        .forEach(
            (key, line) -> {
              if (scope.test(key)) {
                if (allVotersHad(state, state.savedFiles, key, line)) {
                  rememberLeftBehind(state, key);
                } else {
                  propose(key, line, inForce);
                }
                ConfigLines.put(state.files, key, line);
              }
            });
    state.savedFiles = withoutStaleLines(state, state.savedFiles);
    state.linesBeforeLoad = withoutStaleLines(state, state.linesBeforeLoad);
    state.changedSinceLoad =
        state.changedSinceLoad.stream().filter(key -> predatesLoad(state, key)).toList();
  }

  /**
   * A member that has not saved with the majority keeps what the files last said. That is no change
   * either, if a later save of another member gives it the majority again.
   */
  private void rememberLeftBehind(GroupState state, String key) {
    String said = ConfigLines.get(state.files, key);
    for (NodeAddress member : state.group.members()) {
      Files files = running.get(member);
      MemberLines saved = state.savedFiles.getOrDefault(member, new MemberLines(0, Map.of()));
      Map<String, String> lines = new HashMap<>(saved.lines());
      if (files == null
          ? !lines.containsKey(FORMER + key)
          : said.equals(ConfigLines.get(files.result, key))) {
        lines.put(FORMER + key, said);
        state.savedFiles.put(member, new MemberLines(saved.reading(), lines));
      }
    }
  }

  private void propose(String key, String line, Map<String, String> inForce) {
    ConfigLines.put(inForce, key, syntax.withoutOpening(key, ConfigLines.get(inForce, key), line));
  }

  private boolean allVotersHad(
      GroupState state, Map<NodeAddress, MemberLines> known, String key, String line) {
    return votes(state, key).entrySet().stream()
        .filter(vote -> vote.getValue().equals(line))
        .map(vote -> known.get(vote.getKey()))
        .allMatch(had -> had != null && has(had.lines(), key, line));
  }

  private static boolean has(Map<String, String> recorded, String key, String line) {
    return line.equals(recorded.get(key)) || line.equals(recorded.get(FORMER + key));
  }

  private static boolean containsLine(
      Map<String, String> files, Map.Entry<String, String> recorded) {
    String key = recorded.getKey();
    return ConfigLines.has(
        files,
        key.startsWith(FORMER)
            ? Map.entry(key.substring(FORMER.length()), recorded.getValue())
            : recorded);
  }

  /** Forgets the lines that the files last said, or that a member has not read again. */
  private Map<NodeAddress, MemberLines> withoutStaleLines(
      GroupState state, Map<NodeAddress, MemberLines> known) {
    Map<NodeAddress, MemberLines> all = new HashMap<>();
    known.forEach(
        (member, saved) -> {
          Map<String, String> lines = new HashMap<>(saved.lines());
          lines.entrySet().removeIf(line -> containsLine(state.files, line));
          Files files = running.get(member);
          if (files != null && files.reading != saved.reading()) {
            lines.entrySet().removeIf(line -> !containsLine(files.result, line));
          }
          if (!lines.isEmpty()) {
            all.put(member, new MemberLines(saved.reading(), lines));
          }
        });
    return all;
  }

  /**
   * Records lines that a member is about to write. Of the {@link #FORMER} ones that they replace,
   * it keeps those that the member has saved too.
   *
   * @param reading that of its files until then
   */
  void save(GroupState state, NodeAddress member, long reading, Map<String, String> lines) {
    Map<String, String> all = new HashMap<>(state.savedLines(member));
    lines.forEach(
        (key, line) -> {
          if (!key.startsWith(FORMER)
              || has(state.savedLines(member), key.substring(FORMER.length()), line)) {
            all.put(key, line);
          }
        });
    state.savedFiles.put(member, new MemberLines(reading, all));
    state.savedFiles = withoutStaleLines(state, state.savedFiles);
  }

  /** Records that a command has changed a user, or confirmed that it is deleted. */
  static void changedByCommand(GroupState state, String key) {
    if (!state.changedSinceLoad.contains(key) && predatesLoad(state, key)) {
      state.changedSinceLoad =
          Stream.concat(state.changedSinceLoad.stream(), Stream.of(key)).toList();
    }
  }

  private static boolean predatesLoad(GroupState state, String key) {
    return state.linesBeforeLoad.values().stream().anyMatch(had -> had.lines().containsKey(key));
  }

  /**
   * Applies an ACL LOAD, which replaces all users. A default user that the file lacks results from
   * {@code requirepass}, which the command does not read: it follows the first rule.
   *
   * @param loader the node that has read the file
   * @param readings of all members
   */
  void load(
      GroupState state,
      NodeAddress loader,
      Map<String, String> loaded,
      Map<NodeAddress, Long> readings,
      Map<String, String> inForce) {
    Map<String, String> before = ConfigLines.usersOf(state.files);
    if (!loaded.containsKey(DEFAULT_USER)) {
      List<String> passwords = running.values().stream().map(Files::requirepass).toList();
      String said = ConfigLines.get(state.files, DEFAULT_USER);
      String line = agreed(passwords).map(syntax::defaultUserOf).orElse(said);
      if (!line.equals(said)) {
        propose(DEFAULT_USER, line, inForce);
        state.files.put(DEFAULT_USER, line);
      }
    }
    ConfigLines.replaceUsers(inForce, loaded);
    ConfigLines.replaceUsers(state.files, loaded);
    state.readBeforeLoad.putAll(readings);
    state.changedSinceLoad =
        state.changedSinceLoad.stream()
            .filter(key -> key.equals(DEFAULT_USER) && !loaded.containsKey(key))
            .toList();
    Map<String, String> after = ConfigLines.usersOf(state.files);
    readings.forEach(
        (member, reading) -> {
          Files files = running.get(member);
          Map<String, String> own = files == null ? before : ConfigLines.usersOf(files.result);
          Map<String, String> lines = new HashMap<>();
          ConfigLines.differences(own, after)
              .forEach(key -> lines.put(key, ConfigLines.get(own, key)));
          state.linesBeforeLoad.put(member, new MemberLines(reading, lines));
        });
    state.linesBeforeLoad.remove(loader);
  }
}
