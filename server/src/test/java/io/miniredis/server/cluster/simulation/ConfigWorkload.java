package io.miniredis.server.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An administrator who adds and revokes passwords and changes a shared setting on any node, and an
 * intruder who tries the revoked passwords. All passwords belong to one user, so that an edit of a
 * stale copy loses another one.
 */
final class ConfigWorkload {
  private static final String OK = "+OK";
  private static final String SETTING = "tracking-table-max-keys";

  /** A CONFIG SET, with the time of its OK. One without it may still take effect at any time. */
  private static final class Change {
    final int value;
    final long sentMillis;
    long confirmedMillis = Long.MAX_VALUE;

    Change(int value, long sentMillis) {
      this.value = value;
      this.sentMillis = sentMillis;
    }
  }

  private record Attempt(SimulatedNode.Server server, String password) {}

  private final Simulation simulation;
  private final List<String> valid = new ArrayList<>();
  private final List<String> revoked = new ArrayList<>();
  private final Map<SimulatedGroup, List<Change>> changes = new HashMap<>();

  private final Set<Attempt> accepted = new HashSet<>();
  private final Set<Attempt> refused = new HashSet<>(); // after they were accepted
  private int last;

  ConfigWorkload(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Begins one random change. */
  void step() {
    step(simulation.anyOf(simulation.members()));
  }

  void step(SimulatedNode node) {
    if (simulation.oneIn(4)) {
      changeSetting(node);
    } else if (valid.isEmpty() || simulation.random.nextBoolean()) {
      addPassword(node);
    } else {
      revoke(node, valid.remove(simulation.random.nextInt(valid.size())));
    }
  }

  private void addPassword(SimulatedNode node) {
    String password = "p" + ++last;
    node.send(
        "ACL SETUSER app on ~* +@all >" + password,
        reply -> {
          if (reply.equals(OK)) {
            simulation.count("changes of users");
            valid.add(password);
          }
        });
  }

  private void revoke(SimulatedNode node, String password) {
    simulation.members().forEach(each -> intrude(each, password));
    node.send(
        "ACL SETUSER app <" + password,
        reply -> {
          simulation.require(
              !reply.contains("does not exist"), () -> "the password " + password + " was lost");
          if (reply.equals(OK)) {
            simulation.count("changes of users");
            revoked.add(password);
            simulation.members().forEach(each -> intrude(each, password));
          }
        });
  }

  private void changeSetting(SimulatedNode node) {
    Change change = new Change(++last, simulation.now());
    changes.computeIfAbsent(node.group, group -> new ArrayList<>()).add(change);
    node.send(
        "CONFIG SET " + SETTING + " " + change.value,
        reply -> change.confirmedMillis = reply.equals(OK) ? simulation.now() : Long.MAX_VALUE);
  }

  /** Tries a recently revoked password on a node. */
  void intrude(SimulatedNode node) {
    if (!revoked.isEmpty()) {
      intrude(
          node, simulation.anyOf(revoked.subList(Math.max(0, revoked.size() - 2), revoked.size())));
    }
  }

  /**
   * A node that is cut off may not know of a revocation. In a replication group it then serves no
   * data; another shard of a cluster does. But no server ever goes back to a password.
   */
  private void intrude(SimulatedNode node, String password) {
    if (!node.isRunning()) {
      return;
    }
    Attempt attempt = new Attempt(node.server(), password);
    boolean wasRefused = refused.contains(attempt);
    boolean mustKnow = revoked.contains(password);
    SimulatedClient client = node.connect();
    String violation = node + " has accepted the revoked password " + password;
    client.send(
        List.of("AUTH app " + password),
        replies -> {
          if (replies.contains(OK)) {
            accepted.add(attempt);
            simulation.require(!wasRefused, () -> violation);
          } else if (replies.getFirst().startsWith("-WRONGPASS") && accepted.contains(attempt)) {
            refused.add(attempt);
          }
          if (replies.contains(OK) && mustKnow && !simulation.shape.hasSlots()) {
            lurk(node, client, violation);
          } else {
            client.disconnect();
          }
        });
  }

  /** Tries to read, mostly not before the node has caught up: an error would end the connection. */
  private void lurk(SimulatedNode node, SimulatedClient client, String violation) {
    if (node.isRunning() && !node.server().cluster().isCaughtUp() && !simulation.oneIn(50)) {
      simulation.after(100, () -> lurk(node, client, violation));
    } else {
      client.send(
          List.of("DBSIZE"),
          replies ->
              simulation.require(
                  !replies.getFirst().startsWith(":"), () -> violation + ", and served data"));
    }
  }

  /** Without a fault, a password can be replaced on any node. */
  void replacePassword() {
    change(simulation.anyOf(simulation.members()), "on ~* +@all >old");
    change(simulation.anyOf(simulation.members()), ">new <old");
    valid.add("new");
    revoked.add("old");
  }

  /** A shard that misses a revocation accepts the password, but later ends those connections. */
  void revokeWithout(SimulatedGroup shard, SimulatedNode home) {
    change(home, "on ~* +@all >missed");
    Runnable heal = simulation.isolate(shard);
    simulation.runFor(50);
    change(home, "<missed");
    revoked.add("missed");
    List<SimulatedClient> intruders =
        simulation.members(shard).stream().map(SimulatedNode::connect).toList();
    for (SimulatedClient intruder : intruders) {
      if (!intruder.call("AUTH app missed").equals(OK)) {
        intruder.disconnect();
      }
    }
    heal.run();
    simulation.runUntil(
        "whoever has used a revoked password is disconnected",
        () -> intruders.stream().noneMatch(SimulatedClient::isOpen));
  }

  private void change(SimulatedNode node, String rules) {
    String reply = node.call("ACL SETUSER app " + rules);
    simulation.require(reply.equals(OK), () -> "ACL SETUSER still fails with " + reply);
  }

  /** Checks that every member has all changes that were confirmed. */
  void verify() {
    for (SimulatedNode node : simulation.members()) {
      SimulatedClient client = node.connect();
      valid.forEach(
          password ->
              client.send(
                  List.of("AUTH app " + password),
                  replies ->
                      simulation.require(
                          replies.contains(OK),
                          () -> node + " has lost the password " + password)));
      revoked.forEach(
          password ->
              client.send(
                  List.of("AUTH app " + password),
                  replies ->
                      simulation.require(
                          !replies.contains(OK),
                          () -> node + " accepts the revoked password " + password)));
      client.call("PING");
      verifySetting(node, changes.getOrDefault(node.group, List.of()));
    }
  }

  private void verifySetting(SimulatedNode node, List<Change> all) {
    String reply = node.call("CONFIG GET " + SETTING);
    long replacedMillis =
        all.stream()
            .filter(change -> change.confirmedMillis != Long.MAX_VALUE)
            .mapToLong(change -> change.sentMillis)
            .max()
            .orElse(-1);
    simulation.require(
        replacedMillis < 0
            || all.stream()
                .filter(change -> change.confirmedMillis >= replacedMillis)
                .anyMatch(change -> reply.endsWith(" " + change.value + "]")),
        () -> node + " has lost the CONFIG SET of " + replacedMillis + " ms: " + reply);
  }
}
