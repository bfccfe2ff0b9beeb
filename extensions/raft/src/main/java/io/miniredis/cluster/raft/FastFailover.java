package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election before the timeout when the leader's process has ended: its connection closes,
 * and a new one fails. Followers take turns, so that they do not split the vote. A false alarm
 * costs an election and no data.
 */
final class FastFailover {
  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
  private static final int TURN_MILLIS = 150;
  private static final int PROBE_MILLIS = 300;

  private final NodeImpl node;
  private final MemberOptions options;
  private final RaftRequestHandler requests;
  private final Executor workers;
  private final AtomicLong suspectedTerm = new AtomicLong();

  FastFailover(
      NodeImpl node, MemberOptions options, RaftRequestHandler requests, Executor workers) {
    this.node = node;
    this.options = options;
    this.requests = requests;
    this.workers = workers;
  }

  void disconnected(NodeAddress other) {
    long term = options.file.getTerm();
    PeerId leader = Peers.peer(other);
    // the bus thread must not wait for the lock, and a member that saves a term has no leader
    if (!options.file.isSavingTerm() && leader.equals(node.getLeaderId())) {
      MemberStatus.request(options.bus, other)
          .orTimeout(PROBE_MILLIS, MILLISECONDS)
          .whenCompleteAsync(
              (status, error) -> {
                if (error != null && suspectedTerm.getAndSet(term) != term) {
                  LOG.info("Lost the connection to the leader {}", other.endpoint());
                  awaitTurn(leader, term);
                }
              },
              workers);
    }
  }

  private void awaitTurn(PeerId leader, long term) {
    List<PeerId> followers = node.getCurrentConf().listPeers();
    followers.remove(leader);
    long turn = followers.indexOf(node.getServerId());
    if (turn >= 0) {
      CompletableFuture.delayedExecutor(turn * TURN_MILLIS, MILLISECONDS, workers)
          .execute(() -> campaign(term));
    }
  }

  private void campaign(long termOfLeader) {
    long term = options.file.getTerm();
    boolean refusedAllCandidates =
        node.getLeaderId() == null && options.file.getVotedFor().isEmpty();
    if (term == termOfLeader || refusedAllCandidates) {
      String self = node.getServerId().toString();
      requests.handle(
          TimeoutNowRequest.newBuilder()
              .setGroupId(node.getGroupId())
              .setServerId(self)
              .setPeerId(self)
              .setTerm(term)
              .build());
    }
  }
}
