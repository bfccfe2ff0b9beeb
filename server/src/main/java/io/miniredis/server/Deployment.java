package io.miniredis.server;

import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.testserver.IdleQueues;
import io.miniredis.server.testserver.TestContext.Attachment;
import io.miniredis.server.testserver.TestSupport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a {@linkplain MiniRedis server}, a {@linkplain EmbeddedReplicationGroup replication group}
 * and a {@linkplain EmbeddedCluster cluster} in this JVM have in common. A test helper that takes
 * this type works with all three:
 *
 * <pre>{@code
 * static void expireSession(Deployment redis) {
 *   redis.clock().advance(Duration.ofMinutes(31));
 *   assertTrue(redis.execute("GET", "session").isNil());
 * }
 * }</pre>
 */
public sealed interface Deployment extends AutoCloseable
    permits MiniRedis, EmbeddedReplicationGroup, EmbeddedCluster {
  /**
   * The URI for clients, with the password if there is one: that of a server, of the single
   * endpoint of a replication group, or of the first running node of a cluster.
   *
   * @throws IllegalStateException if a server listens nowhere, or no node is running
   */
  String uri();

  /**
   * The TCP port at the address of {@link #uri}; 0 for a server that has none without TLS.
   *
   * @throws IllegalStateException if no node of a cluster or a replication group is running
   */
  int port();

  /**
   * The address that clients connect to, as a number: the first that the server listens on, or the
   * loopback address if it listens on all.
   */
  String host();

  /** All nodes, also those that are down. A server is its own only node. */
  List<MiniRedis> nodes();

  /** Whether any node runs: false while all are down, and after {@link #stop}. */
  boolean isRunning();

  /**
   * Runs a command without a client, on the master of its keys: see {@link
   * MiniRedis#execute(String...)}.
   *
   * @throws CommandException with the server's error
   */
  Reply execute(String... words);

  /** Runs a command with binary arguments: see {@link #execute(String...)}. */
  Reply execute(byte[]... words);

  /** The clock, which tests can advance. Nodes share one. */
  ServerClock clock();

  /** Like {@link #awaitIdle(Duration, String...)}, for up to 10 seconds. */
  default void awaitIdle(String... queues) {
    awaitIdle(Duration.ofSeconds(10), queues);
  }

  /**
   * Waits until queues have no job that is running, or that a worker could take. Jobs that wait for
   * a delay, a backoff, a rate limit or the end of a pause do not count. Neither does the handler
   * of a job without a lease.
   *
   * @param timeout in real time
   * @param queues their names, in any database; none for all. One that does not exist is idle
   * @throws AssertionError at the timeout, with the jobs that still run
   */
  default void awaitIdle(Duration timeout, String... queues) {
    Supplier<List<TestSupport>> running =
        () ->
            nodes().stream()
                .filter(MiniRedis::isRunning)
                .map(node -> EmbeddedServer.of(node).testSupport())
                .toList();
    new IdleQueues(clock().context, running, List.of(queues)).await(timeout);
  }

  /**
   * Opens a check that fails when it is closed if a fault has never fired. The JUnit and Spring
   * integrations do this for each test. The check of a node covers all nodes.
   */
  FaultCheck checkFaults();

  /**
   * Asserts that a client has connected since the start, to any node. The test's own {@link
   * #execute} and TEST.* commands do not count. Most clients connect lazily, so call it after all
   * tests that share the server. It also works after the server has stopped.
   *
   * @throws AssertionError if none has, unless the server has the setting {@code allow-unused yes}
   */
  void assertUsed();

  /**
   * The commands that clients have sent since the start or the last reset. Those to the nodes of a
   * cluster or a replication group are in one order, and one that was redirected is there twice.
   *
   * @throws IllegalStateException if the server has no {@linkplain ServerOptions#journal() journal}
   */
  Journal journal();

  /**
   * Describes the server, or each master, for a person who looks at a failed test: up to 50 keys of
   * each database with type and time to live, and the last 20 commands of the journal. It also
   * works after the server has stopped.
   */
  String report();

  /** Resets it for the next test; connections {@linkplain MiniRedis.Connections#KEEP stay}. */
  default void reset() {
    reset(MiniRedis.Connections.KEEP);
  }

  /**
   * Returns to the {@linkplain #setBaseline baseline}, or else to the initial state: see {@link
   * MiniRedis#reset(MiniRedis.Connections)}.
   *
   * @throws IllegalStateException if it has stopped, or is one node of a larger deployment
   */
  void reset(MiniRedis.Connections connections);

  /**
   * Captures the state, for {@link #restore} or {@link #setBaseline}.
   *
   * @throws IllegalStateException if some data has no running master, or this is one node of a
   *     larger deployment
   */
  ServerSnapshot snapshot();

  /**
   * Returns to the state of a snapshot: see {@link MiniRedis#restore}.
   *
   * @throws IllegalArgumentException if the snapshot is of another kind of deployment, or does not
   *     fit; nothing changes then
   */
  void restore(ServerSnapshot snapshot);

  /**
   * Sets the state that {@link #reset()} returns to from now on.
   *
   * @throws IllegalArgumentException if {@link #restore} would refuse the snapshot
   */
  void setBaseline(ServerSnapshot snapshot);

  /** The state that {@link #reset()} returns to; empty if that is the initial state. */
  Optional<ServerSnapshot> baseline();

  /**
   * Makes the clock, snapshots and resets wait for work that a client sends in the background.
   *
   * <p><b>Experimental.</b>
   *
   * @return detaches it
   */
  default Runnable attach(PendingWork work) {
    List<Attachment> attachments = clock().context.attachments();
    Attachment attachment = new Attachment(work::flush, work::discard);
    attachments.add(attachment);
    return () -> attachments.remove(attachment);
  }

  /** Stops all nodes for good, and frees everything. Has no effect if they have stopped. */
  default void stop() {
    close();
  }

  /** The same as {@link #stop}, for try-with-resources. */
  @Override
  void close();
}
