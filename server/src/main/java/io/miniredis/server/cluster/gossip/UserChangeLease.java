package io.miniredis.server.cluster.gossip;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets one member of a group change users at a time.
 *
 * <p>A change is sent as all rules of its user. If it were made to rules that are out of date, as
 * on a deposed leader or beside another member's change, it would bring back a revoked password. So
 * a member first gets a lease from a leader that has confirmed its majority, then catches up, and
 * returns the lease after the commit. The lease of a command that has failed expires.
 */
public final class UserChangeLease {
  private static final long LEASE_NANOS = MILLISECONDS.toNanos(2000);
  private static final long MAX_WAIT_MILLIS = 5000;
  private static final long RETRY_MILLIS = 10;

  /**
   * @param commands of the holder, whose shard locks put them in order
   * @param isWanted whether another member waits, so that the holder may begin no more
   */
  private record Lease(NodeAddress holder, int commands, long endNanos, boolean isWanted) {
    boolean hasEnded() {
      return commands == 0 || System.nanoTime() - endNanos > 0;
    }
  }

  private final NodeAddress self;
  private final GroupMember member;
  private final ClusterRpc rpc;
  private final AtomicReference<Lease> lease;

  public UserChangeLease(NodeAddress self, GroupMember member, ClusterRpc rpc) {
    this.self = self;
    this.member = member;
    this.rpc = rpc;
    lease = new AtomicReference<>(new Lease(self, 0, 0, false));
    rpc.handleBlocking(
        ClusterRpc.Request.ACQUIRE_USER_LEASE, (in, out) -> out.flag(grant(in.address())));
    rpc.handle(ClusterRpc.Request.RELEASE_USER_LEASE, (in, out) -> takeBack(in.address()));
  }

  /** Waits a while for the lease, and returns whether this member has it. */
  public boolean acquire() {
    return ClusterThreads.await(this::tryAcquire, MAX_WAIT_MILLIS);
  }

  private boolean tryAcquire() {
    NodeAddress leader = member.leader();
    boolean acquired = leader != null && ask(leader);
    if (!acquired) {
      ClusterThreads.sleep(RETRY_MILLIS);
    }
    return acquired;
  }

  private boolean ask(NodeAddress leader) {
    try {
      return leader.equals(self)
          ? grant(self)
          : rpc.call(leader, ClusterRpc.Request.ACQUIRE_USER_LEASE, out -> out.text(self)).flag();
    } catch (CommandError leaderHasChanged) {
      return false;
    }
  }

  /** Returns the lease. It does not wait. */
  public void release() {
    NodeAddress leader = member.leader();
    if (self.equals(leader)) {
      takeBack(self);
    } else if (leader != null) {
      var unused = rpc.send(leader, ClusterRpc.Request.RELEASE_USER_LEASE, out -> out.text(self));
    }
  }

  // ---- on the leader

  private boolean grant(NodeAddress node) {
    member.commit(() -> {});
    Lease last = current();
    boolean isHolder = last.holder.equals(node);
    if (last.hasEnded() || (isHolder && !last.isWanted)) {
      int commands = last.hasEnded() ? 1 : last.commands + 1;
      return lease.compareAndSet(
          last, new Lease(node, commands, System.nanoTime() + LEASE_NANOS, false));
    }
    if (!isHolder) {
      lease.compareAndSet(last, new Lease(last.holder, last.commands, last.endNanos, true));
    }
    return false;
  }

  private void takeBack(NodeAddress node) {
    lease.updateAndGet(
        last ->
            last.holder.equals(node) && last.commands > 0
                ? new Lease(node, last.commands - 1, last.endNanos, last.isWanted)
                : last);
  }

  private Lease current() {
    return requireNonNull(lease.get());
  }
}
