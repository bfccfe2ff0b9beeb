package io.miniredis.server.cluster.config;

import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.CurrentStatus;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ConfigTable;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the newest committed users and shared settings those of this server. Nothing else changes
 * them on a member. They never go back: a member that replays its log passes revoked passwords.
 *
 * <p>A member that starts with an empty directory has only the users of its files. It takes those
 * of the log when it has caught up. Thread-safe.
 */
public final class EnforcedConfig {
  private static final Logger LOG = LoggerFactory.getLogger(EnforcedConfig.class);

  private final ClusterView view;
  private final CurrentStatus status;
  private final GroupMember member;
  private final ReadIndex readIndex;
  private final Heartbeats heartbeats;
  private final ControlLoop loop;
  private final ConfigLines syntax;
  private final Users users;
  private final AccessControl access;
  private final Config config;
  private final Runnable onChange;
  private volatile ConfigTable enforcedUsers = ConfigTable.NONE;
  private volatile ConfigTable enforcedSettings = ConfigTable.NONE;
  private volatile @Nullable Session spared;
  private volatile long currentUntilNanos;

  /**
   * @param onChange must not block
   */
  public EnforcedConfig(
      ClusterView view,
      CurrentStatus status,
      GroupMember member,
      ReadIndex readIndex,
      Heartbeats heartbeats,
      ControlLoop loop,
      ConfigLines syntax,
      Users users,
      AccessControl access,
      Config config,
      Runnable onChange) {
    this.view = view;
    this.status = status;
    this.member = member;
    this.readIndex = readIndex;
    this.heartbeats = heartbeats;
    this.loop = loop;
    this.syntax = syntax;
    this.onChange = onChange;
    this.users = users;
    this.access = access;
    this.config = config;
    currentUntilNanos = loop.nanos();
    users.ignoreRequirepass();
  }

  /** {@link ConfigTable#NONE} while this member has only the users of its files. */
  ConfigTable users() {
    return enforcedUsers;
  }

  ConfigTable settings() {
    return enforcedSettings;
  }

  /** Keeps a client connected if its own command deletes its user. Null ends that. */
  void spare(@Nullable Session client) {
    spared = client;
  }

  /**
   * Whether a revocation may have been confirmed without this node. Its reply waits as long as a
   * node counts as caught up, so this node holds a lease of that length on the users that it
   * enforces.
   */
  public boolean wasBehind() {
    return currentUntilNanos - loop.nanos() <= 0 || !readIndex.isCaughtUp();
  }

  /**
   * Renews the lease if this node enforces all that it has heard of, and ends it if the node is out
   * of touch. For the control loop.
   *
   * @param awaitsUsers whether another node has newer users
   */
  void updateLease(boolean awaitsUsers) {
    loop.assertInLoop();
    long now = loop.nanos();
    long length = upToDateNanos();
    if (length == 0 || !(awaitsUsers || isOutOfDate())) {
      currentUntilNanos = now + length;
    }
  }

  /** Changes of users come from this node's leader, and from the shard that orders them. */
  private long upToDateNanos() {
    long ofLeader = TimeUnit.MILLISECONDS.toNanos(readIndex.caughtUpMillis());
    GroupInfo home = view.hasSlots() ? view.topology().owner(ClusterUsers.HOME_SLOT) : null;
    if (home == null || home.members().contains(view.self())) {
      return ofLeader;
    }
    long ofHome = 0;
    for (NodeAddress node : home.members()) {
      ofHome = Math.max(ofHome, heartbeats.upToDateNanos(node));
    }
    return Math.min(ofLeader, ofHome);
  }

  /** Whether {@link #update} has something to do. */
  public boolean isOutOfDate() {
    GroupState committed = view.committedState();
    return committed.settings.version().isNewerThan(enforcedSettings.version())
        || (mayTakeUsers() && committed.users.version().isNewerThan(enforcedUsers.version()));
  }

  /** The first users must be the newest that this member has heard of. */
  private boolean mayTakeUsers() {
    return !enforcedUsers.version().equals(ConfigVersion.NONE)
        || (!member.status().isStarting()
            && !view.topology()
                .own()
                .usersVersion()
                .isNewerThan(view.committedState().users.version()));
  }

