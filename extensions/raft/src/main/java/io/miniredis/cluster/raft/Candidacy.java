package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an ineligible member from leading: one with {@code cluster-replica-no-failover}, with an
 * alarm, or whose engine does not respond.
 *
 * <p>It asks for no votes, and refuses a handover. That alone could block the group: the member
 * must not vote for a candidate that lacks its entries, and only a leader can send them. So after
 * such a candidate it campaigns, serves no client if it wins, and transfers the leadership, which
 * brings the successor up to date.
 */
final class Candidacy {
  private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);
  private static final int RETRY_MILLIS = 20;

  private record LaggingCandidate(PeerId peer, long seenNanos) {}

  private final NodeImpl node;
  private final BooleanSupplier mayLead;
  private final Supplier<LogId> lastStored;
  private final Executor workers;
  private final AtomicInteger attempts = new AtomicInteger();
  private volatile @Nullable LaggingCandidate lagging;

  Candidacy(NodeImpl node, BooleanSupplier mayLead, Supplier<LogId> lastStored, Executor workers) {
    this.node = node;
    this.mayLead = mayLead;
    this.lastStored = lastStored;
    this.workers = workers;
  }

  boolean mayLead() {
    return mayLead.getAsBoolean();
  }

  /** Whether this member may ask for pre-votes, with which every ordinary election begins. */
  boolean mayCampaign() {
    LaggingCandidate last = lagging;
    long timeoutNanos = MILLISECONDS.toNanos(2L * node.getOptions().getElectionTimeoutMs());
    return mayLead() || (last != null && System.nanoTime() - last.seenNanos < timeoutNanos);
  }

  /** Asks for votes at once, if the term is still this one. It waits for the disk. */
  void campaign(long term) {
    if (mayLead()) {
      String self = node.getServerId().toString();
      node.handleTimeoutNowRequest(
          TimeoutNowRequest.newBuilder()
              .setGroupId(node.getGroupId())
              .setServerId(self)
              .setPeerId(self)
              .setTerm(term)
              .build(),
          new RpcRequestClosure(null) {
            @Override
            public void sendResponse(Message toItself) {}
          });
    }
  }

  /** Notes a request for this member's vote. */
  void heard(RequestVoteRequest request) {
    LogId theirs = new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    if (theirs.compareTo(lastStored.get()) < 0) {
      lagging = new LaggingCandidate(PeerId.parsePeer(request.getServerId()), System.nanoTime());
    }
  }

  /** Passes on a leadership in the background. If the transfer times out, the term begins again. */
  void handOverLeadership() {
    LOG.info(
        "Elected only to bring another member up to date, since this node may not be promoted");
    workers.execute(this::transfer);
  }

  private void transfer() {
    if (!node.isLeader()) {
      return;
    }
    List<PeerId> others = node.getCurrentConf().listPeers();
    others.remove(node.getServerId());
    LaggingCandidate candidate = lagging;
    PeerId successor =
        candidate != null && others.contains(candidate.peer)
            ? candidate.peer
            : others.get(Math.floorMod(attempts.getAndIncrement(), others.size()));
    if (node.transferLeadershipTo(successor).isOk()) {
      lagging = null; // if it fails, the others take turns
    } else {
      CompletableFuture.delayedExecutor(RETRY_MILLIS, MILLISECONDS, workers)
          .execute(this::transfer);
    }
  }
}
