package io.miniredis.server.cluster.config;

import io.miniredis.server.cluster.config.ConfigChange.Kind;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.FeatureNegotiation;
import io.miniredis.server.cluster.state.GroupStateEditor;
import io.miniredis.server.cluster.topology.ConfigTable;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.RecordedFiles;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.settings.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes users and shared settings on the leader, for commands from any node and for changes in
 * the members' configuration files. A change is applied to the newest {@link GroupState} under the
 * locks of all shards, so the log orders concurrent changes and loses none.
 *
 * <p>Each node {@linkplain FilesReporter sends} the leader the user and setting lines of its
 * configuration files. Once all nodes have the same new line, one log entry records it as the
 * <em>agreed</em> line and applies what has changed in it. So a membership change reverts nothing
 * as long as one node has the agreed line.
 */
public final class ConfigEditor {
  /**
   * The error of a node that cannot commit the change now. Nothing has changed, so the sender may
   * retry.
   */
  static final CommandError NOT_NOW =
      CommandError.of(
          "TRYAGAIN The leader is changing, or a shard with newer users does not answer. Nothing has"
              + " changed");

  /** The users up to which ACL SETUSER creates more. Each change logs and saves all of them. */
  private static final int MAX_USERS = 4096;

  private static final CommandError TOO_MANY_USERS =
      CommandError.of(
          "ERR A replication group or cluster may have at most "
              + MAX_USERS
              + " users. Delete some with ACL DELUSER, or let clients share one. Nothing has changed");

  private static final Logger LOG = LoggerFactory.getLogger(ConfigEditor.class);

  /**
   * The effects of a committed change of ACL users or settings.
   *
   * @param deleted the number of deleted users
   * @param revokes whether a user no longer accepts one of its passwords
   * @param isOnlyRecord whether the change only recorded what a node's configuration files contain,
   *     and left the users and settings in effect unchanged
   */
  private record Outcome(long deleted, boolean revokes, boolean isOnlyRecord) {}

  private final ClusterView view;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers users;
  private final BusGuard busGuard;
  private final Config config;

  public ConfigEditor(
      ClusterView view,
      GroupMember member,
      GroupStateEditor editor,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers users,
      BusGuard busGuard,
      Config config) {
    this.view = view;
    this.member = member;
    this.editor = editor;
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.users = users;
    this.busGuard = busGuard;
    this.config = config;
    rpc.handleAsync(
        ClusterRpc.Request.CHANGE_CONFIG,
        (in, out) ->
            commit(ConfigChange.read(in))
                .thenAccept(outcome -> {
                  out.number(outcome.deleted).flag(outcome.revokes).flag(outcome.isOnlyRecord);
                  view.metadata().write(out.number(heartbeats.removedCaughtUpNanos()));
                }));
  }

  // ---- the bootstrap

  /**
   * Sets the initial ACL users and settings of a new group, from its first members' configuration
   * files and, in a restore, from the backup.
   *
   * @param firstMembers the configuration lines of each member; empty if all have the same
   */
  public void bootstrap(
      GroupState state,
      Map<NodeAddress, Map<String, String>> firstMembers,
      @Nullable PendingRestore restore) {
    Map<String, String> all = new HashMap<>();
    for (NodeAddress node : state.group.members()) {
      // Merge the lines of all members. Their users do not conflict, but a member may lack some.
      firstMembers
          .getOrDefault(node, files.lines())
          .forEach((key, line) -> all.merge(key, line, (a, b) -> syntax.isUnconfigured(a) ? b : a));
    }
    Map<String, String> firstUsers = syntax.usersOf(all);
    Map<String, String> settings = ConfigLines.settingsOf(all);
    RecordedFiles ofUsers = RecordedFiles.of(new HashMap<>(firstUsers));
    RecordedFiles ofSettings = RecordedFiles.of(settings);
    for (NodeAddress node : state.group.members()) {
      Map<String, String> lines = firstMembers.getOrDefault(node, files.lines());
      ofUsers = ofUsers.with(node, syntax.usersOf(lines));
      ofSettings = ofSettings.with(node, ConfigLines.settingsOf(lines));
    }
    if (restore != null) {
      // If no configuration file defines the default user, drop the placeholder that usersOf has
      // added, so that the backup's default user is used.
      firstUsers.keySet().retainAll(all.keySet());
      firstUsers = syntax.afterRestore(restore.users(), firstUsers);
      List<Config.Pair> pairs = new ArrayList<>();
      restore.settings().forEach((name, value) -> pairs.add(new Config.Pair(name.name(), value)));
      settings = syntax.changed(settings, pairs);
    }
    boolean isHome = state.serves(ClusterUsers.HOME_SLOT) && (restore == null || !view.hasSlots());
    state.users =
        new ConfigTable(ConfigVersion.NONE.next(state.group, isHome), firstUsers, ofUsers);
    state.settings =
        new ConfigTable(ConfigVersion.NONE.next(state.group, true), settings, ofSettings);
  }

