package io.miniredis.server.cluster.simulation;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends the commands that administer a group, whatever state it is in. Only their OK is checked.
 */
final class Operator {
  private static final String OK = "+OK";

  private final Simulation simulation;
  private final DataWorkload data;
  private boolean isChangingMembers;

  Operator(Simulation simulation, DataWorkload data) {
    this.simulation = simulation;
    this.data = data;
  }

  /** Sends one random command to a node of a group. */
  void step(SimulatedGroup group) {
    switch (simulation.random.nextInt(simulation.shape.hasSlots() ? 6 : 3)) {
      case 0 -> send(simulation.anyOf(simulation.followers(group)), "CLUSTER FAILOVER", ok -> {});
      case 1 -> send(simulation.anyOf(simulation.members(group)), "CLUSTER VERIFY", ok -> {});
      case 2 -> changeMembers(group);
      default -> moveSlot(group);
    }
  }

  /** Some moves are of slot 0, whose shard orders the changes of users. */
  private void moveSlot(SimulatedGroup target) {
    int slot = simulation.oneIn(4) ? 0 : simulation.anyOf(data.keys).slot();
    if (target.lastElected() != null) {
      send(simulation.leader(target), "CLUSTER MIGRATION IMPORT " + slot + " " + slot, ok -> {});
    }
  }

  /** Adds the node that is no member, or else removes any member, the leader included. */
  private void changeMembers(SimulatedGroup group) {
    if (isChangingMembers) {
      return;
    }
    isChangingMembers = true;
    List<SimulatedNode> outside =
        simulation.nodes.stream()
            .filter(node -> node.group.equals(group) && !group.members().contains(node.address))
            .toList();
    boolean adds = !outside.isEmpty();
    SimulatedNode subject = simulation.anyOf(adds ? outside : simulation.members(group));
    NodeAddress address = subject.address;
    if (adds) {
      subject.start();
    } else {
      simulation.expectError("Alarm removed");
    }
    String command =
        adds
            ? "CLUSTER MEET " + address.host() + " " + address.port()
            : "CLUSTER FORGET " + address.endpoint();
    int first = group.commitIndex();
    send(
        simulation.anyOf(simulation.members(group)),
        command,
        ok -> {
          isChangingMembers = false;
          simulation.require(
              !ok
                  || IntStream.rangeClosed(first, group.commitIndex())
                      .anyMatch(index -> group.entry(index).members.contains(address) == adds),
              () -> command + " has answered OK, but the members are " + group.members());
        });
  }

  private void send(SimulatedNode node, String command, Consumer<Boolean> onReply) {
    node.send(
        command,
        reply -> {
          boolean ok = reply.equals(OK) || reply.matches("\\p{XDigit}{40}");
          if (ok) {
            simulation.count("operator: " + command.split(" ", -1)[1]);
          }
          onReply.accept(ok);
        });
  }
}
