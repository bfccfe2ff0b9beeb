package io.miniredis.cluster.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.miniredis.cluster.bus.ThrottledLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes incoming Raft requests to the local SOFAJRaft node. AppendEntries requests are handled in
 * order, normally on the bus's I/O thread; requests that may block run on a worker thread.
 */
final class RaftRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RaftRequestHandler.class);
  private static final int MAX_DEFERRED = 16;

  private final NodeImpl node;
  private final MemberOptions options;
  private final Candidacy candidacy;
  private final FastFailover fastFailover;
  private final Executor workers;
  private final ThrottledLog warnings = new ThrottledLog();
  private final QueuedCommits commits = new QueuedCommits();
  private final AtomicInteger deferred = new AtomicInteger();
  // Completes when the last AppendEntries request that was passed to a worker thread has been
  // handled; the next one is chained to it to keep their order. Only the bus thread uses it.
  private CompletableFuture<?> lastDeferred = CompletableFuture.completedFuture(null);

  private final class Response extends RpcRequestClosure {
    final CompletableFuture<byte[]> bytes = new CompletableFuture<>();
    volatile long committedIndex; // what a successful AppendEntries request commits here

    Response() {
      super(null);
    }

    @Override
    public void sendResponse(Message message) {
      if (message instanceof AppendEntriesResponse appended && appended.getSuccess()) {
        commits.add(committedIndex);
      }
      bytes.complete(RaftCodec.encode(message));
    }
  }

  RaftRequestHandler(
      NodeImpl node,
      MemberOptions options,
      Candidacy candidacy,
      FastFailover fastFailover,
      Executor workers) {
    this.node = node;
    this.options = options;
    this.candidacy = candidacy;
    this.fastFailover = fastFailover;
    this.workers = workers;
  }

  /**
   * Handles a request whose bytes are valid only during the call. A request that is handled later
   * is copied first.
   */
  CompletableFuture<byte[]> handle(ByteBuffer bytes) {
    if (!bytes.hasRemaining()) { // a ping; see RaftMember.keepConnected
      return CompletableFuture.completedFuture(new byte[0]);
    }
    Message request = RaftCodec.view(bytes);
    Response response = new Response();
    if (!(request instanceof AppendEntriesRequest entries)) {
      Message copy = copyOf(bytes);
      workers.execute(() -> respond(copy, response));
    } else if (options.mayWaitForDisk(entries.getTerm()) || deferred.get() > 0) {
      defer(copyOf(bytes), response);
    } else {
      respond(request, response); // SOFAJRaft copies the entries before it returns
    }
    return response.bytes;
  }

  private static Message copyOf(ByteBuffer bytes) {
    return RaftCodec.view(ByteBuffer.allocate(bytes.remaining()).put(bytes).flip());
  }

  private void defer(Message request, Response response) {
    if (deferred.get() >= MAX_DEFERRED) {
      response.bytes.completeExceptionally(new IOException("this node waits for its disk"));
      return;
    }
    deferred.incrementAndGet();
    lastDeferred =
        lastDeferred.whenCompleteAsync(
            (result, error) -> {
              try {
                respond(request, response);
              } finally {
                deferred.decrementAndGet();
              }
            },
            workers);
  }

  private void respond(Message request, Response response) {
    try {
      Message immediate = dispatch(request, response);
      if (immediate != null) {
        response.sendResponse(immediate);
      }
    } catch (IOException | RuntimeException e) {
      response.bytes.completeExceptionally(e);
    }
  }

  private @Nullable Message dispatch(Message message, Response response) throws IOException {
    if (message instanceof AppendEntriesRequest request) {
      checkAddressee(request.getGroupId(), request.getPeerId(), request.getServerId());
      fastFailover.heardLeader(request.getServerId(), request.getTerm());
      return append(request, response);
    } else if (message instanceof TimeoutNowRequest request) {
      checkAddressee(request.getGroupId(), request.getPeerId(), request.getServerId());
      if (!candidacy.mayLead()) {
        throw new IOException("this node may not be promoted");
      }
      return node.handleTimeoutNowRequest(request, response);
    } else if (message instanceof RequestVoteRequest request) {
      return vote(request);
    } else if (message instanceof InstallSnapshotRequest request) {
      return install(request, response);
    } else if (message instanceof GetFileRequest request) {
      return options.snapshots.read(request);
    }
    throw new IOException("the message is not a request");
  }

  private @Nullable Message append(AppendEntriesRequest request, Response response)
      throws IOException {
    int count = request.getEntriesCount();
    int size = request.getData().size();
    if (count > 0 && !options.probe.hasRoomFor(size)) {
      throw new IOException("the disk is full");
    }
    long lastIndex = request.getPrevLogIndex() + count;
    long appliedIndex = node.getLastAppliedLogIndex();
    if (!options.unapplied.admit(lastIndex, count, size, appliedIndex, committedIndex())) {
      throw new IOException("the state machine must apply earlier entries first");
    }
    AppendEntriesRequest passed =
        commits.isFull(appliedIndex) ? request.toBuilder().setCommittedIndex(0).build() : request;
    response.committedIndex = Math.min(passed.getCommittedIndex(), lastIndex);
    return node.handleAppendEntriesRequest(passed, response);
  }

  /** The library's index adds what this member has committed as a leader. */
  private long committedIndex() {
    return Math.max(commits.lastIndex(), node.getLastCommittedIndex());
  }

  private Message vote(RequestVoteRequest request) throws IOException {
    checkAddressee(request.getGroupId(), request.getPeerId(), request.getServerId());
    if (!options.maySupport(request)) {
      throw new IOException("the candidate lacks entries that this node may have acknowledged");
    }
    candidacy.heard(request);
    boolean leads = node.isLeader(false) && !options.hasResigned();
    if (!request.getPreVote()) {
      if (leads && request.getTerm() > options.file.getTerm()) {
        LOG.warn(
            "Stepping down, since {} has begun an election",
            Peers.address(request.getServerId()).endpoint());
      }
      return node.handleRequestVoteRequest(request);
    }
    // A leader never grants a pre-vote. SOFAJRaft would grant one if its slowest follower had been
    // silent for a while.
    if (leads || fastFailover.grants(request)) {
      return RequestVoteResponse.newBuilder()
          .setTerm(options.file.getTerm())
          .setGranted(!leads)
          .build();
    }
    return node.handlePreVoteRequest(request);
  }

  private @Nullable Message install(InstallSnapshotRequest request, Response response)
      throws IOException {
    checkAddressee(request.getGroupId(), request.getPeerId(), request.getServerId());
    if (node.getLastAppliedLogIndex() < committedIndex()) {
      throw new IOException("the state machine may still need its old snapshot");
    }
    options.installs.incrementAndGet();
    response.bytes.whenComplete((bytes, error) -> options.installs.decrementAndGet());
    return node.handleInstallSnapshot(request, response);
  }

  private void checkAddressee(String groupId, String receiver, String sender) throws IOException {
    if (!groupId.equals(node.getGroupId())) {
      throw refuse(
          sender,
          "one of the two nodes has another cluster's data ("
              + groupId
              + " there, "
              + node.getGroupId()
              + " here). A member from before a restore must start without its directory raft");
    }
    if (!receiver.equals(node.getServerId().toString())) {
      throw refuse(sender, "they are meant for " + Peers.address(receiver));
    }
  }

  private IOException refuse(String sender, String reason) {
    warnings.warn("Refused Raft messages from " + Peers.address(sender) + ": " + reason);
    return new IOException(reason);
  }
}
