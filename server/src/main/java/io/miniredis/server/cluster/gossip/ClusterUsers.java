package io.miniredis.server.cluster.gossip;

import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ClusterMetadata.Change;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.clock.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the ACL users equal on all nodes. Changes travel with the heartbeats and are stored in the
 * groups' logs; the last change of a user wins. The caller holds the locks of all shards.
 */
public final class ClusterUsers {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterUsers.class);

  private final ClusterView view;
  private final Heartbeats heartbeats;
  private final Users users;
  private final AccessControl access;
  private final Config config;
  private final Clock clock;
  private final Map<String, Change> applied = new HashMap<>();
  private boolean hasReadStored; // the first update precedes the start of the bus

  public ClusterUsers(
      ClusterView view,
      Heartbeats heartbeats,
      Users users,
      AccessControl access,
      Config config,
      Clock clock) {
    this.view = view;
    this.heartbeats = heartbeats;
    this.users = users;
    this.access = access;
    this.config = config;
    this.clock = clock;
  }

  /** Sends the current rules of these users, or their deletion, to all nodes. */
  public void announce(Collection<String> names) {
    Map<String, Change> changes = new HashMap<>();
    for (String name : names) {
      Change last = view.metadata().users().get(name);
      User user = users.find(name);
      changes.put(name, Change.after(last, clock.micros(), user == null ? "" : user.toLine()));
    }
    applied.putAll(changes);
    heartbeats.announce(new ClusterMetadata(Map.of(), Set.of(), changes, Map.of()));
  }

  /**
   * Applies the changes of other nodes.
   *
   * @param starting whether clients may have authenticated by rules that were out of date. The
   *     clients of a changed user are then disconnected
   */
  public void update(boolean starting) {
    String source = hasReadStored ? "arrived by the cluster bus" : "was stored in dir";
    hasReadStored = true;
    view.metadata()
        .users()
        .forEach(
            (name, change) -> {
              if (!change.equals(applied.put(name, change))) {
                apply(name, change.line(), starting, source);
              }
            });
  }

  private void apply(String name, String line, boolean starting, String source) {
    User user = users.find(name);
    if (line.isEmpty()) {
      if (user != null && users.delete(name)) {
        access.endClientsOf(user, null);
        LOG.info("Deleted the user '{}': the change {}", loggable(config, name), source);
      }
      return;
    }
    boolean differs = user == null || !user.toLine().equals(line);
    if (starting && user != null && differs) {
      access.endClientsOf(user, null);
    }
    List<String> rules =
        Stream.concat(Stream.of("reset"), Stream.of(line.split(" ")).skip(2)).toList();
    try {
      access.endForbiddenSubscribers(users.adopt(name, rules));
      if (differs) {
        LOG.info(
            "{} the user '{}': the change {}",
            user == null ? "Created" : "Changed",
            loggable(config, name),
            source);
      }
    } catch (AclRuleException e) {
      LOG.error(
          "The rules of the user {} are invalid on this node: {}",
          loggable(config, name),
          config.loggable(String.valueOf(e.getMessage())));
    }
  }

  /** A name from another node, which must not forge lines of the log. */
  static String loggable(Config config, String name) {
    return config.loggable(name.replaceAll("\\p{Cntrl}", "?"));
  }
}
