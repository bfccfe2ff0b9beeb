package io.miniredis.server.cluster.config;

import static java.util.Objects.requireNonNull;

import io.miniredis.backport.Timeouts;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.config.ConfigChange.Kind;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands that change users or shared settings, on whichever node they arrive. The node
 * changes nothing itself: it catches up, sends a {@link ConfigChange} to the leader, and replies
 * when the connected nodes enforce the result.
 *
 * <p>A node runs one such command at a time, on a worker. The methods that take a {@link Call} do
 * not return the first time: see {@link Call#offload}.
 */
public final class ConfigCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigCommands.class);
  private static final long MAX_RETRY_MILLIS = 10_000;
  private static final long RETRY_MILLIS = 20;

  private static final CommandError NESTED =
      CommandError.of(
          "ERR Users and shared settings cannot be changed inside a transaction or a script");
  private static final CommandError REVOKED =
      CommandError.of("NOPERM The user's permissions have changed meanwhile. Nothing has changed");
  private static final CommandError UNKNOWN =
      CommandError.of("CLUSTERDOWN The leader has not answered; the outcome is unknown");

  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ConfigLines syntax;
  private final ConfigFiles files;
  private final EnforcedConfig enforced;
  private final ClusterUsers clusterUsers;
  private final Runnable requireCurrent;
  private final Users users;
  private final AccessControl access;
  private final Config config;
  private final Executor oneAtATime;

  /**
   * @param requireCurrent waits until this node has all entries so far, or throws
   */
  public ConfigCommands(
      ClusterView view,
      GroupMember member,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ClusterThreads threads,
      ConfigLines syntax,
      ConfigFiles files,
      EnforcedConfig enforced,
      ClusterUsers clusterUsers,
      ConfigEditor editor,
      MetadataFile metadataFile,
      Runnable requireCurrent,
      Users users,
      AccessControl access,
      Config config) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.syntax = syntax;
    this.files = files;
    this.enforced = enforced;
    this.clusterUsers = clusterUsers;
    this.requireCurrent = requireCurrent;
    this.users = users;
    this.access = access;
    this.config = config;
    oneAtATime = threads.serial();
    rpc.handleBlocking(
        ClusterRpc.Request.ENFORCE_CONFIG,
        (in, out) -> {
          heartbeats.learn(ClusterMetadata.read(in));
          if (!in.flag()) {
            requireCurrent.run(); // settings come only by the log
          }
          clusterUsers.catchUp();
          metadataFile.save();
          editor.commitUsers();
        });
  }

  /** ACL SETUSER. */
  public void setUser(Call call, String name, List<String> rules) {
    run(call, commit -> setUser(commit, name, rules));
  }

  private static long setUser(Commit commit, String name, List<String> rules) {
    List<String> words = new ArrayList<>(List.of(name));
    rules.forEach(rule -> words.add(Users.withoutPassword(rule)));
    try {
      return commit.apply(new ConfigChange(Kind.SET_USER, words));
    } catch (CommandError e) {
      String line = e.line();
      for (int i = 0; i < rules.size(); i++) { // the error names the rule as the client wrote it
        line = line.replace("'" + words.get(i + 1) + "'", "'" + rules.get(i) + "'");
      }
      throw CommandError.of(line);
    }
  }

  /** ACL DELUSER; returns how many of the users existed. */
  public long deleteUsers(Call call, List<String> names) {
    return run(call, commit -> commit.apply(new ConfigChange(Kind.DELETE_USERS, names)));
  }

  /**
   * ACL LOAD. A default user that the file lacks stays as it is.
   *
   * @param read returns the users of the file
   */
  public void loadUsers(Call call, Supplier<List<User>> read) {
    run(
        call,
        commit -> {
          List<User> loaded = read.get();
          commit.apply(
              new ConfigChange(Kind.REPLACE_USERS, loaded.stream().map(User::toLine).toList()));
          Map<String, String> next = files.withAclFile(loaded);
          record(next, next, change -> send(change, () -> {}));
          files.set(next);
          return 0;
        });
  }

  /** ACL SAVE, of which {@code write} does the writing. */
  public void saveUsers(Call call, Runnable write) {
    run(call, commit -> save(commit, () -> files.withAclFile(users.all()), write, lines -> lines));
  }

  /** CONFIG REWRITE, of which {@code write} does the writing. */
  public void rewrite(Call call, Runnable write) {
    run(call, commit -> save(commit, files::rewritten, write, files::withOverrides));
  }

  /** The log learns of the lines first, or they could count as a change of the files. */
  private long save(
      Commit commit,
      Supplier<Map<String, String>> contents,
      Runnable write,
      UnaryOperator<Map<String, String>> atNextStart) {
    while (true) {
      List<ConfigVersion> versions = versions();
      Map<String, String> lines = contents.get();
      Map<String, String> savedBefore =
          view.committedState().savedFiles.getOrDefault(view.self(), Map.of());
      record(lines, lines, commit);
      try {
        write.run();
      } catch (RuntimeException e) { // a deployment that brings these lines is a change after all
        Map<String, String> unwritten = new HashMap<>(view.committedState().files);
        unwritten.putAll(savedBefore);
        record(lines, unwritten, commit);
        throw e;
      }
      if (versions.equals(versions())) {
        files.set(atNextStart.apply(lines));
        return 0;
      }
    }
  }

  /** Takes the locks, so that no change is half applied. */
  private List<ConfigVersion> versions() {
    List<ConfigVersion> versions = new ArrayList<>();
    member.exclusively(
        () -> versions.addAll(List.of(enforced.users().version(), enforced.settings().version())));
    return versions;
  }

  /** Commits the {@code saved} line of each key in which {@code next} differs from the files. */
  private void record(Map<String, String> next, Map<String, String> saved, Commit commit) {
    List<String> words = new ArrayList<>(List.of(view.self().toString()));
    for (String key : ConfigLines.differences(next, files.lines())) {
      words.addAll(List.of(key, ConfigLines.get(saved, key)));
    }
    if (words.size() > 1) {
      commit.apply(new ConfigChange(Kind.SAVE_FILES, words));
    }
  }

  /** CLUSTER CONFIG-REVERT. */
  public void revert(Call call) {
    run(
        call,
        commit -> {
          commit.apply(new ConfigChange(Kind.REVERT_USERS, List.of()));
          return send(new ConfigChange(Kind.REVERT_SETTINGS, List.of()), () -> {});
        });
  }

  /**
   * CONFIG SET with a shared setting or {@code requirepass}. The settings of this node change
   * first, and are restored if the others cannot be committed.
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
    List<String> rules = ConfigLines.rulesOfRequirepass(ConfigLines.ofRequirepass(after));
    start(
        call,
        commit -> {
          if (setsPassword) {
            setUser(commit, Users.DEFAULT, rules);
            member.exclusively(
                () -> config.put(Settings.REQUIREPASS, after.get(Settings.REQUIREPASS)));
          }
          return shared.isEmpty() ? 0 : commit.apply(ConfigChange.ofSettings(shared));
        },
        () -> config.restore(before, setting -> !select(own, setting::equals).isEmpty()));
  }

  private static List<Config.Pair> select(List<Config.Pair> pairs, Predicate<Setting<?>> which) {
    return pairs.stream()
        .filter(pair -> which.test(requireNonNull(Settings.find(pair.name()))))
        .toList();
  }

  /** Replaces users and shared settings, for the reset of an embedded node. It waits. */
  public void replace(List<User> nextUsers, Config nextSettings) {
    clusterUsers.catchUp();
    if (!ConfigLines.ofUsers(nextUsers).equals(enforced.users().lines())) {
      List<String> lines = nextUsers.stream().map(User::toLine).toList();
      send(new ConfigChange(Kind.REPLACE_USERS, lines), () -> {});
    }
    Map<String, String> lines = syntax.ofSettings(nextSettings);
    List<String> changed = ConfigLines.differences(lines, enforced.settings().lines());
    List<Config.Pair> pairs =
        syntax.sharedSettings().stream()
            .filter(setting -> changed.contains(setting.name()))
            .map(setting -> new Config.Pair(setting.name(), nextSettings.text(setting)))
            .toList();
    if (!pairs.isEmpty()) {
      send(ConfigChange.ofSettings(pairs), () -> {});
    }
  }

  // ---- the way of a command

  /** Commits a change for a client, and returns the number of users that it has deleted. */
  private interface Commit {
    long apply(ConfigChange change);
  }

  private static void requireTopLevel(Call call) {
    if (!call.mayWait()) {
      throw NESTED;
    }
  }

  private long run(Call call, ToLongFunction<Commit> work) {
    requireTopLevel(call);
    return call.isResumed() ? finish(call) : start(call, work, () -> {});
  }

  /**
   * @param undo runs as part of the command if the work fails
   */
  private long start(Call call, ToLongFunction<Commit> work, Runnable undo) {
    Session client = call.session();
    BooleanSupplier isAllowed = access.permissionOf(call);
    AtomicBoolean isAdmitted = new AtomicBoolean();
    Runnable admit = // after this node has caught up, since the client may have been revoked
        () -> {
          if (!isAdmitted.get() && (client.closing() || !isAllowed.getAsBoolean())) {
            throw REVOKED;
          }
          isAdmitted.set(true);
          enforced.spare(client);
        };
    Callable<LongSupplier> task =
        () -> {
          try {
            long result = work.applyAsLong(change -> send(change, admit));
            return () -> result;
          } catch (RuntimeException e) {
            return () -> {
              undo.run();
              throw e;
            };
          } finally {
            enforced.spare(null);
          }
        };
    return call.offload(task, oneAtATime, null).getAsLong();
  }

  private long finish(Call call) {
    LongSupplier outcome = call.offloaded();
    User user = call.session().user();
    if (!user.name().isEmpty() && users.find(user.name()) != user) {
      call.session().closeAfterReply();
    }
    return outcome.getAsLong();
  }

  /** Sends a change until a leader takes it. It is never sent again if it may have been applied. */
  private long send(ConfigChange change, Runnable admit) {
    for (long waited = 0; ; waited += RETRY_MILLIS) {
      NodeAddress leader = reachLeader(change);
      if (leader != null) {
        admit.run();
        try {
          WireReader in = commitOn(leader, change);
          long deleted = in.number();
          heartbeats.learn(ClusterMetadata.read(in));
          spread(change);
          return deleted;
        } catch (CommandError e) {
          if (!e.line().equals(ConfigEditor.NOT_NOW.line())) {
            throw e;
          }
        }
      }
      if (waited >= MAX_RETRY_MILLIS) {
        throw ConfigEditor.NOT_NOW;
      }
      ClusterThreads.sleep(RETRY_MILLIS);
    }
  }

  /** Catches up, and returns the node that orders a change; null if it does not answer yet. */
  private @Nullable NodeAddress reachLeader(ConfigChange change) {
    requireCurrent.run();
    NodeAddress leader = member.leader();
    GroupInfo home = change.kind().isOfUsers ? clusterUsers.home() : null;
    if (home != null && !home.members().contains(view.self())) {
      leader = home.leader();
      if (home.members().stream().allMatch(view.topology()::hasFailed)) {
        throw CommandError.of(
            "CLUSTERDOWN Users cannot be changed while the shard with slot 0 is down. Nothing has"
                + " changed");
      }
      try {
        heartbeats.exchange(leader);
      } catch (CommandError e) {
        LOG.debug("The leader of the shard with slot 0 does not answer", e);
        return null;
      }
    }
    clusterUsers.catchUp();
    return leader;
  }

  private WireReader commitOn(NodeAddress leader, ConfigChange change) {
    return ClusterThreads.await(
        request(leader, ClusterRpc.Request.CHANGE_CONFIG, change::write)
            .exceptionally(
                failure -> {
                  throw failure.getCause() instanceof CommandError refusal ? refusal : UNKNOWN;
                }));
  }

  /**
   * Waits until the connected nodes enforce a change. A node that takes longer than this waits
   * knows that it was behind, and disconnects whoever may have used a revoked password after the
   * reply.
   */
  private void spread(ConfigChange change) {
    if (change.kind() == Kind.SAVE_FILES) {
      return;
    }
    boolean isOfUsers = change.kind().isOfUsers;
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (NodeAddress node : isOfUsers ? view.topology().nodes() : member.members()) {
      if (heartbeats.link(node).connected()) {
        CompletableFuture<Boolean> answer =
            request(
                    node,
                    ClusterRpc.Request.ENFORCE_CONFIG,
                    out -> view.metadata().write(out).flag(isOfUsers))
                .handle((in, failure) -> true);
        answers.add(
            node.equals(view.self())
                ? answer
                : Timeouts.completeOnTimeout(
                    answer, false, ReadIndex.MAX_LAG_NANOS, TimeUnit.NANOSECONDS));
      }
    }
    answers.forEach(ClusterThreads::await);
  }

  private CompletableFuture<WireReader> request(
      NodeAddress node, ClusterRpc.Request request, Consumer<WireWriter> arguments) {
    return node.equals(view.self())
        ? rpc.sendToSelf(request, arguments)
        : rpc.send(node, request, arguments);
  }
}
