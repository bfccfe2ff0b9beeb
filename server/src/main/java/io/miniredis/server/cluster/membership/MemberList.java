package io.miniredis.server.cluster.membership;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.health.ProgressWatchdog;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.engine.clock.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects the state of the members of all groups, for CLUSTER MEMBERS and for the checks before a
 * membership change.
 *
 * <p>It asks all nodes anew, because the last heartbeats would show a node that has just died as
 * healthy, and a second of writes as lag. Heartbeats only supply what is known of a node that does
 * not answer.
 */
public final class MemberList {
  /** How long to wait for the nodes to report their status. */
  private static final long TIMEOUT_MILLIS = 1000;

  private static final String OK = "ok";
  private static final String DISPUTED = "disputed";
  private static final String CATCHING_UP = "catching-up";
  private static final String NO_LEADER = "no-leader";
  private static final String NO_PROGRESS = "no-progress";
  private static final String DOWN = "down";
  private static final String UNKNOWN = "unknown";
  private static final String NOT_ADDED = "not-added";

  /** The role of a node that has a leader. */
  public enum Role {
    LEADER,
    FOLLOWER
  }

  /**
   * A member as this node sees it. Null means unknown.
   *
   * @param groupId empty before the bootstrap
   * @param state one word, or the comma-separated names of its alarms
   * @param lag the bytes of committed changes by which it is behind its leader
   * @param silentMillis the time since it last answered this node
   */
  public record Row(
      NodeAddress address,
      String groupId,
      @Nullable Role role,
      String state,
      @Nullable Long lag,
      @Nullable String release,
      @Nullable Long silentMillis) {
    /** Whether the member can be relied on for a majority. */
    boolean isUsable() {
      return isCurrent() || state.equals(CATCHING_UP);
    }

    /**
     * Whether the member is healthy and caught up, so that it could take over as the leader now.
     */
    boolean isCurrent() {
      return state.equals(OK) || state.equals(DISPUTED);
    }

    /**
     * Whether the member has no leader yet or is catching up, as every follower briefly does after
     * an election.
     */
    boolean maySoonBeCurrent() {
      return state.equals(NO_LEADER) || state.equals(CATCHING_UP);
    }

    /** Describes the member for an error message, as in {@code host:port is down}. */
    String describe() {
      return address.endpoint() + (state.equals(DOWN) ? " is " : " has the state ") + state;
    }
  }

  private record Status(
      @Nullable Role role,
      String state,
      @Nullable Long offset,
      @Nullable String release,
      @Nullable Long silentMillis) {}

  /**
   * The two pending requests to one node: one for its status, and a probe of whether it is running
   * at all. A node can be running and yet unable to report its status.
   */
  private record Question(CompletableFuture<Status> status, CompletableFuture<Boolean> runs) {
    boolean isAnswered() {
      return status.isDone() && !status.isCompletedExceptionally();
    }

    boolean isSettled() {
      return isAnswered() || (status.isDone() && runs.isDone());
    }
  }

  private final ClusterView view;
  private final Exclusion exclusion;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final ClusterBus bus;
  private final BooleanSupplier isCaughtUp;
  private final ProgressWatchdog progress;
  private final Clock clock;

  public MemberList(
      ClusterView view,
      Exclusion exclusion,
      GroupMember member,
      Heartbeats heartbeats,
      ClusterRpc rpc,
      ControlLoop loop,
      ClusterBus bus,
      BooleanSupplier isCaughtUp,
      ProgressWatchdog progress,
      Clock clock) {
    this.view = view;
    this.exclusion = exclusion;
    this.member = member;
    this.heartbeats = heartbeats;
    this.rpc = rpc;
    this.loop = loop;
    this.bus = bus;
    this.isCaughtUp = isCaughtUp;
    this.progress = progress;
    this.clock = clock;
    rpc.handle(ClusterRpc.Request.MEMBER_STATUS, (in, out) -> writeOwnStatus(out));
  }

  /** Returns the members of all groups, plus this node if it is not a member. */
  public CompletableFuture<List<Row>> all() {
    List<GroupInfo> groups = exclusion.knownGroups();
    List<NodeAddress> nodes = new ArrayList<>();
    groups.forEach(group -> nodes.addAll(group.members()));
    boolean isListed = nodes.contains(view.self());
    if (!isListed) {
      nodes.add(view.self());
    }
    return ask(nodes)
        .thenApply(statuses -> {
          List<Row> rows = new ArrayList<>();
          groups.forEach(group -> rows.addAll(rows(group.id(), group.members(), statuses)));
          if (!isListed) {
            rows.addAll(rows("", List.of(view.self()), statuses));
          }
          return rows;
        });
  }

