package io.miniredis.server.cluster.gossip;

import io.miniredis.backport.Timeouts;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays a reply until the log of this group has the users and settings that this node knows. Any
 * member may change them; a replica asks its leader for the commit.
 */
public final class MetadataCommit implements CommitBarrier {
  private static final long MAX_WAIT_MILLIS = 10_000;
  private static final long RETRY_MILLIS = 20;

  private final ClusterView view;
  private final GossipState gossip;
  private final GroupMember member;
  private final GroupStateEditor editor;
  private final ClusterRpc rpc;
  private final ClusterThreads threads;
  private final MetadataFile file;
  private final Runnable adopt;

  /**
   * @param adopt applies the users and settings of other nodes, while all shards are locked
   */
  public MetadataCommit(
      ClusterView view,
      GossipState gossip,
      GroupMember member,
      GroupStateEditor editor,
      ClusterRpc rpc,
      ClusterThreads threads,
      MetadataFile file,
      Runnable adopt) {
    this.view = view;
    this.gossip = gossip;
    this.member = member;
    this.editor = editor;
    this.rpc = rpc;
    this.threads = threads;
    this.file = file;
    this.adopt = adopt;
    rpc.handleBlocking(
        ClusterRpc.Request.COMMIT_METADATA,
        (in, out) -> {
          gossip.learn(ClusterMetadata.read(in));
          commitAsLeader();
        });
  }

  @Override
  public void await(Executor batching, Consumer<Boolean> result) {
    CompletableFuture<Boolean> commit =
        CompletableFuture.supplyAsync(
            () -> ClusterThreads.await(this::tryCommit, MAX_WAIT_MILLIS), threads::onWorker);
    var unused =
        Timeouts.completeOnTimeout(commit, false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
            .whenComplete((committed, failure) -> result.accept(failure == null && committed));
  }

  private boolean tryCommit() {
    NodeAddress leader = member.leader();
    if (leader == null) {
      return false;
    }
    try {
      if (leader.equals(view.self())) {
        commitAsLeader();
      } else {
        rpc.call(leader, ClusterRpc.Request.COMMIT_METADATA, gossip.metadata()::write);
      }
    } catch (CommandError e) { // a repetition does no harm
      ClusterThreads.sleep(RETRY_MILLIS);
      return false;
    }
    file.save();
    return true;
  }

  private void commitAsLeader() {
    member.commit(
        () -> {
          editor.update(unchanged -> {});
          adopt.run();
        });
  }
}
