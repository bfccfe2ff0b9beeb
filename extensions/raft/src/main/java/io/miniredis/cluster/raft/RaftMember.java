package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.storage.MemberIdentity;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.config.type.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This process's running member of a Raft group, which wraps a node of the SOFAJRaft library. */
final class RaftMember {
  private static final Logger LOG = LoggerFactory.getLogger(RaftMember.class);
  private static final int RETRY_MILLIS = 20;
  private static final int KEEPALIVE_MILLIS = 3000;
  private static final List<BusService> SERVICES = List.of(BusService.RAFT, BusService.HEARTBEAT);
  private static final int SHUTDOWN_SECONDS = 10;

  private final MemberOptions options;
  private final Executor workers;
  private final NodeImpl node;
  private final Candidacy candidacy;
  private final PauseDetector pauses;
  private final RaftStateMachine machine;
  private final FastFailover fastFailover;
  private final ReadIndexRequest readIndex;

  private volatile boolean started;

  RaftMember(
      MemberOptions options, StateMachine server, Executor workers, Consumer<IOException> failed) {
    MemberIdentity identity = options.file.identity();
    this.options = options;
    this.workers = workers;
    this.node = new NodeImpl(identity.groupId(), Peers.peer(identity.address()));
    this.candidacy = new Candidacy(node, server::mayLead, this::lastStored, workers);
    this.fastFailover = new FastFailover(node, options, candidacy, this::lastStored, workers);
    options.mayCampaign = candidacy::mayCampaign;
    CommitAnnouncer announcer =
        new CommitAnnouncer(
            () -> node.isLeader(false),
            node::getLastLogIndex,
            node::getLastCommittedIndex,
            this::sendHeartbeats,
            this::schedule);
    this.pauses = new PauseDetector(options.getElectionTimeoutMs());
    this.machine =
        new RaftStateMachine(
            server, node, options, candidacy, pauses, workers, failed, announcer::committed);
    this.readIndex =
        ReadIndexRequest.newBuilder()
            .setGroupId(identity.groupId())
            .setServerId(node.getServerId().toString())
            .setReadOnlyOptions(ReadOnlyOption.convertMsgType(ReadOnlyOption.ReadOnlySafe))
            .build();
    options.setFsm(machine);
  }

  /**
   * Loads the Raft log and snapshot from disk, and starts to handle the other members' requests.
   * Returns whether that succeeded.
   */
  boolean start() {
    pauses.start();
    NodeManager.getInstance().addAddress(node.getServerId().getEndpoint());
    GroupExecutor.install(node.getGroupId(), options.bus.executor());
    if (!node.init(options)) {
      return false;
    }
    machine.started();
    shortenElectionTimer();
    if (lastStored().getIndex() == 0) {
      options.bus.endQuarantine();
    }
    RaftRequestHandler requests =
        new RaftRequestHandler(node, options, candidacy, fastFailover, workers);

    options.bus.onDisconnect(fastFailover::disconnected);
    for (BusService service : SERVICES) {
      options.bus.serveInPlace(service, requests::handle);
    }
    options.bus.serve(
        BusService.STATUS,
        request -> CompletableFuture.supplyAsync(() -> status().encode(), workers));
    started = true;
    keepConnected();
    return true;
  }

  /**
   * Regularly pings the other members, so that a follower already has the connections that it would
   * need as the leader. Their TLS handshakes could otherwise use up its first election timeout. It
   * stops when the bus or the workers shut down.
   */
  private void keepConnected() {
    schedule(
        () -> workers.execute(() -> pingOthers().thenRun(this::keepConnected)), KEEPALIVE_MILLIS);
  }

  /**
   * Sends an empty request to each other member, one at a time so that TLS handshakes do not pile
   * up.
   */
  private CompletableFuture<?> pingOthers() {
    CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    Configuration members = node.getCurrentConf();
    // Send no pings while a snapshot is being installed. A ping could time out behind a large chunk
    // of the snapshot, which would close the connection that carries the download.
    if (!members.contains(node.getServerId()) || isInstallingSnapshot()) {
      return last;
    }
    for (PeerId peer : members) {
      for (BusService service : SERVICES) {
        last = last.thenCompose(previous -> ping(peer, service));
      }
    }
    return last;
  }

