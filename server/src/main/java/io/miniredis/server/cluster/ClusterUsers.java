package io.miniredis.server.cluster;

import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.ClusterMetadata.UserChange;
import io.miniredis.server.engine.Engine;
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

  private final ClusterNode node;
  private final Map<String, UserChange> applied = new HashMap<>();

  ClusterUsers(ClusterNode node) {
    this.node = node;
  }

  /** Announces that a command has changed or deleted users, if the server is in a cluster. */
  public static void changed(Engine engine, Collection<User> users) {
    ClusterNode node = ClusterNode.of(engine);
    if (node != null) {
      node.users.announce(users.stream().map(User::name).toList());
    }
  }

  void announce(Collection<String> names) {
    Map<String, UserChange> changes = new HashMap<>();
    for (String name : names) {
      UserChange last = node.heartbeats().metadata().users().get(name);
      long version = Math.max(last == null ? 0 : last.version() + 1, node.engine.clock().micros());
      User user = node.engine.users().find(name);
      changes.put(name, new UserChange(version, user == null ? "" : user.toLine()));
    }
    applied.putAll(changes);
    node.heartbeats().announce(new ClusterMetadata(Map.of(), Set.of(), changes));
  }

  /** Applies the changes of other nodes. */
  void update() {
    node.heartbeats()
        .metadata()
        .users()
        .forEach(
            (name, change) -> {
              if (!change.equals(applied.put(name, change))) {
                apply(name, change.line());
              }
            });
  }

  private void apply(String name, String line) {
    Users users = node.engine.users();
    if (line.isEmpty()) {
      User user = users.find(name);
      if (user != null && users.delete(name)) {
        node.engine.access().endClientsOf(user, null);
      }
      return;
    }
    List<String> rules =
        Stream.concat(Stream.of("reset"), Stream.of(line.split(" ")).skip(2)).toList();
    try {
      node.engine.access().endForbiddenSubscribers(users.change(name, rules));
    } catch (AclRuleException e) {
      LOG.error("The rules of the user {} are invalid on this node: {}", name, e.getMessage());
    }
  }
}
