package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client in a cluster of two groups with three nodes each. */
@Timeout(120)
class ClusterTest {
  private static final String NAME = "{emails}";
  private static final int SLOT = EmbeddedCluster.slotOf(NAME);

  private final EmbeddedCluster cluster = MiniRedis.cluster(2).replicas(2).start();
  private final MiniRedisQueues queues = MiniRedisQueues.connect(cluster.uri());
  private final Queue<String> emails = queues.queue(NAME, Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    cluster.close();
  }

  private MiniRedis otherMaster() {
    MiniRedis owner = cluster.masterOf(NAME);
    return cluster.masters().stream().filter(node -> node != owner).findFirst().orElseThrow();
  }

  private static void awaitBlocked(MiniRedis node, int clients) {
    Await.until(
        "blocked clients",
        () -> node.execute("INFO", "clients").toString().contains("blocked_clients:" + clients));
  }

  @Test
  void oneAddressLeadsToTheQueuesOfAllMasters() throws Exception {
    for (String name : new String[] {"a", "b", "c", "d"}) {
      Queue<String> queue = queues.queue(name, Codec.string());
      queue.put(name);
      Job<String> job = queue.get();
      queue.taskDone(job);
      assertThat(job.payload()).isEqualTo(name);
    }
  }

  @Test
  void jobsFlowThroughAFailoverAMovedSlotAndALostMaster() throws Exception {
    try (JobFlow flow = new JobFlow(emails)) {
      flow.continuesAfter(() -> cluster.failover(cluster.masterOf(NAME)));
      flow.continuesAfter(() -> cluster.moveSlots(SLOT, SLOT, otherMaster()));
      flow.continuesAfter(() -> cluster.masterOf(NAME).takeDown());
      flow.assertEachJobWasPutOnceAndDone();
    }
  }

  @Test
  void aParentAndItsChildrenMoveWithTheirSlotAndCannotLeaveIt() throws Exception {
    Queue<String> parts = queues.queue(NAME + ":parts", Codec.string());
    ResultHandler<String, String> handler =
        job ->
            job.steps()
                .gather(
                    "x", queues.queue(job.payload(), Codec.string()), List.of("a"), Codec.string())
                .get(0);
    try (Worker worker = Worker.builder(emails, Codec.string(), handler).start()) {
      String id = emails.put(parts.name());
      Job<String> child = parts.get();
      cluster.moveSlots(SLOT, SLOT, otherMaster());
      parts.taskDone(child, new byte[] {'A'}, Codec.bytes());
      assertThat(emails.result(id, Codec.bytes(), Duration.ofMinutes(1)).orElseThrow())
          .isEqualTo(new byte[] {'A'});

      assertThatThrownBy(() ->
              emails
                  .result(emails.put("parts"), Codec.bytes(), Duration.ofMinutes(1))
                  .orElseThrow())
          .hasMessageContaining("give both queues the same hash tag");
    }
  }

  @Test
  void aSeedThatIsDownIsSkipped() throws Exception {
    String uri = "redis://127.0.0.1:" + FreePorts.next() + "," + cluster.addresses().get(1);
    try (MiniRedisQueues other = MiniRedisQueues.connect(uri)) {
      other.queue(NAME, Codec.string()).put("x");
    }
    assertThat(emails.size()).isOne();
  }

  @Test
  void aWaitingGetFollowsItsSlotAndIsCancelledThere() {
    CompletableFuture<Job<String>> waiting = emails.async().get();
    awaitBlocked(cluster.masterOf(NAME), 1);
    MiniRedis target = otherMaster();

    cluster.moveSlots(SLOT, SLOT, target);
    awaitBlocked(target, 1);

    waiting.cancel(false);
    awaitBlocked(target, 0);
  }

  @Test
  void commandsFollowAskWhileASlotMovesKeyByKey() throws Exception {
    MiniRedis source = cluster.masterOf(NAME);
    MiniRedis target = otherMaster();
    target.execute("CLUSTER", "SETSLOT", "" + SLOT, "IMPORTING", id(source));
    source.execute("CLUSTER", "SETSLOT", "" + SLOT, "MIGRATING", id(target));

    emails.put("x");
    Job<String> job = emails.get();
    emails.taskDone(job);

    assertThat(job.payload()).isEqualTo("x");
    // A fourth command, the Q.INFO for the warning about durability, may not have arrived yet.
    assertThat(source.execute("INFO", "errorstats").toString())
        .containsPattern("errorstat_ASK:count=[34]");
  }

  private static String id(MiniRedis node) {
    return node.execute("CLUSTER", "MYID").text();
  }

  @Test
  void aDeadLetterQueueNeedsTheHashTagOfItsQueue() throws Exception {
    assertThatThrownBy(() -> emails.create(QueueOptions.defaults().withDeadLetter("emails-dead")))
        .hasMessageStartingWith("CROSSSLOT");

    emails.create(QueueOptions.defaults().withDeadLetter("{emails}-dead"));
    emails.put("x");
    emails.fail(emails.get(), FailOptions.defaults().withoutRetry());

    Queue<String> dead = queues.queue("{emails}-dead", Codec.string());
    assertThat(dead.get(Duration.ofSeconds(60)).payload()).isEqualTo("x");
  }
}
