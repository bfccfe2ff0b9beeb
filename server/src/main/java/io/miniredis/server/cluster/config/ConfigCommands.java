package io.miniredis.server.cluster.config;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.config.ConfigChange.Kind;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.command.shared.ReplicatedConfig;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands that change users or shared settings, on whichever node they arrive. The node
 * changes nothing itself: it catches up, sends a {@link ConfigChange} to the leader, and replies
 * once the connected nodes have applied the result.
 *
 * <p>A node runs one such command at a time, on the control loop. The methods that take a {@link
 * Call} first suspend the command, and return when it is executed again: see {@link Call#offload}.
 */
public final class ConfigCommands implements ReplicatedConfig {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigCommands.class);
  static final long MAX_RETRY_MILLIS = 10_000;
  private static final long MAX_LAG_MILLIS = TimeUnit.NANOSECONDS.toMillis(ReadIndex.MAX_LAG_NANOS);

  private static final CommandError NESTED =
      CommandError.of(
          "ERR Users and shared settings cannot be changed inside a transaction or a script");
  private static final CommandError REVOKED =
      CommandError.of("NOPERM The user's permissions have changed meanwhile. Nothing has changed");
  private static final CommandError UNKNOWN =
      CommandError.of("CLUSTERDOWN The leader has not answered; " + StableErrors.OUTCOME_UNKNOWN);

  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers clusterUsers;
  private final ConfigEditor editor;
  private final Supplier<CompletableFuture<Void>> requireCurrent;
  private final Users users;
  private final AccessControl access;
  private final Config config;
  private final Sequence oneAtATime;

  /**
   * Registers the handler that makes this node apply a committed change.
   *
   * @param requireCurrent completes when this node has all entries committed so far, or fails
   */
  public ConfigCommands(
      ClusterView view,
      GroupMember member,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers clusterUsers,
      ConfigEditor editor,
      MetadataFile metadataFile,
      Supplier<CompletableFuture<Void>> requireCurrent,
      Users users,
      AccessControl access,
      Config config) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.clusterUsers = clusterUsers;
    this.editor = editor;
    this.requireCurrent = requireCurrent;
    this.users = users;
    this.access = access;
    this.config = config;
    oneAtATime = new Sequence(loop);
    rpc.handleAsync(
        ClusterRpc.Request.ENFORCE_CONFIG,
        (in, out) -> {
          heartbeats.learn(ClusterMetadata.read(in));
          // The request's flag is true for a change of ACL users. Settings arrive only through the
          // Raft log, so for a change of settings this node must catch up with the log first.
          return (in.flag() ? Futures.done() : requireCurrent.get())
              .thenCompose(current -> clusterUsers.requireKnownCopy())
              .thenCompose(enforcing -> metadataFile.save())
              .thenCompose(saved -> editor.commitUsers());
        });
  }

  @Override
  public boolean hasUsers() {
    return clusterUsers.areKnown();
  }

  @Override
  public boolean isLoadingUsers() {
    return member.status().isStarting() || !hasUsers();
  }

  @Override
  public void setUser(Call call, String name, List<String> rules) {
    run(call, commit -> setUser(commit, name, rules));
  }

  private static CompletableFuture<Long> setUser(Commit commit, String name, List<String> rules) {
    List<String> words = new ArrayList<>(List.of(name));
    rules.forEach(rule -> words.add(Users.withoutPassword(rule)));
    return Futures.recover(
        () -> commit.apply(new ConfigChange(Kind.SET_USER, words)),
        e -> {
          String line = e.line();
          // Make the error quote each rule as the client wrote it, not with its password hashed.
          for (int i = 0; i < rules.size(); i++) {
            line = line.replace("'" + words.get(i + 1) + "'", "'" + rules.get(i) + "'");
          }
          throw CommandError.of(line);
        });
  }

  @Override
  public long deleteUsers(Call call, List<String> names) {
    return run(call, commit -> commit.apply(new ConfigChange(Kind.DELETE_USERS, names)));
  }

  @Override
  public void loadUsers(Call call, Function<Boolean, List<User>> read) {
    run(
        call,
        commit ->
            loop.compute(() -> files.withDefault(read.apply(files.hasRequirepass())))
                .thenCompose(loaded -> load(commit, loaded)));
  }

  /**
   * Runs ACL LOAD on all nodes. A first pass only checks that their ACL files define the same
   * users. In a second pass each node sends its file's users to the leader, which puts them into
   * effect once all nodes have done so.
   */
  private CompletableFuture<Long> load(Commit commit, Map<String, String> loaded) {
    if (!files.areReported()) {
      return commit.apply(ConfigChange.report(Kind.REPORT_USERS, clusterUsers.nodes(true), loaded));
    }
    // Commit an empty change first. That checks the client's permission, and that there is a leader
    // to report to.
    ConfigChange empty = new ConfigChange(Kind.DELETE_USERS, List.of());
    return commit
        .apply(empty)
        .thenRun(() -> editor.requireClosedBus(enforced.users().lines(), loaded))
        .thenCompose(done -> readOnAll(loaded, /* adopts= */ false))
        .thenCompose(done -> readOnAll(loaded, /* adopts= */ true))
        .thenCompose(done ->
            loop.when(() -> enforced.users().files().agreed().equals(loaded), MAX_RETRY_MILLIS))
        .thenCompose(isAgreed -> {
          if (!isAgreed) {
            throw CommandError.of(
                "ERR Not all nodes have reported their ACL file yet (see CLUSTER CONFIG-DIFF), so "
                    + StableErrors.OUTCOME_UNKNOWN);
          }
          return spread(empty, /* revokes= */ true, heartbeats.removedCaughtUpNanos());
        })
        .thenApply(done -> 0L);
  }

  private CompletableFuture<Void> readOnAll(Map<String, String> expected, boolean adopts) {
    Set<String> problems = new TreeSet<>();
    Consumer<WireWriter> arguments = out -> out.texts(expected).flag(adopts);
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (NodeAddress node : clusterUsers.nodes(true)) {
      answers.add(
          Futures.succeeds(
              () -> rpc.call(node, ClusterRpc.Request.READ_ACL_FILE, arguments),
              e ->
                  problems.add(node.endpoint() + " (" + e.line().replaceFirst("^ERR ", "") + ")")));
    }
    return Futures.all(answers)
        .thenRun(() -> {
          if (!problems.isEmpty()) {
            throw CommandError.of(
                "ERR ACL LOAD needs the same users in the files of all nodes, but has failed on "
                    + String.join(", ", problems)
                    + (adopts ? "; " + StableErrors.OUTCOME_UNKNOWN : ". Nothing has changed"));
          }
        });
  }

  /**
   * Makes one attempt to have the leader record, in the Raft log, the ACL users or group-wide
   * settings found in this node's configuration files.
   */
  CompletableFuture<Long> report(Kind kind, Map<String, String> lines) {
    return send(ConfigChange.report(kind, List.of(view.self()), lines), () -> {}, loop.millis());
  }

  private static CompletableFuture<Long> nothing() {
    return CompletableFuture.completedFuture(0L);
  }

  /**
   * Runs CLUSTER CONFIG-REVERT: undoes runtime changes, by restoring the ACL users and group-wide
   * settings that the configuration files of all nodes last agreed on.
   */
  public void revert(Call call) {
    run(
        call,
        commit ->
            commit
                .apply(new ConfigChange(Kind.REVERT_USERS, List.of()))
                .thenCompose(done -> send(new ConfigChange(Kind.REVERT_SETTINGS, List.of()))));
  }

  /**
   * Runs a CONFIG SET that includes a shared setting or {@code requirepass}. The node's local
   * settings are changed first, and are rolled back if the shared ones cannot be committed.
   *
   * @param set changes settings of a {@link Config}, as CONFIG SET does on a single server
   * @throws ConfigException if a value is invalid
   */
  public void set(Call call, List<Config.Pair> pairs, BiConsumer<Config, List<Config.Pair>> set) {
    if (call.isResumed()) {
      finish(call);
      return;
    }
    requireTopLevel(call);
    Config before = config.copy();
    Config after = config.copy();
    set.accept(after, pairs);
    List<Config.Pair> shared = select(pairs, Settings::isShared);
    boolean setsPassword = !select(pairs, Settings.REQUIREPASS::equals).isEmpty();
    List<Config.Pair> own = select(pairs, setting -> !Settings.isReplicated(setting));
    if (setsPassword && after.get(Settings.REQUIREPASS).equals(Config.REDACTED)) {
      throw CommandError.of("ERR requirepass cannot be the placeholder that CONFIG GET shows");
    }
    set.accept(config, own);
    start(
        call,
        commit ->
            (setsPassword ? setPassword(commit, after) : Futures.done())
                .thenCompose(done ->
                    shared.isEmpty() ? nothing() : commit.apply(ConfigChange.ofSettings(shared))),
        () -> config.restore(before, setting -> !select(own, setting::equals).isEmpty()));
  }

  private CompletableFuture<Void> setPassword(Commit commit, Config next) {
    return setUser(commit, Users.DEFAULT, Users.rulesOfRequirepass(next.get(Settings.REQUIREPASS)))
        .thenCompose(done ->
            loop.exclusively(
                () -> config.put(Settings.REQUIREPASS, next.get(Settings.REQUIREPASS))));
  }

  private static List<Config.Pair> select(List<Config.Pair> pairs, Predicate<Setting<?>> which) {
    return pairs.stream()
        .filter(pair -> which.test(requireNonNull(Settings.find(pair.name()))))
        .toList();
  }

  /**
   * Replaces all users and shared settings, for the reset of an embedded node. It blocks until they
   * are committed.
   */
  @Override
  public void replace(List<User> nextUsers, Config nextSettings) {
    loop.await(() ->
        clusterUsers
            .catchUp()
            .thenCompose(done -> replaceUsers(nextUsers))
            .thenCompose(done -> replaceSettings(nextSettings)));
  }

  private CompletableFuture<Long> replaceUsers(List<User> next) {
    Map<String, String> lines = ConfigLines.ofUsers(next);
    return lines.equals(enforced.users().lines())
            && (files.areReported() || lines.equals(enforced.users().files().agreed()))
        ? nothing()
        : send(new ConfigChange(Kind.REPLACE_USERS, next.stream().map(User::toLine).toList()));
  }

  private CompletableFuture<Long> replaceSettings(Config nextSettings) {
    Map<String, String> lines = syntax.ofSettings(nextSettings);
    List<String> changed = ConfigLines.differences(lines, enforced.settings().lines());
    List<Config.Pair> pairs =
        syntax.sharedSettings().stream()
            .filter(setting -> changed.contains(setting.name()))
            .map(setting -> new Config.Pair(setting.name(), nextSettings.text(setting)))
            .toList();
    return pairs.isEmpty() ? nothing() : send(ConfigChange.ofSettings(pairs));
  }

  // ---- executing a command

  /**
   * Commits a change on behalf of a client, and completes with the number of users that it deleted.
   */
  private interface Commit {
    CompletableFuture<Long> apply(ConfigChange change);
  }

  private static void requireTopLevel(Call call) {
    if (!call.mayWait()) {
      throw NESTED;
    }
  }

  private long run(Call call, Function<Commit, CompletableFuture<Long>> work) {
    requireTopLevel(call);
    return call.isResumed() ? finish(call) : start(call, work, () -> {});
  }

  /**
   * Suspends a client's command that changes ACL users or settings, and starts {@code work} on the
   * control loop.
   *
   * @param undo runs as part of the resumed command if the work fails
   */
  private long start(Call call, Function<Commit, CompletableFuture<Long>> work, Runnable undo) {
    Session client = call.session();
    BooleanSupplier isAllowed = access.permissionOf(call);
    AtomicBoolean isAdmitted = new AtomicBoolean();
    // Checks the client's permissions again after this node has caught up, because they may have
    // been revoked meanwhile.
    Runnable admit =
        () -> {
          if (!isAdmitted.get() && (client.closing() || !isAllowed.getAsBoolean())) {
            throw REVOKED;
          }
          isAdmitted.set(true);
          enforced.spare(client);
        };
    Supplier<CompletableFuture<LongSupplier>> operation =
        () ->
            Futures.attempt(() ->
                    work.apply(change -> send(change, admit, loop.millis() + MAX_RETRY_MILLIS)))
                .handle((result, failure) -> {
                  enforced.spare(null);
                  return () -> {
                    if (failure != null) {
                      undo.run();
                      throw Futures.asException(failure);
                    }
                    return result;
                  };
                });
    return loop.offload(call, () -> oneAtATime.run(operation)).getAsLong();
  }

  private long finish(Call call) {
    LongSupplier outcome = call.offloaded();
    User user = call.session().user();
    if (!user.name().isEmpty() && users.find(user.name()) != user) {
      call.session().closeAfterReply();
    }
    return outcome.getAsLong();
  }

  /** Commits a change without checking a client's permissions. */
  private CompletableFuture<Long> send(ConfigChange change) {
    return send(change, () -> {}, loop.millis() + MAX_RETRY_MILLIS);
  }

  /**
   * Sends a change to the leader, and retries until one accepts it. A change that may have been
   * applied is never sent again.
   */
  private CompletableFuture<Long> send(ConfigChange change, Runnable admit, long deadline) {
    return loop.retry(
        () ->
            reachLeader(change)
                .thenCompose(leader -> {
                  admit.run();
                  return commitOn(leader, change);
                }),
        error -> error.line().equals(ConfigEditor.NOT_NOW.line()),
        deadline);
  }

  /** Catches up with the log, and completes with the leader that must commit this change. */
  private CompletableFuture<NodeAddress> reachLeader(ConfigChange change) {
    return requireCurrent
        .get()
        .thenCompose(current -> findLeader(change))
        .thenCompose(leader -> clusterUsers.catchUp().thenApply(done -> leader));
  }

  private CompletableFuture<NodeAddress> findLeader(ConfigChange change) {
    GroupInfo home = change.kind().isOfUsers ? clusterUsers.home() : null;
    if (home == null || home.members().contains(view.self())) {
      NodeAddress leader = member.leader();
      return leader == null
          ? CompletableFuture.failedFuture(ConfigEditor.NOT_NOW)
          : CompletableFuture.completedFuture(leader);
    }
    if (home.members().stream().allMatch(view.topology()::hasFailed)) {
      throw CommandError.of(
          "CLUSTERDOWN Users cannot be changed while the shard with slot 0 is down. Nothing has"
              + " changed");
    }
    return Futures.recover(
        () -> heartbeats.exchange(home.leader()).thenApply(done -> home.leader()),
        error -> {
          LOG.debug("The leader of the shard with slot 0 does not answer", error);
          throw ConfigEditor.NOT_NOW;
        });
  }

  private CompletableFuture<Long> commitOn(NodeAddress leader, ConfigChange change) {
    return loop.adopt(
            rpc.send(leader, ClusterRpc.Request.CHANGE_CONFIG, change::write), failure -> UNKNOWN)
        .thenCompose(in -> {
          long deleted = in.number();
          boolean revokes = in.flag();
          boolean isOnlyRecord = in.flag();
          long removedNanos = in.number();
          heartbeats.learn(ClusterMetadata.read(in));
          if (isOnlyRecord) {
            return nothing();
          }
          return spread(change, revokes, Math.max(removedNanos, heartbeats.removedCaughtUpNanos()))
              .thenApply(done -> deleted);
        });
  }

  /**
   * Waits until the connected nodes have applied a committed change of ACL users or settings, but
   * at most three seconds, which is how long a node without contact to its leader still regards
   * itself as up to date.
   *
   * <p>If the change revokes a password, it waits that long for every node that does not confirm
   * it, and for a node that was just removed: a node that this one cannot reach may still reach its
   * leader. After that time, such a node knows that it was behind, and disconnects any client that
   * may have used the password after the reply.
   *
   * @param removedNanos how long a removed node may still count as caught up, as far as this node
   *     or the leader knows
   */
  private CompletableFuture<?> spread(ConfigChange change, boolean revokes, long removedNanos) {
    boolean isOfUsers = change.kind().isOfUsers;
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    for (NodeAddress node : isOfUsers ? view.topology().nodes() : member.members()) {
      if (revokes || heartbeats.link(node).connected()) {
        CompletableFuture<WireReader> answer =
            rpc.call(
                node,
                ClusterRpc.Request.ENFORCE_CONFIG,
                out -> view.metadata().write(out).flag(isOfUsers));
        if (node.equals(view.self())) {
          answers.add(answer.handle((in, failure) -> true));
        }
        answers.add(
            loop.when(
                () -> answer.isDone() && !(revokes && answer.isCompletedExceptionally()),
                MAX_LAG_MILLIS));
      }
    }
    long ofRemoved = TimeUnit.NANOSECONDS.toMillis(removedNanos);
    if (revokes && ofRemoved > 0) {
      answers.add(loop.delay(ofRemoved));
    }
    return Futures.all(answers);
  }
}
