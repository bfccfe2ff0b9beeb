package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A deployment that gives each node its own configuration file and ACL file, and changes them while
 * nodes fail. {@link ConfigWorkload} checks that no restart undoes a command.
 *
 * <p>The files define the user {@code svc} and a shared setting, which follow their version; the
 * user {@code legacy}, which a command may delete; and users that only one node has, and that must
 * never be in force.
 */
final class FilesWorkload {
  private static final String OK = "+OK";
  private static final String SETTING = "busy-reply-threshold";
  private static final int FIRST_VALUE = 6000;

  /** The security guide warns against mixing these. */
  private enum Habit {
    RESTARTS,
    LOADS,
    SAVES
  }

  private final Simulation simulation;
  private final ConfigWorkload config;
  private final Faults faults;
  private final Path directory;
  private final Habit habit;
  private final boolean hasAclFile;
  private final List<SimulatedNode.Server> outdated = new ArrayList<>();
  private int version = 1;
  private boolean isLoading;
  private boolean mayBeRolledBack;

  /** Writes the files. The nodes have not started yet. */
  FilesWorkload(Simulation simulation, ConfigWorkload config, Faults faults, Path directory) {
    this.simulation = simulation;
    this.config = config;
    this.faults = faults;
    this.directory = directory;
    habit = simulation.anyOf(List.of(Habit.values()));
    hasAclFile = habit == Habit.LOADS || simulation.oneIn(2);
    for (SimulatedNode node : simulation.nodes) {
      node.configFile = directory.resolve(node + ".conf");
      write(node.configFile, hasAclFile ? List.of("aclfile " + usersFile(node)) : List.of());
      edit(usersFile(node), "user legacy ", "on >legacy ~* +@all");
      writeVersion(node);
    }
    config.allow("legacy legacy");
  }

  /**
   * Whether members may change: the files of a new one would roll back what others have saved. In a
   * rollout that deletes a user, a change could give the old files the majority again.
   */
  boolean allowsNewMembers() {
    mayBeRolledBack |=
        habit == Habit.RESTARTS && simulation.nodes.stream().anyMatch(this::isOutdated);
    return habit == Habit.RESTARTS
        || (habit == Habit.LOADS && simulation.nodes.stream().noneMatch(this::isOutdated));
  }

  /** Begins one step of the habit. */
  void step() {
    SimulatedNode node = simulation.anyOf(simulation.members());
    if (!simulation.groups.stream().allMatch(SimulatedGroup::isBootstrapped)) {
      return; // the first members must agree, and all their users are in force
    }
    if (simulation.oneIn(5) && (habit != Habit.LOADS || version == 1)) {
      addStray(node);
    } else if (habit == Habit.SAVES) {
      save(node);
    } else if (simulation.now() > 10_000 && version == 1) {
      deploy();
    } else if (habit == Habit.LOADS && isLoading) {
      load(node);
    } else {
      restart(simulation.members().stream().filter(this::isOutdated).findFirst().orElse(node));
    }
  }

  private void restart(SimulatedNode node) {
    faults.inject(Faults.Kind.CRASH, node, simulation.random.nextInt(100));
  }

  private void addStray(SimulatedNode node) {
    edit(usersFile(node), "user stray" + node + " ", "on >stray ~* +@all");
    config.forbid("stray" + node + " stray");
    restart(node);
  }

  private void save(SimulatedNode node) {
    String command = hasAclFile && !simulation.oneIn(3) ? "ACL SAVE" : "CONFIG REWRITE";
    List<SimulatedNode> savers =
        simulation.oneIn(2) ? List.of(node) : simulation.members(node.group);
    savers.forEach(saver -> send(saver, command, reply -> {}));
    if (simulation.oneIn(3)) {
      faults.injectLater(Faults.Kind.CRASH, node, simulation.random.nextInt(50));
    }
  }

  private void deploy() {
    simulation.trace.add("the deployment writes the files of version", ++version);
    outdated.clear();
    mayBeRolledBack = false;
    for (SimulatedNode node : simulation.nodes) {
      if (habit == Habit.LOADS && version == 2) {
        write(usersFile(node), List.of());
        config.disregard("legacy legacy");
        isLoading = true;
      }
      writeVersion(node);
      if (node.isRunning()) {
        outdated.add(node.server());
      }
    }
  }

  private void load(SimulatedNode node) {
    isLoading = false;
    Consumer<String> replaced = config.replaceUsers();
    send(
        node,
        "ACL LOAD",
        reply -> {
          replaced.accept(reply);
          isLoading = !reply.equals(OK);
          if (reply.equals(OK)) {
            config.forbid("svc v1");
            config.forbid("legacy legacy");
          }
        });
  }

  private void send(SimulatedNode node, String command, Consumer<String> onReply) {
    node.send(
        command,
        reply -> {
          if (reply.equals(OK)) {
            simulation.count("files: " + command);
          }
          onReply.accept(reply);
        });
  }

  private boolean isOutdated(SimulatedNode node) {
    return node.isRunning() && outdated.contains(node.server());
  }

  // ---- after the recovery

  /** Writes a new version for the restart of all nodes. */
  void prepareRollout() {
    if (habit == Habit.LOADS && version == 1) {
      version++; // the users of commands must stay now
    }
    deploy();
  }

  /**
   * Once every member has started with a version, that is in force everywhere. In a cluster, a
   * rollback by a change of members can last, if slot 0 then moves to a shard that is done.
   */
  void verify() {
    if (mayBeRolledBack && simulation.shape.hasSlots()) {
      simulation.count("files: rollouts that are not checked");
      return;
    }
    if (simulation.members().stream().noneMatch(this::isOutdated)) {
      simulation.count("files: rollouts");
      simulation.members().forEach(node -> simulation.awaitNo(() -> lag(node)));
      for (int older = 1; older < version; older++) {
        config.forbid("svc v" + older);
      }
    }
  }

  private @Nullable String lag(SimulatedNode node) {
    String setting = node.call("CONFIG GET " + SETTING);
    String signIn = node.call("AUTH svc v" + version);
    return signIn.equals(OK) && setting.endsWith(" " + (FIRST_VALUE + version) + "]")
        ? null
        : node + " lacks version " + version + " of the files: " + setting + ", " + signIn;
  }

  // ---- the files

  private Path usersFile(SimulatedNode node) {
    return directory.resolve(node + (hasAclFile ? ".acl" : ".conf"));
  }

  private void writeVersion(SimulatedNode node) {
    edit(usersFile(node), "user svc ", "on >v" + version + " ~* +@all");
    edit(requireNonNull(node.configFile), SETTING + " ", Integer.toString(FIRST_VALUE + version));
  }

  /** Replaces or adds one line, and keeps what the node has saved. */
  private static void edit(Path file, String start, String rest) {
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      Stream<String> others = lines.stream().filter(line -> !line.startsWith(start));
      write(file, Stream.concat(others, Stream.of(start + rest)).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void write(Path file, List<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