  // ---- commands

  private CompletableFuture<Outcome> commit(ConfigChange change) {
    Leadership own = member.serving();
    if (own == null) {
      throw NOT_NOW;
    }
    AtomicBoolean hasBegun = new AtomicBoolean();
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Consumer<GroupState> edit =
        state -> {
          hasBegun.set(true);
          // An edit of the configuration files takes effect once all nodes have it. First apply any
          // edit that was waiting only for a node that is now removed.
          applyAgreed(state);
          Map<String, String> before = state.users.lines();
          Map<String, String> settings = state.settings.lines();
          apply(change, state);
          Map<String, String> after = state.users.lines();
          boolean isOnlyRecord =
              (change.kind() == Kind.REPORT_USERS || change.kind() == Kind.REPORT_SETTINGS)
                  && before.equals(after)
                  && settings.equals(state.settings.lines());
          outcome.complete(
              new Outcome(
                  before.size() - after.size(), syntax.revokes(before, after), isOnlyRecord));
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

  /**
   * Fails with {@code refusal} only after confirming the leadership, because a deposed leader may
   * have refused on the basis of stale state.
   */
  private CompletableFuture<Outcome> refuse(CommandError refusal, Leadership leadership) {
    return member
        .commit(leadership, () -> {})
        .handle((confirmed, failure) -> {
          throw failure == null ? refusal : NOT_NOW;
        });
  }

  private void apply(ConfigChange change, GroupState state) {
    if (change.kind().isOfUsers && !users.mayOrder(state)) {
      throw NOT_NOW;
    }
    List<String> words = change.words();
    Map<String, String> next = new HashMap<>(state.users.lines());
    RecordedFiles ofUsers = state.users.files();
    RecordedFiles ofSettings = state.settings.files();
    switch (change.kind()) {
      case SET_USER -> {
        String key = ConfigLines.keyOf(words.get(0));
        if (next.size() >= MAX_USERS && !next.containsKey(key)) {
          throw TOO_MANY_USERS;
        }
        List<String> rules = words.subList(1, words.size());
        next.put(key, syntax.changed(words.get(0), ConfigLines.get(next, key), rules));
      }
      case DELETE_USERS -> words.stream().map(ConfigLines::keyOf).forEach(next::remove);
      case REPLACE_USERS -> {
        next = ConfigLines.ofUserLines(words);
        ofUsers = files.areReported() ? ofUsers : RecordedFiles.of(next);
      }
      case REPORT_USERS -> ofUsers = record(change, ofUsers);
      case REVERT_USERS -> revertUsers(ofUsers.agreed(), next);
      case SET_SETTINGS -> changeSettings(state, change.pairs(0));
      case REPORT_SETTINGS ->
          setSettings(state, state.settings.lines(), record(change, ofSettings));
      case REVERT_SETTINGS -> setSettings(state, ofSettings.agreed(), ofSettings);
    }
    requireClosedBus(state.users.lines(), next);
    setUsers(state, next, ofUsers);
    applyAgreed(state);
  }

  private RecordedFiles record(ConfigChange report, RecordedFiles before) {
    Map<String, String> lines = new HashMap<>();
    report.pairs(1).forEach(pair -> lines.put(pair.name(), pair.value()));
    RecordedFiles next = before;
    for (String name : report.words().get(0).split(" ", -1)) {
      NodeAddress node = NodeAddress.parse(name);
      if (!users.nodes(report.kind().isOfUsers).contains(node)) {
        throw NOT_NOW;
      }
      next = next.with(node, lines);
    }
    return next;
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
      setSettings(state, syntax.changed(state.settings.lines(), pairs), state.settings.files());
      for (Config.Pair pair : pairs) {
        if (Settings.CLUSTER_MAX_FEATURE_VERSION.equals(Settings.find(pair.name()))) {
          FeatureNegotiation.checkLimit(pair.value(), view.metadata());
        }
      }
    } catch (ConfigException e) {
      throw CommandError.of(String.valueOf(e.getMessage()));
    }
  }

  private static void setSettings(
      GroupState state, Map<String, String> next, RecordedFiles recorded) {
    if (!next.equals(state.settings.lines()) || !recorded.equals(state.settings.files())) {
      state.settings =
          new ConfigTable(state.settings.version().next(state.group, true), next, recorded);
    }
  }

  private static void setUsers(GroupState state, Map<String, String> next, RecordedFiles recorded) {
    if (!next.equals(state.users.lines()) || !recorded.equals(state.users.files())) {
      state.users = nextUsers(state, next, withRevoked(recorded, state.users.lines(), next));
    }
  }

  /**
   * Records the passwords that a change of ACL users removes, so that edited configuration files
   * which still list them, and have not reached all nodes yet, cannot bring them back.
   */
  private static RecordedFiles withRevoked(
      RecordedFiles recorded, Map<String, String> before, Map<String, String> after) {
    Map<String, List<String>> revoked = new HashMap<>();
    for (Map<String, String> lines : recorded.differences().values()) {
      lines.forEach((key, line) -> {
        Set<String> hashes = new TreeSet<>(recorded.revoked().getOrDefault(key, List.of()));
        hashes.addAll(ConfigLines.passwordsOf(ConfigLines.get(before, key)));
        hashes.removeAll(ConfigLines.passwordsOf(ConfigLines.get(after, key)));
        hashes.retainAll(ConfigLines.passwordsOf(line));
        hashes.addAll(revoked.getOrDefault(key, List.of()));
        revoked.put(key, List.copyOf(hashes));
      });
    }
    revoked.values().removeIf(List::isEmpty);
    return new RecordedFiles(recorded.agreed(), recorded.differences(), revoked);
  }

  private static ConfigTable nextUsers(
      GroupState state, Map<String, String> lines, RecordedFiles recorded) {
    boolean isHome = state.serves(ClusterUsers.HOME_SLOT);
    return new ConfigTable(state.users.version().next(state.group, isHome), lines, recorded);
  }

  /**
   * Refuses a change of ACL users that could be bypassed through the cluster bus, for example a new
   * password while a node has no {@code cluster-secret}.
   */
  void requireClosedBus(Map<String, String> before, Map<String, String> next) {
    List<String> keys = ConfigLines.differences(before, next);
    String refusal =
        keys.isEmpty() ? null : busRefusal(keys.stream().map(key -> ConfigLines.get(next, key)));
    if (refusal != null) {
      throw CommandError.of("ERR " + refusal);
    }
  }

  private @Nullable String busRefusal(Stream<String> lines) {
    return busGuard.refusal(lines.filter(line -> !line.isEmpty()).map(syntax::user).toList());
  }

  /**
   * Commits an edit of the group's state. Before the edit, the state receives the newest users that
   * this node has fetched.
   */
  private CompletableFuture<Void> edit(Leadership own, Consumer<GroupState> change) {
    return member
        .commit(
            own,
            () ->
                editor.update(state -> {
                  state.users = state.users.newer(enforced.users());
                  change.accept(state);
                }))
        .thenCompose(done -> enforced.catchUp());
  }

  // ---- the leader's own work

  /**
   * On the leader, commits any newer ACL users that it has fetched from another shard. In a new
   * cluster, the shard with slot 0 instead declares its own users to be those of the cluster.
   */
  public CompletableFuture<Void> commitUsers() {
    GroupState state = view.state();
    Leadership own = member.serving();
    if (own != null
        && (enforced.users().version().isNewerThan(state.users.version()) || isFirstHome(state))) {
      return edit(
          own,
          next -> {
            if (isFirstHome(next)) {
              next.users = nextUsers(next, next.users.lines(), next.users.files());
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

  /**
   * On the leader, puts into effect the edits of configuration files that are no longer held up,
   * because a node that lacked them was removed, or the cluster bus now requires a secret.
   */
  public CompletableFuture<Void> commitAgreed() {
    Leadership own = member.serving();
    GroupState state = view.state();
    return own != null
            && (isDue(state.settings.files(), users.nodes(false))
                || (users.mayOrder(state) && isDue(state.users.files(), users.nodes(true))))
        ? edit(own, this::applyAgreed)
        : Futures.done();
  }

  private boolean isDue(RecordedFiles recorded, List<NodeAddress> nodes) {
    return !nodes.containsAll(recorded.differences().keySet())
        || !changes(recorded, nodes).isEmpty();
  }

  /**
   * Returns the edited lines that the configuration files of all nodes now have, except for ACL
   * users that must wait until every node requires a secret on the cluster bus.
   */
  private Map<String, String> changes(RecordedFiles recorded, List<NodeAddress> nodes) {
    Map<String, String> changes = recorded.commonChanges(nodes);
    changes
        .values()
        .removeIf(line -> ConfigLines.isOfUsers(line) && busRefusal(Stream.of(line)) != null);
    return changes;
  }

  private void applyAgreed(GroupState state) {
    Map<String, String> settings = new HashMap<>(state.settings.lines());
    setSettings(state, settings, applyAgreed(state.settings, users.nodes(false), settings));
    if (users.mayOrder(state)) {
      Map<String, String> next = new HashMap<>(state.users.lines());
      setUsers(state, next, applyAgreed(state.users, users.nodes(true), next));
    }
  }

  /**
   * Applies the edits that all nodes now have in their configuration files to {@code inForce}, a
   * mutable copy of the users or settings in effect. Returns the log's record of those files, with
   * these edits marked as applied.
   */
  private RecordedFiles applyAgreed(
      ConfigTable table, List<NodeAddress> nodes, Map<String, String> inForce) {
    Map<String, String> changes = changes(table.files(), nodes);
    changes.forEach((key, line) -> {
      String next = ConfigLines.isOfUsers(key) ? syntax.afterChange(table, key, line) : line;
      String name = EnforcedConfig.loggable(config, key);
      LOG.info("The files of all nodes have changed '{}'", name);
      if (ConfigLines.isOfUsers(key)
          && differInRights(inForce.get(key), table.files().agreed().get(key))
          && differInRights(inForce.get(key), next)) {
        LOG.warn("The files replace the rights that a command had given to '{}'", name);
      }
      ConfigLines.put(inForce, key, next);
    });
    return table.files().agreeOn(changes, nodes);
  }

  private boolean differInRights(@Nullable String line, @Nullable String other) {
    return line != null
        && (other == null
            || (!other.isEmpty()
                && !syntax
                    .user(line)
                    .describe()
                    .selectors()
                    .equals(syntax.user(other).describe().selectors())));
  }
}
