package io.miniredis.server.cluster.gossip;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;

import io.miniredis.server.cluster.gossip.MemberList.Row;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds or removes one member of any group, by asking its leader.
 *
 * <p>A new member first copies the data, which may take longer than the bus waits for a response.
 * So the leader works in the background, and the caller repeats its request until there is a
 * result. A request names the wanted outcome, so it may also be repeated to the next leader. That
 * is how a leader is removed: it hands over, and its successor gets the request.
 */
public final class MemberChanges {
  private static final long RESPONSE_MILLIS = 2000;
  private static final long RETRY_MILLIS = 50;
  private static final long CATCH_UP_MILLIS = 5000;
  private static final long ELECTION_MILLIS = 10_000;
  private static final long COMMAND_MILLIS = 60_000;
  private static final long SPREAD_MILLIS = 2000;

  private enum Progress {
    DONE,
    RUNNING,
    NOT_LEADER
  }

  private record Change(NodeAddress node, boolean adds) {
    @Override
    public String toString() {
      return (adds ? "adding " : "removing ") + node.endpoint();
    }
  }

  /**
   * @param command identifies the last command that has asked, which alone gets a failure
   */
  private record Attempt(String command, Change change, CompletableFuture<Progress> result) {}

  private final ClusterView view;
  private final GroupMember member;
  private final Failover failover;
  private final MemberList list;
  private final Heartbeats heartbeats;
  private final MemoryLimits memoryLimits;
  private final ClusterRpc rpc;
  private final ClusterThreads threads;
  private final AtomicReference<@Nullable Attempt> last = new AtomicReference<>();

  public MemberChanges(
      ClusterView view,
      GroupMember member,
      Failover failover,
      MemberList list,
      Heartbeats heartbeats,
      MemoryLimits memoryLimits,
      ClusterRpc rpc,
      ClusterThreads threads) {
    this.view = view;
    this.member = member;
    this.failover = failover;
    this.list = list;
    this.heartbeats = heartbeats;
    this.memoryLimits = memoryLimits;
    this.rpc = rpc;
    this.threads = threads;
    rpc.handleBlocking(
        ClusterRpc.Request.CHANGE_MEMBER,
        (in, out) -> {
          out.text(respond(in.text(), new Change(in.address(), in.flag())));
          view.metadata().write(out);
        });
  }

  // ---- on the node that has the command

  /** Returns when the change is committed. Reports failures as {@link CommandError}. */
  void request(GroupInfo group, NodeAddress node, boolean adds) {
    Change change = new Change(node, adds);
    String command = UUID.randomUUID().toString();
    long start = System.nanoTime();
    long leaderSeen = start;
    for (int tries = 0; ; tries++) {
      Progress progress = ask(presumedLeader(group, tries), command, change);
      long now = System.nanoTime();
      if (progress == Progress.DONE) {
        ClusterThreads.await(() -> isKnown(group, change), SPREAD_MILLIS);
        return;
      } else if (progress == Progress.RUNNING) {
        leaderSeen = now;
        if (now - start > MILLISECONDS.toNanos(COMMAND_MILLIS)) {
          throw CommandError.of(
              "TRYAGAIN The leader is still "
                  + change
                  + ", and continues. Repeat the command to wait for the result");
        }
      } else if (now - leaderSeen > MILLISECONDS.toNanos(ELECTION_MILLIS)) {
        throw noLeader(group);
      }
      ClusterThreads.sleep(RETRY_MILLIS);
    }
  }

  /** Every other try goes to the members in turn, since the news of an election may be missing. */
  private NodeAddress presumedLeader(GroupInfo group, int tries) {
    GroupInfo known = Objects.requireNonNullElse(view.topology().group(group.id()), group);
    List<NodeAddress> answering =
        known.members().stream().filter(each -> heartbeats.link(each).connected()).toList();
    return tries % 2 == 0 || answering.isEmpty()
        ? known.leader()
        : answering.get(tries / 2 % answering.size());
  }

  private Progress ask(NodeAddress leader, String command, Change change) {
    if (leader.equals(view.self())) {
      return respond(command, change);
    }
    WireReader in =
        ClusterThreads.await(
            rpc.send(
                    leader,
                    ClusterRpc.Request.CHANGE_MEMBER,
                    out -> out.text(command).text(change.node).flag(change.adds))
                .<@Nullable WireReader>handle(MemberChanges::unlessUnreachable));
    if (in == null) {
      return Progress.NOT_LEADER;
    }
    Progress progress = Progress.valueOf(in.text());
    heartbeats.learn(ClusterMetadata.read(in));
    return progress;
  }

  private static @Nullable WireReader unlessUnreachable(
      @Nullable WireReader in, @Nullable Throwable failure) {
    if (failure != null && failure.getCause() instanceof CommandError refusal) {
      throw refusal;
    }
    return in;
  }

  private boolean isKnown(GroupInfo group, Change change) {
    GroupInfo known = view.metadata().groups().get(group.id());
    return known != null && known.members().contains(change.node) == change.adds;
  }

