package io.miniredis.server.cluster.config;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.config.ConfigFiles.Contents;
import io.miniredis.server.cluster.config.FilesRule.Files;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.FeatureNegotiation;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ConfigTable;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.FilesId;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes users and shared settings as the leader: for commands on any node, and for the files of
 * the members. A change is applied to the newest {@link GroupState}, under the locks of all shards,
 * so the log orders concurrent changes and loses none.
 *
 * <p>Operations that depend on the files run in one sequence, from asking the members until the
 * commit of the result, so that no ACL SAVE comes in between. For the same reason they stay within
 * one leadership.
 */
public final class ConfigEditor {
  /** The refusal of a node that has done nothing, since it cannot order the change now. */
  static final CommandError NOT_NOW =
      CommandError.of(
          "TRYAGAIN The leader is changing, or a shard with newer users does not answer. Nothing has"
              + " changed");

  private static final Logger LOG = LoggerFactory.getLogger(ConfigEditor.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What the last look at the files has depended on. */
  private record Ballot(
      Leadership leadership, List<NodeAddress> members, Map<NodeAddress, FilesId> fileIds) {}

  /**
   * What a change has done.
   *
   * @param deleted the number of users
   * @param revokes whether a user no longer accepts a password
   */
  private record Outcome(long deleted, boolean revokes) {}

  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final BusGuard busGuard;
  private final Config config;
  private final Clock clock;
  private final Sequence onFiles;
  private @Nullable Ballot counted;
  private boolean hasPendingLines;
  private long countedNanos;

  public ConfigEditor(
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers users,
      BusGuard busGuard,
      Config config,
      Clock clock) {
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    onFiles = new Sequence(loop);
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.users = users;
    this.busGuard = busGuard;
    this.config = config;
    this.clock = clock;
    rpc.handle(
        ClusterRpc.Request.DESCRIBE_FILES,
        (in, out) -> {
          Contents own = files.contents();
          out.number(own.id().reading()).texts(own.lines());
        });
    rpc.handleAsync(
        ClusterRpc.Request.CHANGE_CONFIG,
        (in, out) ->
            commit(ConfigChange.read(in))
                .thenAccept(
                    outcome -> {
                      out.number(outcome.deleted).flag(outcome.revokes);
                      view.metadata().write(out.number(heartbeats.removedCaughtUpNanos()));
                    }));
  }

  // ---- the bootstrap

  /**
   * Gives a new group its users and settings: those of its first members, and of a backup.
   *
   * @param firstMembers the files of each member; empty if they are all alike
   */
  public void bootstrap(
      GroupState state,
      Map<NodeAddress, Map<String, String>> firstMembers,
      @Nullable PendingRestore restore) {
    Map<String, String> all = new HashMap<>(files.lines());
    Map<NodeAddress, Files> running = new HashMap<>();
    firstMembers.forEach(
        (node, lines) -> {
          lines.forEach(all::putIfAbsent);
          running.put(node, Files.of(syntax, 0, lines));
        });
    state.files = syntax.resultOf(all);
    Map<String, String> firstUsers = ConfigLines.usersOf(state.files);
    state.files = new FilesRule(syntax, running, running.size()).majority(state);
    for (Files each : running.values()) { // they differ only in what some of them lack
      String line = ConfigLines.get(each.result(), ConfigLines.DEFAULT_USER);
      if (!syntax.isUnconfigured(line)) {
        firstUsers.put(ConfigLines.DEFAULT_USER, line);
      }
    }
    Map<String, String> settings = ConfigLines.settingsOf(state.files);
    if (restore != null) {
      if (!all.containsKey(ConfigLines.DEFAULT_USER) && !all.containsKey(ConfigLines.REQUIREPASS)) {
        firstUsers.remove(ConfigLines.DEFAULT_USER);
      }
      firstUsers = syntax.afterRestore(restore.users(), firstUsers);
      List<Config.Pair> pairs = new ArrayList<>();
      restore.settings().forEach((name, value) -> pairs.add(new Config.Pair(name.name(), value)));
      settings = syntax.changed(settings, pairs);
    }
    boolean isHome = state.serves(ClusterUsers.HOME_SLOT) && (restore == null || !view.hasSlots());
    state.users = new ConfigTable(ConfigVersion.NONE.next(state.group, isHome), firstUsers);
    state.settings = new ConfigTable(ConfigVersion.NONE.next(state.group, true), settings);
  }

  // ---- commands

  private CompletableFuture<Outcome> commit(ConfigChange change) {
    Leadership own = member.serving();
    if (own == null) {
      throw NOT_NOW;
    }
    return switch (change.kind()) {
      case LOAD_USERS, REMEMBER_LOAD, REVERT_USERS, REVERT_SETTINGS, SAVE_FILES ->
          onFiles.run(() -> askMembers().thenCompose(rule -> commit(own, change, rule)));
      default -> commit(own, change, null);
    };
  }

  private CompletableFuture<Outcome> commit(
      Leadership own, ConfigChange change, @Nullable FilesRule rule) {
    AtomicBoolean hasBegun = new AtomicBoolean();
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Consumer<GroupState> edit =
        state -> {
          hasBegun.set(true);
          if (rule != null) {
            applyFiles(rule, state);
          }
          Map<String, String> before = state.users.lines();
          apply(change, state, rule);
          Map<String, String> after = state.users.lines();
          outcome.complete(new Outcome(before.size() - after.size(), revokes(before, after)));
        };
    return Futures.recoverWith(
        () -> users.catchUp().thenCompose(done -> edit(own, edit)).thenCompose(done -> outcome),
        error -> {
          if (!hasBegun.get()) {
            throw NOT_NOW;
          }
          return outcome.isDone() ? CompletableFuture.failedFuture(error) : refuse(error, own);
        });
  }

  /** A refusal reads the state, and that of a deposed leader may be stale. */
  private CompletableFuture<Outcome> refuse(CommandError refusal, Leadership leadership) {
    return member
        .commit(leadership, () -> {})
        .handle(
            (confirmed, failure) -> {
              throw failure == null ? refusal : NOT_NOW;
            });
  }

  /** The clients of a deleted user are disconnected in any case. */
  private boolean revokes(Map<String, String> before, Map<String, String> after) {
    return ConfigLines.differences(before, after).stream()
        .filter(key -> before.containsKey(key) && after.containsKey(key))
        .anyMatch(
            key ->
                EnforcedConfig.revokes(
                    syntax.user(ConfigLines.get(before, key)),
                    syntax.user(ConfigLines.get(after, key))));
  }

  private void apply(ConfigChange change, GroupState state, @Nullable FilesRule rule) {
    if (change.kind().isOfUsers && !users.mayOrder(state)) {
      throw NOT_NOW;
    }
    List<String> words = change.words();
    Map<String, String> next = new HashMap<>(state.users.lines());
    switch (change.kind()) {
      case SET_USER -> {
        String key = ConfigLines.keyOf(words.get(0));
        List<String> rules = words.subList(1, words.size());
        next.put(key, syntax.changed(words.get(0), ConfigLines.get(next, key), rules));
        FilesRule.changedByCommand(state, key);
      }
      case DELETE_USERS -> {
        for (String name : words) {
          next.remove(ConfigLines.keyOf(name));
          FilesRule.changedByCommand(state, ConfigLines.keyOf(name));
        }
      }
      case REPLACE_USERS -> ConfigLines.replaceUsers(next, ConfigLines.ofUserLines(words));
      case LOAD_USERS -> load(requireNonNull(rule), state, words, next);
      case REMEMBER_LOAD -> load(requireNonNull(rule), state, words, new HashMap<>());
      case REVERT_USERS ->
          revertUsers(ConfigLines.usersOf(requireNonNull(rule).majority(state)), next);
      case SET_SETTINGS -> changeSettings(state, change.pairs(0));
      case REVERT_SETTINGS ->
          setSettings(state, ConfigLines.settingsOf(requireNonNull(rule).majority(state)));
      case SAVE_FILES -> {
        Map<String, String> lines = new HashMap<>();
        change.pairs(2).forEach(pair -> lines.put(pair.name(), pair.value()));
        state.savedFiles.keySet().retainAll(member.members());
        requireNonNull(rule)
            .save(state, NodeAddress.parse(words.get(0)), Long.parseLong(words.get(1)), lines);
      }
    }
    setUsers(state, next);
  }

  /**
   * A member that does not answer may still run with the files of its last heartbeat. It may also
   * have restarted unnoticed, and then seems to have read them later: a majority must answer.
   */
  private void load(
      FilesRule rule, GroupState state, List<String> words, Map<String, String> inForce) {
    List<NodeAddress> members = member.members();
    if (rule.running().size() <= members.size() / 2) {
      throw NOT_NOW;
    }
    Map<NodeAddress, Long> readings = new HashMap<>();
    for (NodeAddress node : members) {
      MemberReport report = heartbeats.report(node);
      readings.put(
          node,
          report == null
              ? state.readBeforeLoad.getOrDefault(node, 0L)
              : report.filesId().reading());
    }
    rule.running().forEach((node, answer) -> readings.put(node, answer.reading()));
    state.readBeforeLoad.keySet().retainAll(members);
    state.linesBeforeLoad.keySet().retainAll(members);
    Map<String, String> loaded = ConfigLines.ofUserLines(words.subList(1, words.size()));
    rule.load(state, NodeAddress.parse(words.get(0)), loaded, readings, inForce);
  }

  private void revertUsers(Map<String, String> wanted, Map<String, String> inForce) {
    for (String key : ConfigLines.differences(inForce, wanted)) {
      if (syntax.opens(key, ConfigLines.get(inForce, key), ConfigLines.get(wanted, key))) {
        throw CommandError.of(
            "ERR The files would take the password from the user '"
                + ConfigLines.nameOf(key)
                + "', or open it. Correct the files, or make that change with ACL SETUSER first."
                + " Nothing has changed");
      }
    }
    inForce.clear();
    inForce.putAll(wanted);
  }

  private void changeSettings(GroupState state, List<Config.Pair> pairs) {
    try {
      setSettings(state, syntax.changed(state.settings.lines(), pairs));
      for (Config.Pair pair : pairs) {
        if (Settings.CLUSTER_MAX_FEATURE_VERSION.equals(Settings.find(pair.name()))) {
          FeatureNegotiation.checkLimit(pair.value(), view.metadata());
        }
      }
    } catch (ConfigException e) {
      throw CommandError.of(String.valueOf(e.getMessage()));
    }
  }

  private static void setSettings(GroupState state, Map<String, String> next) {
    if (!next.equals(state.settings.lines())) {
      state.settings = new ConfigTable(state.settings.version().next(state.group, true), next);
    }
  }

  private void setUsers(GroupState state, Map<String, String> next) {
    if (!next.equals(state.users.lines())) {
      String refusal = busRefusal(state, next);
      if (refusal != null) {
        throw CommandError.of("ERR " + refusal);
      }
      state.users = nextUsers(state, next);
    }
  }

  private static ConfigTable nextUsers(GroupState state, Map<String, String> lines) {
    boolean isHome = state.serves(ClusterUsers.HOME_SLOT);
    return new ConfigTable(state.users.version().next(state.group, isHome), lines);
  }

  /** Commits an edit of the state, which has the newest users that this node has fetched. */
  private CompletableFuture<Void> edit(Leadership own, Consumer<GroupState> change) {
    return member
        .commit(
            own,
            () ->
                editor.update(
                    state -> {
                      state.users = state.users.newer(enforced.users());
                      change.accept(state);
                    }))
        .thenCompose(done -> enforced.catchUp());
  }

  // ---- the leader's own work

  /** Commits the users that this leader has fetched, or makes its own those of a new cluster. */
  public CompletableFuture<Void> commitUsers() {
    GroupState state = view.state();
    Leadership own = member.serving();
    if (own != null
        && (enforced.users().version().isNewerThan(state.users.version()) || isFirstHome(state))) {
      return edit(
          own,
          next -> {
            if (isFirstHome(next)) {
              next.users = nextUsers(next, next.users.lines());
            }
          });
    }
    return Futures.done();
  }

  private boolean isFirstHome(GroupState state) {
    return state.users.version().isProvisional()
        && state.serves(ClusterUsers.HOME_SLOT)
        && users.mayOrder(state);
  }

  /** Whether {@link #commitFiles} has seen the files that the heartbeats report. */
  public boolean hasCountedFiles() {
    Leadership own = member.serving();
    return own != null && ballot(own).equals(counted);
  }

  private Ballot ballot(Leadership own) {
    Map<NodeAddress, FilesId> ids = new HashMap<>();
    for (NodeAddress node : member.members()) {
      MemberReport report = heartbeats.report(node);
      if (report != null && heartbeats.link(node).connected()) {
        ids.put(node, report.filesId());
      }
    }
    return new Ballot(own, member.members(), ids);
  }

  /** Applies the {@link FilesRule} if a member has started or stopped, or has other files. */
  public CompletableFuture<Void> commitFiles() {
    return onFiles.run(this::countFiles);
  }

  private CompletableFuture<Void> countFiles() {
    Leadership own = member.serving();
    if (own == null
        || (hasCountedFiles()
            && (!hasPendingLines || clock.nanos() - countedNanos < RETRY_NANOS))) {
      return Futures.done();
    }
    Ballot ballot = ballot(own);
    int running = ballot.fileIds.size();
    return askMembers()
        .thenCompose(
            rule ->
                commitMajority(own, rule)
                    .thenCompose(
                        done ->
                            loop.compute(
                                () ->
                                    rule.running().size() < running
                                        || rule.hasUpdates(view.state()))))
        .thenAccept(
            isPending -> {
              hasPendingLines = isPending;
              countedNanos = clock.nanos();
              counted = ballot;
            });
  }

  /** Most often nothing has changed, and that needs no entry. Many users take long to compare. */
  private CompletableFuture<Void> commitMajority(Leadership own, FilesRule rule) {
    List<String> changed = new ArrayList<>();
    return loop.compute(() -> rule.hasUpdates(view.state()) && wouldChange(rule))
        .thenCompose(
            changes ->
                changes
                    ? edit(own, state -> changed.addAll(applyFiles(rule, state)))
                    : Futures.done())
        .thenRun(
            () ->
                changed.forEach(
                    key ->
                        LOG.info(
                            "The files of a majority have changed '{}'",
                            EnforcedConfig.loggable(config, key))));
  }

  private boolean wouldChange(FilesRule rule) {
    GroupState trial = view.state().copy();
    applyFiles(rule, trial);
    return !trial.files.equals(view.state().files)
        || !trial.savedFiles.equals(view.state().savedFiles)
        || !trial.linesBeforeLoad.equals(view.state().linesBeforeLoad);
  }

  /** Returns the keys whose lines in force have changed. */
  private List<String> applyFiles(FilesRule rule, GroupState state) {
    Map<String, String> settings = new HashMap<>(state.settings.lines());
    rule.apply(state, key -> !ConfigLines.isOfUsers(key), settings);
    List<String> changed =
        new ArrayList<>(ConfigLines.differences(settings, state.settings.lines()));
    setSettings(state, settings);

    Map<String, String> next = new HashMap<>(state.users.lines());
    if (users.areOrderedElsewhere()) {
      // Only remembered, so that they undo nothing if slot 0 moves here. A change stays pending
      // while the old line is in force: the slot may move before the other shard has the new files.
      rule.apply(state, key -> ConfigLines.isOfUsers(key) && !isInForce(state, key), next);
    } else if (users.mayOrder(state) && busAllows(rule, state)) {
      rule.apply(state, ConfigLines::isOfUsers, next);
      changed.addAll(ConfigLines.differences(next, state.users.lines()));
      setUsers(state, next);
    }
    return changed;
  }

  /** Whether a user is as the files last said. */
  private static boolean isInForce(GroupState state, String key) {
    return ConfigLines.get(state.users.lines(), key).equals(ConfigLines.get(state.files, key));
  }

  /** The first password has to wait until no node has an open bus. */
  private boolean busAllows(FilesRule rule, GroupState state) {
    Map<String, String> next = new HashMap<>(state.users.lines());
    rule.apply(state.copy(), ConfigLines::isOfUsers, next);
    return busRefusal(state, next) == null;
  }

  private @Nullable String busRefusal(GroupState state, Map<String, String> next) {
    return busGuard.refusal(
        ConfigLines.differences(next, state.users.lines()).stream()
            .filter(next::containsKey)
            .map(key -> syntax.user(ConfigLines.get(next, key)))
            .toList());
  }

  /** Asks the connected members for their files. */
  private CompletableFuture<FilesRule> askMembers() {
    List<NodeAddress> members = member.members();
    Map<NodeAddress, Files> running = new HashMap<>();
    List<CompletableFuture<Boolean>> answers =
        members.stream()
            .filter(node -> !node.equals(view.self()) && heartbeats.link(node).connected())
            .map(
                node ->
                    Futures.succeeds(
                        () ->
                            rpc.call(node, ClusterRpc.Request.DESCRIBE_FILES, out -> {})
                                .thenAccept(
                                    in ->
                                        running.put(
                                            node, Files.of(syntax, in.number(), in.texts()))),
                        e -> LOG.debug("{} has not described its files", node, e)))
            .toList();
    return Futures.all(answers)
        .thenApply(
            done -> {
              Contents own = files.contents();
              if (members.contains(view.self())) {
                running.put(view.self(), Files.of(syntax, own.id().reading(), own.lines()));
              }
              return new FilesRule(syntax, running, members.size());
            });
  }
}