  private CompletableFuture<?> ping(PeerId peer, BusService service) {
    if (peer.equals(node.getServerId()) || node.isLeader(false)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    long timeout = Math.max(KEEPALIVE_MILLIS, options.getElectionTimeoutMs());
    options.bus.send(Peers.address(peer.getEndpoint()), service, new byte[0], timeout, response);
    return response.handle((empty, error) -> error == null);
  }

  /** Whether this member has started and handles requests. */
  boolean isStarted() {
    return started;
  }

  /**
   * Makes SOFAJRaft check for a silent leader four times per election timeout. By default it checks
   * once, which can double the time to detect a failure. The timeout itself is unchanged. As a side
   * effect, the library lets heartbeats time out after an eighth of it, so {@link BusRpcClient}
   * raises their timeout again.
   */
  private void shortenElectionTimer() {
    int timeout = options.getElectionTimeoutMs();
    node.resetElectionTimeoutMs(timeout / 4);
    options.setElectionTimeoutMs(timeout);
  }

  MemberStatus status() {
    long term = options.file.getTerm();
    // A leader reports the last entry in its memory, because followers may already have
    // acknowledged entries that are not on its own disk yet.
    boolean led = holdsLeadership();
    LogId last = new LogId(node.getLastLogIndex(), term);
    if (!led || options.file.getTerm() != term) {
      last = lastStored();
    }
    return new MemberStatus(
        node.getGroupId(),
        options.file.getTerm(),
        last,
        options.file.identity().voteFloor(),
        Peers.addresses(node.getCurrentConf()),
        "");
  }

  private boolean holdsLeadership() {
    return node.getServerId().equals(node.getLeaderId());
  }

  private boolean leads(long term) {
    return node.isLeader(false) && options.file.getTerm() == term && !options.hasResigned();
  }

  boolean isLeader() {
    State state = node.getNodeState();
    return (state == State.STATE_LEADER || state == State.STATE_TRANSFERRING)
        && !options.hasResigned();
  }

  boolean followsLeader() {
    return fastFailover.hasHeardLeader();
  }

  /** Avoids {@code getLeaderId}, whose lock SOFAJRaft holds while it writes to the disk. */
  @Nullable NodeAddress electedLeader() {
    PeerId leader = isLeader() ? node.getServerId() : fastFailover.leaderOfTerm();
    return leader == null ? null : Peers.address(leader.getEndpoint());
  }

  long term() {
    return options.file.getTerm();
  }

  /**
   * Gives up the leadership by sending nothing for the rest of the term. The followers then elect a
   * successor, and SOFAJRaft steps down for lack of a quorum. A regular transfer would have to wait
   * for the successor to catch up.
   */
  void resign() {
    options.resignedTerm = options.file.getTerm();
  }

  void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {
    machine.betweenEntries(task);
  }

  void campaign() {
    workers.execute(() -> candidacy.campaign(options.file.getTerm()));
  }

  boolean isInstallingSnapshot() {
    return options.installs.get() > 0;
  }

  void propose(long term, byte[] entry, Runnable failed) {
    if (!leads(term)) {
      failed.run();
      return;
    }
    try {
      // The task's callback is called only if the entry fails.
      node.apply(new Task(ByteBuffer.wrap(entry), status -> failed.run(), term));
    } catch (IllegalStateException shuttingDown) {
      // Nothing to do: SOFAJRaft has also passed this failure to the callback, which runs failed.
    }
  }

  /**
   * Confirms that this member still leads in {@code term}, as in Raft's ReadIndex: it sends a round
   * of heartbeats, and repeats that until a majority answers or the term ends.
   */
  void confirm(long term, Consumer<Boolean> result) {
    if (!leads(term)) {
      result.accept(false);
      return;
    }
    var done =
        new RpcResponseClosureAdapter<ReadIndexResponse>() {
          @Override
          public void run(Status status) {
            if (status.isOk() && getResponse().getSuccess()) {
              result.accept(options.file.getTerm() == term);
            } else {
              CompletableFuture.delayedExecutor(RETRY_MILLIS, MILLISECONDS, Runnable::run)
                  .execute(() -> confirm(term, result));
            }
          }
        };
    options
        .bus
        .executor()
        .execute(() -> {
          // Check the leadership again on this thread, because handleReadIndexRequest could
          // block otherwise: a leader that steps down holds SOFAJRaft's lock during an fsync.
          if (leads(term)) {
            node.handleReadIndexRequest(readIndex, done);
          } else {
            result.accept(false);
          }
        });
  }

  private void sendHeartbeats() {
    node.handleReadIndexRequest(
        readIndex,
        new RpcResponseClosureAdapter<>() {
          @Override
          public void run(Status status) {}
        });
  }

  private void schedule(Runnable task, long millis) {
    try {
      var unused = options.bus.executor().schedule(task, millis, MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.trace("the cluster bus is closed", e);
    }
  }

  void transferLeadership(NodeAddress successor, Closure done) {
    PeerId peer = Peers.peer(successor);
    done.run(
        node.listAlivePeers().contains(peer)
            ? node.transferLeadershipTo(peer)
            : unreachable(successor));
  }

  void changeMembers(List<NodeAddress> members, Closure done) {
    Configuration next = Peers.configuration(members);
    List<PeerId> silent = node.listPeers();
    silent.removeAll(node.listAlivePeers());
    silent.retainAll(next.getPeers());
    if (2 * silent.size() >= members.size()) {
      done.run(
          new Status(
              RaftError.EPERM,
              "The change would cost the majority, since the leader does not reach %s. Repair or"
                  + " remove such members first",
              endpoints(silent)));
    } else {
      List<PeerId> added = next.listPeers();
      added.removeAll(node.listPeers());
      node.changePeers(next, status -> done.run(explain(status, added)));
      // Proposes an empty entry, because SOFAJRaft may not notice before the next entry that a new
      // member has caught up.
      propose(options.file.getTerm(), new byte[0], () -> {});
    }
  }

  /**
   * Rewrites the error of a membership change for the operator. SOFAJRaft's messages use its
   * internal node names, and give no advice.
   */
  private static Status explain(Status outcome, List<PeerId> added) {
    if (outcome.isOk()) {
      return outcome;
    }
    return outcome.getRaftError() == RaftError.ECATCHUP
        ? new Status(
            RaftError.ECATCHUP,
            "%s was not added, since it has stopped answering the leader while it copied the data."
                + " Its log has the reason. Correct that, and repeat the command",
            endpoints(added))
        : new Status(
            outcome.getRaftError(),
            "The change of the members was interrupted (%s). Repeat the command",
            outcome.getRaftError());
  }

  private static String endpoints(List<PeerId> peers) {
    return peers.stream()
        .map(peer -> Peers.address(peer.getEndpoint()).endpoint())
        .collect(Collectors.joining(", "));
  }

  private static Status unreachable(NodeAddress member) {
    return new Status(
        RaftError.EHOSTDOWN, "%s is not a member, or is unreachable", member.endpoint());
  }

  long heapBytes() {
    if (options.unstored.bytes() > 0) {
      options.unstored.dropThrough(lastStored().getIndex());
    }
    return options.unapplied.bytes() + options.unstored.bytes();
  }

  boolean isAnyFollowerCatchingUp() {
    return options.receivers.isAnyCatchingUp();
  }

  void addStatistics(Map<String, Long> fields) {
    fields.put(
        "cluster_raft_caught_up", machine.leaderChanges.get() > 0 && hasReachedFloor() ? 1L : 0L);
    fields.put("cluster_raft_leader", node.isLeader(false) ? 1L : 0L);
    fields.put("cluster_raft_term", options.file.getTerm());
    fields.put("cluster_raft_applied_index", machine.appliedIndex);
    fields.put("cluster_raft_leader_changes", machine.leaderChanges.get());
    fields.put("cluster_raft_snapshots_saved", machine.snapshotsSaved.get());
    fields.put("cluster_raft_snapshots_loaded", machine.snapshotsLoaded.get());
    fields.put("cluster_raft_snapshots_failed", machine.snapshotsFailed.get());
    fields.put("cluster_raft_log_bytes", options.log.bytes());
  }

  private boolean hasReachedFloor() {
    return lastStored().compareTo(options.file.identity().voteFloor()) >= 0;
  }

  private LogId lastStored() {
    return Collections.max(List.of(options.log.lastId(), machine.loadedSnapshot));
  }

  /** Shuts the Raft node down, and waits until its files are closed. */
  void stop() {
    pauses.stop();
    machine.stop();
    GroupExecutor.remove(node.getGroupId(), options.bus.executor());
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    if (node.getNodeState() == State.STATE_UNINITIALIZED) {
      options.log.shutdown();
      ended.complete(true); // SOFAJRaft never confirms the shutdown of a node that failed to start
    }
    workers.execute(() ->
        node.shutdown(status -> {
          saveSyncedIndex();
          ended.complete(true);
        }));
    if (!ended.completeOnTimeout(false, SHUTDOWN_SECONDS, SECONDS).join()) {
      LOG.warn("The Raft log has not stopped within {} seconds", SHUTDOWN_SECONDS);
    }
    NodeManager.getInstance().removeAddress(node.getServerId().getEndpoint());
    GroupExecutor.memberStopped(node.getGroupId());
  }

  private void saveSyncedIndex() {
    try {
      options.file.saveSyncedIndex();
    } catch (IOException e) {
      LOG.info("The end of the Raft log could not be recorded: {}", FileErrors.describe(e));
    }
  }
}