  /**
   * Asks these nodes, which must belong to one group, for their role, state and lag, and returns a
   * row for each.
   */
  CompletableFuture<List<Row>> of(List<NodeAddress> nodes) {
    return ask(nodes).thenApply(statuses -> rows("", nodes, statuses));
  }

  private static List<Row> rows(
      String groupId, List<NodeAddress> nodes, Map<NodeAddress, Status> statuses) {
    Long committed =
        nodes.stream()
            .map(statuses::get)
            .filter(status -> status.role == Role.LEADER && !status.state.equals(CATCHING_UP))
            .map(Status::offset)
            .max(Comparator.naturalOrder())
            .orElse(null);
    List<Row> rows = new ArrayList<>();
    statuses.forEach((node, status) -> {
      if (nodes.contains(node)) {
        Long lag =
            committed == null || status.offset == null
                ? null
                : Long.valueOf(Math.max(0, committed - status.offset));
        rows.add(
            new Row(
                node,
                groupId,
                status.role,
                status.state,
                lag,
                status.release,
                status.silentMillis));
      }
    });
    rows.sort(
        Comparator.comparing((Row row) -> row.address.host())
            .thenComparingInt(row -> row.address.port()));
    return rows;
  }

  private CompletableFuture<Map<NodeAddress, Status>> ask(List<NodeAddress> nodes) {
    Map<NodeAddress, Question> questions = new HashMap<>();
    nodes.forEach(node -> questions.put(node, ask(node)));
    return loop.when(
            () -> questions.values().stream().allMatch(Question::isSettled), TIMEOUT_MILLIS)
        .thenApply(isSettled -> statuses(questions));
  }

  private Map<NodeAddress, Status> statuses(Map<NodeAddress, Question> questions) {
    Map<NodeAddress, Status> statuses = new HashMap<>();
    questions.forEach((node, question) ->
        statuses.put(
            node,
            question.isAnswered()
                ? question.status.join()
                : lastKnown(node, question.runs.getNow(false) ? UNKNOWN : DOWN)));
    return statuses;
  }

  private Question ask(NodeAddress node) {
    if (node.equals(view.self())) {
      WireReader own = new WireReader(new WireWriter().value(this::writeOwnStatus).toBytes());
      return new Question(completedFuture(readStatus(own)), completedFuture(true));
    }
    return new Question(
        rpc.call(node, ClusterRpc.Request.MEMBER_STATUS, out -> {})
            .thenApply(MemberList::readStatus),
        loop.adopt(bus.probe(node)));
  }

  private Status lastKnown(NodeAddress node, String state) {
    MemberReport report = heartbeats.report(node);
    Heartbeats.Link link = heartbeats.link(node);
    Long silent = report == null ? null : Long.valueOf(clock.millis() - link.answeredMillis());
    if (state.equals(UNKNOWN)) {
      silent = 0L;
    }
    return new Status(
        null,
        state,
        report == null ? null : Long.valueOf(link.offset()),
        report == null ? null : report.release(),
        silent == null ? null : Long.valueOf(Math.max(0, silent)));
  }

  private void writeOwnStatus(WireWriter out) {
    MemberReport own = heartbeats.ownReport();
    NodeAddress leader = member.status().electedLeader();
    boolean hasLeader = leader != null && exclusion.reason() == null && !progress.isFrozen();
    String state;
    if (!own.alarms().isEmpty()) {
      state = String.join(",", own.alarms());
    } else if (exclusion.reason() != null) {
      state = NOT_ADDED;
    } else if (progress.whyNotReady() != null) {
      state = NO_PROGRESS;
    } else if (!hasLeader) {
      state = NO_LEADER;
    } else if (!isCaughtUp.getAsBoolean()) {
      state = CATCHING_UP;
    } else {
      state = view.state().isDisputed ? DISPUTED : OK;
    }
    out.flag(hasLeader).flag(view.self().equals(leader));
    out.text(state).number(member.offset()).text(own.release());
  }

  private static Status readStatus(WireReader in) {
    boolean hasLeader = in.flag();
    Role role = in.flag() ? Role.LEADER : Role.FOLLOWER;
    return new Status(hasLeader ? role : null, in.text(), in.number(), in.text(), 0L);
  }
}
