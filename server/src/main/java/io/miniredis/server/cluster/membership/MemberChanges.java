package io.miniredis.server.cluster.membership;

import static java.util.stream.Collectors.joining;

import io.miniredis.protocol.Docs;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.membership.MemberList.Row;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.MemoryLimits;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds or removes one member of any group, by asking that group's leader.
 *
 * <p>A new member first copies the data, which may take longer than the bus waits for a response.
 * So the leader works in the background, and the caller repeats its request until there is a
 * result. A request names the desired outcome, so it can also be repeated to the next leader. That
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
   * A membership change that the leader is making or has last made.
   *
   * @param command the ID of the last command that asked for it; only that command is told of a
   *     failure
   */
  private record Attempt(long command, Change change, CompletableFuture<Progress> result) {}

  private final ClusterView view;
  private final GroupMember member;

  private final MemberList list;
  private final Heartbeats heartbeats;
  private final MemoryLimits memoryLimits;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private @Nullable Attempt last;

  public MemberChanges(
      ClusterView view,
      GroupMember member,
      MemberList list,
      Heartbeats heartbeats,
      MemoryLimits memoryLimits,
      ClusterRpc rpc,
      ControlLoop loop) {
    this.view = view;
    this.member = member;

    this.list = list;
    this.heartbeats = heartbeats;
    this.memoryLimits = memoryLimits;
    this.rpc = rpc;
    this.loop = loop;
    rpc.handleAsync(
        ClusterRpc.Request.CHANGE_MEMBER,
        (in, out) ->
            respond(in.number(), new Change(in.address(), in.flag()))
                .thenAccept(progress -> view.metadata().write(out.text(progress))));
  }

  // ---- on the node that received the command

  /**
   * Asks a group's leader to add or remove a member, and completes when that change is committed.
   */
  CompletableFuture<Void> request(GroupInfo group, NodeAddress node, boolean adds) {
    Command command = new Command(group, new Change(node, adds));
    return Futures.repeat(command::tryOnce)
        .thenCompose(done ->
            Futures.withoutResult(loop.when(() -> isKnown(group, command.change), SPREAD_MILLIS)));
  }

  private final class Command {
    private final long id = loop.newId();
    private final long startMillis = loop.millis();
    private final GroupInfo group;
    private final Change change;
    private long leaderSeenMillis = startMillis;
    private int tries;

    Command(GroupInfo group, Change change) {
      this.group = group;
      this.change = change;
    }

    /**
     * Sends the membership change to the presumed leader once, and completes with whether to ask
     * again.
     */
    CompletableFuture<Boolean> tryOnce() {
      return ask(presumedLeader(group, tries++), id, change).thenCompose(this::proceed);
    }

    private CompletableFuture<Boolean> proceed(Progress progress) {
      long now = loop.millis();
      if (progress == Progress.DONE) {
        return CompletableFuture.completedFuture(false);
      } else if (progress == Progress.RUNNING) {
        leaderSeenMillis = now;
        if (now - startMillis > COMMAND_MILLIS) {
          throw CommandError.of(
              "TRYAGAIN The leader is still "
                  + change
                  + ", and continues. Repeat the command to wait for the result");
        }
      } else if (now - leaderSeenMillis > ELECTION_MILLIS) {
        return list.of(group.members())
            .thenApply(rows -> {
              throw noLeader(rows);
            });
      }
      return loop.delay(RETRY_MILLIS);
    }
  }

  /**
   * Returns the node to send a membership change to, normally the group's last known leader. Every
   * second attempt goes to one of the members in turn, because this node may not have heard of an
   * election.
   */
  private NodeAddress presumedLeader(GroupInfo group, int tries) {
    GroupInfo known = Objects.requireNonNullElse(view.topology().group(group.id()), group);
    List<NodeAddress> answering =
        known.members().stream().filter(each -> heartbeats.link(each).connected()).toList();
    return tries % 2 == 0 || answering.isEmpty()
        ? known.leader()
        : answering.get(tries / 2 % answering.size());
  }

  private CompletableFuture<Progress> ask(NodeAddress leader, long command, Change change) {
    return rpc.send(
            leader,
            ClusterRpc.Request.CHANGE_MEMBER,
            out -> out.number(command).text(change.node).flag(change.adds))
        .handleAsync(
            (in, failure) -> {
              if (failure == null) {
                Progress progress = Progress.valueOf(in.text());
                heartbeats.learn(ClusterMetadata.read(in));
                return progress;
              }
              if (Futures.causeOf(failure) instanceof CommandError refusal) {
                throw refusal;
              }
              return Progress.NOT_LEADER; // the node is unreachable
            },
            loop);
  }

  private boolean isKnown(GroupInfo group, Change change) {
    GroupInfo known = view.metadata().groups().get(group.id());
    return known != null && known.members().contains(change.node) == change.adds;
  }

  private static CommandError noLeader(List<Row> rows) {
    return CommandError.of(
        "CLUSTERDOWN Changing the members needs a leader, and none has answered: "
            + describeUnusable(rows)
            + ". The change may still take effect. Start the members that are down and repeat the"
            + " command; if their disks are lost, see "
            + Docs.URL
            + "docs/guides/members.md");
  }

  // ---- on the leader

  private CompletableFuture<Progress> respond(long command, Change change) {
    CompletableFuture<Progress> result = attempt(command, change);
    return loop.when(result::isDone, RESPONSE_MILLIS)
        .thenCompose(
            isDone -> isDone ? result : CompletableFuture.completedFuture(Progress.RUNNING));
  }

  private CompletableFuture<Progress> attempt(long command, Change change) {
    Attempt before = last;
    if (before != null && !before.result.isDone() && !before.change.equals(change)) {
      throw CommandError.of(
          "TRYAGAIN The leader is still "
              + before.change
              + ". Members change one at a time: repeat the command afterwards");
    }
    CompletableFuture<Progress> result =
        before != null
                && (!before.result.isDone()
                    || (before.command == command && before.result.isCompletedExceptionally()))
            ? before.result
            : run(change);
    last = new Attempt(command, change, result);
    return result;
  }

  private CompletableFuture<Progress> run(Change change) {
    if (member.serving() == null) {
      return CompletableFuture.completedFuture(Progress.NOT_LEADER);
    }
    List<NodeAddress> members = member.members();
    if (members.contains(change.node) == change.adds) {
      // Confirms the leadership first, so that a leader that is cut off does not report a stale
      // member list as success.
      return member
          .sync()
          .thenApply(done -> member.serving() == null ? Progress.NOT_LEADER : Progress.DONE);
    }
    return Futures.recoverWith(
        () -> change.adds ? add(change.node, members) : remove(change.node, members),
        this::unlessDeposed);
  }

  /**
   * Rethrows the error of a membership change, unless this node turns out to have lost the
   * leadership. It waits briefly, because Raft fails pending operations a moment before it reports
   * the lost leadership.
   */
  private CompletableFuture<Progress> unlessDeposed(CommandError error) {
    return loop.when(() -> member.serving() == null, RETRY_MILLIS)
        .thenApply(isDeposed -> {
          if (!isDeposed) {
            throw error;
          }
          return Progress.NOT_LEADER;
        });
  }

  /**
   * Adds a member. It catches up before it gets a vote, so it cannot cost the group its majority.
   */
  private CompletableFuture<Progress> add(NodeAddress node, List<NodeAddress> members) {
    return memoryLimits
        .requireRoomOn(node)
        .thenCompose(
            fits -> member.changeMembers(Stream.concat(members.stream(), Stream.of(node)).toList()))
        .thenApply(done -> Progress.DONE);
  }

  private CompletableFuture<Progress> remove(NodeAddress node, List<NodeAddress> members) {
    return whenRemovable(node, members, loop.millis() + CATCH_UP_MILLIS)
        .thenCompose(rows -> {
          if (node.equals(view.self())) {
            return member
                .handOver(successor(rows).orElseThrow().address())
                .thenApply(done -> Progress.NOT_LEADER);
          }
          // Announce the removal before it takes effect, so that the node knows that it was
          // removed, and does not think that it has yet to be added.
          heartbeats.announce(ClusterMetadata.ofForgotten(Set.of(node.id())));
          return member
              .changeMembers(
                  rows.stream().map(Row::address).filter(it -> !it.equals(node)).toList())
              .thenApply(done -> Progress.DONE);
        });
  }

  /**
   * Completes once a member can be removed without costing the group its majority or its only
   * possible leader. It waits until the deadline, because followers need a moment to catch up after
   * an election.
   */
  private CompletableFuture<List<Row>> whenRemovable(
      NodeAddress node, List<NodeAddress> members, long deadline) {
    return list.of(members)
        .thenCompose(rows -> {
          String refusal = refusalToRemove(node, rows);
          if (refusal == null) {
            return CompletableFuture.completedFuture(rows);
          }
          if (rows.stream().noneMatch(Row::maySoonBeCurrent)
              || member.serving() == null
              || loop.millis() - deadline > 0) {
            throw CommandError.of(refusal);
          }
          return loop.delay(RETRY_MILLIS)
              .thenCompose(later -> whenRemovable(node, members, deadline));
        });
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
