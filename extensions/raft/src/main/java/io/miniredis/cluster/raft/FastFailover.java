package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election before the election timeout when the leader's process has exited: its
 * connection closes, and a new one fails.
 *
 * <p>That is only a suspicion, because the fault may be on this follower's side. So it asks for
 * pre-votes, which a member grants only if it has lost the leader too. (SOFAJRaft's own pre-vote
 * waits for the election timeout on both sides.) Followers try one after another, so that they do
 * not split the vote.
 */
final class FastFailover {
  private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);
  private static final int TURN_MILLIS = 150;
  private static final int PROBE_MILLIS = 300;
  private static final int RETRY_MILLIS = 20;

  /**
   * Messages from a leader within this time after its connection was lost may have been in flight,
   * and do not show that it is alive.
   */
  private static final int LATE_MILLIS = 100;

  private record Suspicion(PeerId leader, long term, long sinceNanos) {}

  private record Leader(PeerId id, long term) {}

  private final NodeImpl node;
  private final MemberOptions options;
  private final Candidacy candidacy;
  private final Supplier<LogId> lastStored;
  private final Executor workers;
  private final AtomicReference<@Nullable Suspicion> suspicion = new AtomicReference<>();
  private volatile @Nullable Leader lastHeard;
  private volatile long leaderExpiryNanos = System.nanoTime();
  private volatile long grantedNanos = System.nanoTime() - MILLISECONDS.toNanos(TURN_MILLIS);

  FastFailover(
      NodeImpl node,
      MemberOptions options,
      Candidacy candidacy,
      Supplier<LogId> lastStored,
      Executor workers) {
    this.node = node;
    this.options = options;
    this.candidacy = candidacy;
    this.lastStored = lastStored;
    this.workers = workers;
  }

  void disconnected(NodeAddress other) {
    long term = options.file.getTerm();
    PeerId leader = Peers.peer(other);
    // While a term is being saved there is no leader, and getLeaderId would block the bus thread.
    if (!options.file.isSavingTerm() && leader.equals(node.getLeaderId())) {
      MemberStatus.request(options.bus, other)
          .orTimeout(PROBE_MILLIS, MILLISECONDS)
          .whenCompleteAsync(
              (status, error) -> {
                if (error != null && !TcpBus.isLocalFailure(error)) {
                  suspect(new Suspicion(leader, term, System.nanoTime()));
                }
              },
              workers);
    }
  }

  private void suspect(Suspicion next) {
    Suspicion last = suspicion.get();
    if ((last == null || last.term < next.term) && suspicion.compareAndSet(last, next)) {
      LOG.info(
          "Lost the connection to the leader {}",
          Peers.address(next.leader.getEndpoint()).endpoint());
      long turn = followers(next).indexOf(node.getServerId());
      if (turn >= 0) {
        askLater(next, turn * TURN_MILLIS);
      }
    }
  }

  private List<PeerId> followers(Suspicion of) {
    List<PeerId> followers = node.getCurrentConf().listPeers();
    followers.remove(of.leader);
    return followers;
  }

  /** Whether a leader has sent a message within the election timeout. It takes no lock. */
  boolean hasHeardLeader() {
    return System.nanoTime() - leaderExpiryNanos < 0;
  }

  /**
   * Returns the leader of the current term if it has sent a message within the election timeout,
   * else null. It takes no lock.
   */
  @Nullable PeerId leaderOfTerm() {
    Leader last = lastHeard;
    return last != null && last.term >= options.file.getTerm() && hasHeardLeader() ? last.id : null;
  }

  /**
   * Records a message from the leader of {@code term}, which clears any suspicion that it has
   * failed.
   */
  void heardLeader(String leader, long term) {
    if (term >= options.file.getTerm()) {
      Leader last = lastHeard;
      if (last == null || last.term != term) {
        lastHeard = new Leader(PeerId.parsePeer(leader), term);
      }
      leaderExpiryNanos = System.nanoTime() + MILLISECONDS.toNanos(options.getElectionTimeoutMs());
    }
    Suspicion current = suspicion.get();
    if (current != null && millisSince(current.sinceNanos) > LATE_MILLIS) {
      suspicion.compareAndSet(current, null);
    }
  }

  /**
   * Whether to grant a pre-vote before the election timeout has passed: this member has also lost
   * its connection to the leader, and the candidate's log is at least as new as its own.
   */
  boolean grants(RequestVoteRequest preVote) {
    Suspicion current = suspicion.get();
    LogId theirs = new LogId(preVote.getLastLogIndex(), preVote.getLastLogTerm());
    boolean grants =
        current != null
            && holds(current)
            && preVote.getTerm() == current.term + 1
            && followers(current).contains(PeerId.parsePeer(preVote.getServerId()))
            && theirs.compareTo(lastStored.get()) >= 0;
    if (grants) {
      grantedNanos = System.nanoTime();
    }
    return grants;
  }

  /**
   * Whether this suspicion that the leader has exited still stands. It ends with a message from a
   * leader, with a new term, or after the election timeout, when SOFAJRaft's own election takes
   * over.
   */
  private boolean holds(Suspicion one) {
    return one.equals(suspicion.get())
        && one.term == options.file.getTerm()
        && millisSince(one.sinceNanos) < options.getElectionTimeoutMs();
  }

  private void askLater(Suspicion current, long millis) {
    CompletableFuture.delayedExecutor(millis, MILLISECONDS, workers).execute(() -> ask(current));
  }

  /**
   * Asks for pre-votes, and campaigns if a majority grants them. It retries, because the others may
   * notice the leader's failure a little later.
   */
  private void ask(Suspicion current) {
    if (!holds(current) || !candidacy.mayLead()) {
      return;
    }
    askLater(current, RETRY_MILLIS + millisSince(current.sinceNanos) / 4);
    if (millisSince(grantedNanos) < TURN_MILLIS) {
      return;
    }
    List<PeerId> voters = followers(current);
    AtomicInteger missing = new AtomicInteger((voters.size() + 1) / 2);
    voters.remove(node.getServerId());
    for (PeerId voter : voters) {
      preVote(voter, current.term + 1)
          .thenAcceptAsync(
              isGranted -> {
                if (isGranted && missing.decrementAndGet() == 0 && holds(current)) {
                  candidacy.campaign(current.term);
                }
              },
              workers);
    }
  }

  private CompletableFuture<Boolean> preVote(PeerId voter, long term) {
    LogId last = lastStored.get();
    RequestVoteRequest request =
        RequestVoteRequest.newBuilder()
            .setPreVote(true)
            .setGroupId(node.getGroupId())
            .setServerId(node.getServerId().toString())
            .setPeerId(voter.toString())
            .setTerm(term)
            .setLastLogIndex(last.getIndex())
            .setLastLogTerm(last.getTerm())
            .build();
    if (!options.maySupport(request)) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    options.bus.send(
        Peers.address(voter.getEndpoint()),
        BusService.RAFT,
        RaftCodec.encode(request),
        options.getElectionTimeoutMs(),
        response);
    return response.thenApply(
        bytes -> RaftCodec.decode(bytes) instanceof RequestVoteResponse vote && vote.getGranted());
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
