package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader of a group, for connections that are on their way to it. Listeners are notified of
 * every change of its answers. Thread-safe.
 */
public final class LeaderWatch {
  private final NodeAddress self;
  private final Supplier<@Nullable NodeAddress> elected;
  private final BooleanSupplier lacksMajority;
  private final Supplier<String> refusal;
  private final Function<NodeAddress, CompletableFuture<InetAddress>> locator;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile @Nullable NodeAddress leader;
  private volatile boolean down;

  /**
   * @param locator see {@link ClusterBus#locate}
   */
  public LeaderWatch(
      NodeAddress self,
      Supplier<@Nullable NodeAddress> elected,
      BooleanSupplier lacksMajority,
      Supplier<String> refusal,
      Function<NodeAddress, CompletableFuture<InetAddress>> locator) {
    this.self = self;
    this.elected = elected;
    this.lacksMajority = lacksMajority;
    this.refusal = refusal;
    this.locator = locator;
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

  /** The port for clients of a member, at the address where it answers now. It does not block. */
  public CompletableFuture<InetSocketAddress> locate(NodeAddress node) {
    return locator.apply(node).thenApply(address -> new InetSocketAddress(address, node.port()));
  }

  /** Adopts the state of the group. For the control loop. */
  public void update() {
    NodeAddress next = elected.get();
    boolean nextDown = next == null && lacksMajority.getAsBoolean();
    if (!Objects.equals(next, leader) || nextDown != down) {
      down = nextDown;
      leader = next;
      listeners.forEach(Runnable::run);
    }
  }
}
