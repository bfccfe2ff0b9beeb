package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader of a group, for connections that are on their way to it. Listeners are notified of
 * every change of its answers. Thread-safe.
 */
public final class LeaderWatch {
  private final NodeAddress self;
  private final GroupMember member;
  private final BooleanSupplier lacksMajority;
  private final Supplier<String> refusal;
  private final ControlLoop loop;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile @Nullable NodeAddress leader;
  private volatile boolean down;

  public LeaderWatch(
      NodeAddress self,
      GroupMember member,
      BooleanSupplier lacksMajority,
      Supplier<String> refusal,
      ControlLoop loop) {
    this.self = self;
    this.member = member;
    this.lacksMajority = lacksMajority;
    this.refusal = refusal;
    this.loop = loop;
  }

  public NodeAddress self() {
    return self;
  }

  /** The leader; null during an election. */
  public @Nullable NodeAddress leader() {
    return leader;
  }

  /** Whether there is no leader, and waiting for one is of no use. */
  public boolean isDown() {
    return down;
  }

  /** The error line for a client while there is no leader. */
  public String refusal() {
    return refusal.get();
  }

  /**
   * Adds a listener, which must not block.
   *
   * @return removes it
   */
  public Runnable listen(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Looks up the port for clients of a node, without blocking. The result may be unresolved. */
  public CompletableFuture<InetSocketAddress> resolve(NodeAddress node) {
    return loop.inBackground(() -> new InetSocketAddress(node.host(), node.port()));
  }

  /** Adopts the state of the group. For the control loop. */
  public void update() {
    NodeAddress next = member.leader();
    boolean nextDown = next == null && lacksMajority.getAsBoolean();
    if (!Objects.equals(next, leader) || nextDown != down) {
      down = nextDown;
      leader = next;
      listeners.forEach(Runnable::run);
    }
  }
}