  /** As {@link #update}, for the control loop. */
  CompletableFuture<Void> catchUp() {
    return isOutOfDate() ? loop.exclusively(this::update) : Futures.done();
  }

  /** Enforces what this member has of its log. It may wait for the locks of all shards. */
  public void update() {
    if (isOutOfDate()) {
      GroupState committed = view.committedState();
      enforce(mayTakeUsers() ? committed.users : ConfigTable.NONE, committed.settings);
    }
  }

  /** As {@link #update}, for a node that has replayed a whole log, and never has a leader. */
  public void updateOffline() {
    enforce(view.committedState().users, view.committedState().settings);
  }

  /** Enforces committed tables, as far as they are newer. */
  void enforce(ConfigTable nextUsers, ConfigTable nextSettings) {
    member.exclusively(
        () -> {
          if (nextSettings.version().isNewerThan(enforcedSettings.version())) {
            syntax.sharedSettings().forEach(setting -> enforce(setting, nextSettings.lines()));
            enforcedSettings = nextSettings;
          }
          if (nextUsers.version().isNewerThan(enforcedUsers.version())) {
            enforceUsers(nextUsers);
            enforcedUsers = nextUsers;
            status.change(last -> last.withUsers(nextUsers.version()));
          }
        });
    onChange.run();
  }

  private void enforce(Setting<?> setting, Map<String, String> lines) {
    if (!lines.containsKey(setting.name()) && config.isDefault(setting)) {
      return;
    }
    String value = ConfigLines.valueOf(setting, lines);
    try {
      if (!value.equals(config.text(setting))) {
        config.set(List.of(new Config.Pair(setting.name(), value)), true, false);
        LOG.info("The Raft log has set {} to '{}'", setting, value);
      }
    } catch (ConfigException e) {
      LOG.error("The Raft log's value of {} is invalid on this node: {}", setting, e.getMessage());
    }
  }

  private void enforceUsers(ConfigTable next) {
    boolean areFirst = enforcedUsers.version().equals(ConfigVersion.NONE);
    boolean wereOfFiles =
        areFirst || !enforcedUsers.version().origin().equals(next.version().origin());
    Map<String, String> before =
        areFirst ? ConfigLines.ofUsers(users.all()) : enforcedUsers.lines();
    for (String key : ConfigLines.differences(before, next.lines())) {
      String name = ConfigLines.nameOf(key);
      String line = ConfigLines.get(next.lines(), key);
      User user = users.find(name);
      if (!line.isEmpty()) {
        change(user, line, wereOfFiles);
      } else if (user != null && users.delete(name)) {
        access.endOtherClientsOf(user, spared);
      }
      LOG.info(
          "The Raft log has {} the user '{}'",
          user == null ? "created" : line.isEmpty() ? "deleted" : "changed",
          loggable(config, name));
    }
  }

  /**
   * As in Redis, a client stays connected when its password is revoked. It does not if it may have
   * signed in afterwards, because this member had other users than its group.
   */
  private void change(@Nullable User user, String line, boolean wasOfFiles) {
    try {
      boolean endsClients =
          user != null && (wasOfFiles || (wasBehind() && revokes(user, users.parse(line))));
      User changed = users.adopt(line);
      if (endsClients) {
        access.endOtherClientsOf(changed, spared);
      }
      access.endForbiddenSubscribers(changed);
    } catch (AclRuleException e) {
      member.failed(
          "the Raft log's rules of the user '"
              + loggable(config, ConfigLines.nameOf(line))
              + "' are invalid in this release: "
              + config.loggable(String.valueOf(e.getMessage()))
              + ". Run the release of the other members");
    }
  }

  /** Whether a client that could sign in before a change of its user may now be refused. */
  static boolean revokes(User before, User after) {
    return !after.needsNoPassword()
        && (!after.isOn()
            || before.acceptsAnyPassword()
            || !after.describe().passwords().containsAll(before.describe().passwords()));
  }

  /** A name from another node, which must not forge lines of the log. */
  static String loggable(Config config, String name) {
    return config.loggable(name.replaceAll("\\p{Cntrl}", "?"));
  }
}