  private CommandError noLeader(GroupInfo group) {
    return CommandError.of(
        "CLUSTERDOWN Changing the members needs a leader, and none has answered: "
            + describeUnusable(list.of(group.members()))
            + ". The change may still take effect. Start the members that are down and repeat the"
            + " command; if their disks are lost, see docs/guides/members.md");
  }

  // ---- on the leader

  private Progress respond(String command, Change change) {
    CompletableFuture<Progress> result = attempt(command, change);
    return ClusterThreads.await(result::isDone, RESPONSE_MILLIS)
        ? ClusterThreads.await(result)
        : Progress.RUNNING;
  }

  private CompletableFuture<Progress> attempt(String command, Change change) {
    while (true) {
      Attempt before = last.get();
      boolean isRunning = before != null && !before.result.isDone();
      if (isRunning && before != null && !before.change.equals(change)) {
        throw CommandError.of(
            "TRYAGAIN The leader is still "
                + before.change
                + ". Members change one at a time: repeat the command afterwards");
      }
      boolean joins =
          before != null
              && (isRunning
                  || (before.command.equals(command) && before.result.isCompletedExceptionally()));
      CompletableFuture<Progress> result =
          joins ? Objects.requireNonNull(before).result : new CompletableFuture<>();
      if (last.compareAndSet(before, new Attempt(command, change, result))) {
        if (!joins) {
          var unused = result.completeAsync(() -> run(change), threads::onWorker);
        }
        return result;
      }
    }
  }

  private Progress run(Change change) {
    if (member.serving() == null) {
      return Progress.NOT_LEADER;
    }
    List<NodeAddress> members = member.members();
    if (members.contains(change.node) == change.adds) {
      member.sync(); // a leader that is cut off must not report an old list as the outcome
      return member.serving() == null ? Progress.NOT_LEADER : Progress.DONE;
    }
    try {
      return change.adds ? add(change.node, members) : remove(change.node, members);
    } catch (CommandError e) {
      // the log reports the end of a leadership a moment after the failures that it causes
      if (ClusterThreads.await(() -> member.serving() == null, RETRY_MILLIS)) {
        return Progress.NOT_LEADER;
      }
      throw e;
    }
  }

  /** The new member catches up before it counts, so it cannot cost the majority. */
  private Progress add(NodeAddress node, List<NodeAddress> members) {
    memoryLimits.requireRoomOn(node);
    member.changeMembers(Stream.concat(members.stream(), Stream.of(node)).toList());
    return Progress.DONE;
  }

  private Progress remove(NodeAddress node, List<NodeAddress> members) {
    List<Row> rows = awaitRemovable(node, members);
    if (node.equals(view.self())) {
      successor(rows).ifPresent(row -> failover.handOver(row.address()));
      return Progress.NOT_LEADER;
    }
    // first, so that the node never takes itself for one that is yet to be added
    heartbeats.announce(ClusterMetadata.ofForgotten(Set.of(node.id())));
    member.changeMembers(rows.stream().map(Row::address).filter(it -> !it.equals(node)).toList());
    return Progress.DONE;
  }

  /** After an election, the followers need a moment to learn of it and to catch up. */
  private List<Row> awaitRemovable(NodeAddress node, List<NodeAddress> members) {
    long start = System.nanoTime();
    while (true) {
      List<Row> rows = list.of(members);
      String refusal = refusalToRemove(node, rows);
      if (refusal == null) {
        return rows;
      }
      if (rows.stream().noneMatch(Row::maySoonBeCurrent)
          || member.serving() == null
          || System.nanoTime() - start > MILLISECONDS.toNanos(CATCH_UP_MILLIS)) {
        throw CommandError.of(refusal);
      }
      ClusterThreads.sleep(RETRY_MILLIS);
    }
  }

  private @Nullable String refusalToRemove(NodeAddress node, List<Row> rows) {
    List<Row> others = rows.stream().filter(row -> !row.address().equals(node)).toList();
    boolean isLeader = node.equals(view.self());
    long usable = others.stream().filter(Row::isUsable).count();
    boolean helps = isLeader || rows.stream().filter(Row::isUsable).count() > usable;
    if (helps && 2 * usable <= others.size()) {
      return "ERR Removing "
          + node.endpoint()
          + " would cost the majority, since "
          + describeUnusable(others)
          + ". Repair or remove such members first";
    }
    if (isLeader && successor(rows).isEmpty()) {
      return "ERR "
          + node.endpoint()
          + " is the leader, and no other member is current and may be promoted."
          + " Send CLUSTER FAILOVER to its successor first";
    }
    return null;
  }

  private Optional<Row> successor(List<Row> rows) {
    return rows.stream()
        .filter(row -> !row.address().equals(view.self()))
        .filter(row -> row.isCurrent() && heartbeats.isPromotable(row.address()))
        .min(Comparator.comparingLong(row -> Objects.requireNonNullElse(row.lag(), 0L)));
  }

  private static String describeUnusable(List<Row> rows) {
    return rows.stream().filter(row -> !row.isUsable()).map(Row::describe).collect(joining(", "));
  }
}
