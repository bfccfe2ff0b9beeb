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
 * Applies the newest committed users and shared settings to this server. Nothing else changes them
 * on a member. They never go back to an older version, because a member that replays its log would
 * otherwise accept revoked passwords again.
 *
 * <p>A member that starts with an empty directory has only the users from its configuration files,
 * and switches to those of the log once it has caught up. Thread-safe.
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
   * Starts with the ACL users and settings from this node's configuration files.
   *
   * @param onChange runs after users or settings were applied; it must not block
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

  /**
   * Returns the replicated ACL users in effect; {@link ConfigTable#NONE} while this member has only
   * the users from its own configuration files.
   */
  ConfigTable users() {
    return enforcedUsers;
  }

  ConfigTable settings() {
    return enforcedSettings;
  }

  /**
   * Keeps this client connected even if its own command deletes its user. Pass null to reset that.
   */
  void spare(@Nullable Session client) {
    spared = client;
  }

  /**
   * Whether a password may have been revoked without this node knowing, because it has not
   * confirmed recently that its ACL users are current. A command that revokes a password waits a
   * few seconds for unreachable nodes, so a confirmation is valid only that long.
   */
  public boolean wasBehind() {
    return currentUntilNanos - loop.nanos() <= 0 || !readIndex.isCaughtUp();
  }

  /**
   * Extends the period (a lease) for which this node trusts its ACL users to be current, if it has
   * applied all changes that it has heard of. Ends that period if the node has lost contact. Must
   * run on the control loop.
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

  /**
   * Returns how much longer this node's ACL users count as up to date. That needs recent contact
   * with both its leader and the shard with slot 0, which orders all changes of users.
   */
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

  /** Whether the log has newer users or settings than those in effect. */
  public boolean isOutOfDate() {
    GroupState committed = view.committedState();
    return committed.settings.version().isNewerThan(enforcedSettings.version())
        || (mayTakeUsers() && committed.users.version().isNewerThan(enforcedUsers.version()));
  }

  /**
   * Whether the ACL users from the Raft log may be applied yet. A starting member keeps the users
   * from its configuration files until it has replayed the newest version that it has heard of.
   */
  private boolean mayTakeUsers() {
    return !enforcedUsers.version().equals(ConfigVersion.NONE)
        || (!member.status().isStarting()
            && !view.topology()
                .own()
                .usersVersion()
                .isNewerThan(view.committedState().users.version()));
  }

  /**
   * Applies the committed users and settings on a helper thread, because the control loop must not
   * block in {@link #update}.
   */
  CompletableFuture<Void> catchUp() {
    return isOutOfDate() ? loop.exclusively(this::update) : Futures.done();
  }

  /**
   * Applies the committed users and settings that this member has received. It may wait for the
   * locks of all shards.
   */
  public void update() {
    if (isOutOfDate()) {
      GroupState committed = view.committedState();
      enforce(mayTakeUsers() ? committed.users : ConfigTable.NONE, committed.settings);
    }
  }

  /**
   * Applies the committed users and settings on a node that has replayed a whole log offline, and
   * never has a leader.
   */
  public void updateOffline() {
    enforce(view.committedState().users, view.committedState().settings);
  }

  /**
   * Puts these committed ACL users and group-wide settings into effect, each only if its version is
   * newer than the current one.
   */
  void enforce(ConfigTable nextUsers, ConfigTable nextSettings) {
    member.exclusively(() -> {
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
   * Applies a user's new ACL rules. As in Redis, clients stay connected when their password is
   * revoked. They are disconnected if they may have authenticated after the revocation, because
   * this member's users were out of date.
   */
  private void change(@Nullable User user, String line, boolean wasOfFiles) {
    try {
      boolean endsClients =
          user != null && (wasOfFiles || (wasBehind() && revokes(user, users.parse(line))));
      User changed = users.register(line);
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

  /** Whether a client that could authenticate before this change of a user may now be refused. */
  static boolean revokes(User before, User after) {
    return !after.needsNoPassword()
        && (!after.isOn()
            || before.acceptsAnyPassword()
            || !after.describe().passwords().containsAll(before.describe().passwords()));
  }

  /** Sanitizes a name from another node for logging, so that it cannot forge log lines. */
  static String loggable(Config config, String name) {
    return config.loggable(name.replaceAll("\\p{Cntrl}", "?"));
  }
}
