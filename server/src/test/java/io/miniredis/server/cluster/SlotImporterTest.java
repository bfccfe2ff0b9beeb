package io.miniredis.server.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.slots.Footprint;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.slots.SlotImporter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class SlotImporterTest {
  private static final SlotSet SLOT_OF_B = SlotSet.range(3300, 3300);

  @RegisterExtension final ClusterFixture nodes = new ClusterFixture();

  @Test
  void aMoveAnnouncesOnlyTheChangesOfClientsAndInvalidatesCaches() {
    EmbeddedCluster cluster = nodes.start(2, 1, "notify-keyspace-events EAnocT");
    TestClient writer = nodes.client(0);
    IntStream.range(0, 3000).forEach(i -> writer.write("HSET", "{b}" + i, "field", "value"));
    writer.readMany(3000);
    TestClient cache = nodes.client(0).resp3();
    cache.pipeline("CLIENT TRACKING ON", "HGET {b}0 field");
    List<TestClient> listeners = IntStream.range(0, 4).mapToObj(nodes::client).toList();
    nodes.awaitReply(2, "DBSIZE", ":3000");
    listeners.forEach(listener -> listener.send("PSUBSCRIBE", "__*"));

    nodes.send(1, "CLUSTER MIGRATION IMPORT 3300 3300");
    int changes = 0;
    while (writer.send("HINCRBY", "{b}1", "count", "1").startsWith(":")) {
      changes++;
    }
    nodes.awaitReply(1, "CLUSTER MIGRATION STATUS ALL", "state completed");
    nodes.awaitReply(0, "DBSIZE", ":0");
    nodes.awaitReply(2, "DBSIZE", ":0");
    assertThat(nodes.send(1, "DEL {b}2")).isEqualTo(":1");
    nodes.awaitReply(3, "DBSIZE", ":2999");

    for (int node = 0; node < cluster.nodes().size(); node++) {
      List<String> expected = new ArrayList<>();
      if (node % 2 == 0) {
        expected.addAll(Collections.nCopies(changes, "__keyevent@0__:hincrby"));
        expected.addAll(Collections.nCopies(changes, "__subkeyevent@0__:hincrby"));
      } else {
        expected.add("__keyevent@0__:del");
      }
      assertThat(channelsOfEvents(node, listeners.get(node)))
          .as("node %d", node)
          .isEqualTo(expected);
    }
    assertThat(cache.read()).contains("invalidate");
  }

  /** Returns the sorted channels of the events that a listener has got so far. */
  private List<String> channelsOfEvents(int node, TestClient listener) {
    nodes.send(node, "PUBLISH __end" + node + " x");
    return Stream.generate(() -> "" + ((List<?>) listener.readValue()).get(2))
        .takeWhile(channel -> !channel.equals("__end" + node))
        .filter(channel -> !channel.startsWith("__end"))
        .sorted()
        .toList();
  }

  @Test
  void migrateAndRestoreKeepTheirEvents() {
    nodes.start(2, 0, "notify-keyspace-events Eg");
    nodes.send(0, "SET b value");
    List<TestClient> listeners = List.of(nodes.client(0), nodes.client(1));
    listeners.forEach(listener -> listener.send("PSUBSCRIBE", "__*"));
    nodes.send(1, "CLUSTER SETSLOT 3300 IMPORTING " + nodes.id(0));
    nodes.send(0, "CLUSTER SETSLOT 3300 MIGRATING " + nodes.id(1));

    assertThat(nodes.send(0, "MIGRATE 127.0.0.1 " + nodes.port(1) + " b 0 60000")).isEqualTo("+OK");

    assertThat(channelsOfEvents(0, listeners.get(0))).containsExactly("__keyevent@0__:del");
    assertThat(channelsOfEvents(1, listeners.get(1))).containsExactly("__keyevent@0__:restore");
  }

  @Test
  void valuesMoveWithTheirExpiriesProtectionAndFunctions() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    cluster.clock().freeze();
    assertThat(
            nodes
                .client(0)
                .pipeline(
                    "SET b 1 EX 99",
                    "BLESS SET b NO-EVICT",
                    "HSETEX {b}h EX 50 FIELDS 1 f v",
                    "XADD {b}s * f v",
                    "Q.CREATE {b}q DEADLETTER {b}dead",
                    "Q.PUT {b}q job",
                    "Q.GET {b}q"))
        .noneMatch(reply -> reply.startsWith("-"));
    byte[] large = new byte[1_500_000];
    new Random(1).nextBytes(large);
    nodes.client(0).send("SET", "{b}\u00ff", new String(large, ISO_8859_1));
    cluster
        .node(0)
        .execute(
            "FUNCTION",
            "LOAD",
            "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    String digest = nodes.send(0, "DEBUG DIGEST");

    String id = nodes.send(1, "CLUSTER MIGRATION IMPORT 0 4000 5000 5000");
    nodes.awaitReply(1, "CLUSTER MIGRATION STATUS ID " + id, "state completed");

    assertThat(nodes.send(0, "CLUSTER MIGRATION STATUS ALL"))
        .startsWith(
            "[[id %s slots '0-4000 5000-5000' source %s dest %s operation migrate state completed"
                .formatted(id, nodes.id(0), nodes.id(1)));
    assertThat(nodes.client(1).pipeline("DEBUG DIGEST", "TTL b", "BLESS GET b", "FCALL f 0"))
        .containsExactly(digest, ":99", "[NO-EVICT]", ":7");
    assertThat(nodes.send(3, "DEBUG DIGEST")).isEqualTo(digest);
    nodes.awaitReply(2, "DBSIZE", ":0");
  }

  @Test
  void writersGetOnlyRedirectionsAndEachWriteCountsOnce() throws Exception {
    EmbeddedCluster cluster = nodes.start(2, 1, "io-threads 2", "cluster-snapshot-log-size 4kb");
    AtomicBoolean ended = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Integer>> writers =
          Stream.of("a", "b", "c")
              .map(tag -> threads.submit(() -> count(cluster, tag, ended)))
              .toList();
      try {
        for (int round = 0; round < 10; round++) {
          cluster.moveSlots(0, 8000, cluster.masters().get(round % 2));
          cluster.failover(cluster.masterOf("b"));
        }
      } finally {
        ended.set(true);
      }
      for (Future<Integer> writer : writers) {
        writer.get();
      }
    }
  }

  private int count(EmbeddedCluster cluster, String tag, AtomicBoolean ended) {
    List<TestClient> clients = IntStream.range(0, 4).mapToObj(nodes::client).toList();
    int node = 0;
    int writes = 0;
    while (!ended.get() || writes < 20) {
      String reply = clients.get(node).send("INCR", "{" + tag + "}" + writes % 10);
      if (reply.startsWith("-MOVED")) {
        node = cluster.addresses().indexOf(reply.split(" ")[2]);
      } else {
        assertThat(reply).isEqualTo(":" + (writes++ / 10 + 1));
      }
    }
    return writes;
  }

  @Test
  void theSourcesNextMasterCancelsAHandoffThatTheTargetHasNotAccepted() {
    EmbeddedCluster cluster = handOffAndCrash(false);
    cluster.heal();
    nodes.awaitReply(2, "GET b", "kept");
  }

  @Test
  void theSourcesNextMasterCompletesAHandoffThatTheTargetHasAccepted() {
    EmbeddedCluster cluster = handOffAndCrash(true);
    cluster.heal();
    nodes.awaitReply(2, "DBSIZE", ":0");
    assertThat(nodes.send(2, "GET b")).isEqualTo("-MOVED 3300 " + nodes.address(1));
  }

  /**
   * Crashes the source's master during a slot handoff, so that its replica inherits the open
   * handoff and cannot reach the target.
   */
  private EmbeddedCluster handOffAndCrash(boolean taken) {
    EmbeddedCluster cluster =
        nodes.start(
            2,
            1,
            "cluster-require-full-coverage no",
            "cluster-slot-migration-write-pause-timeout 0");
    cluster.execute("SET", "b", "kept");
    if (taken) {
      commit(
          nodes.node(1),
          state -> {
            state.addSlots(SLOT_OF_B, 0); // too old to win by its epoch
            state.taken.put("source", "attempt");
          });
    }
    cluster.partition(cluster.node(1), cluster.node(3));
    String target = nodes.node(1).topology().own().id();
    commit(
        nodes.node(0),
        state -> state.handoff = new GroupState.Handoff("attempt", target, SLOT_OF_B));
    cluster.node(0).takeDown();
    assertThat(nodes.client(2).pipeline("GET b", "GET c"))
        .containsExactly("-CLUSTERDOWN The cluster is down", "nil");
    return cluster;
  }

  private static void commit(ClusterNode leader, Consumer<GroupState> edit) {
    leader.loop().await(() -> leader.member.commit(() -> leader.parts.leader.editor.update(edit)));
  }

  @Test
  void keysThatAreCreatedAfterTheScanMoveToo() {
    nodes.start(2, 0);

    pull(
        i ->
            nodes
                .client(0)
                .pipeline("SET {b}s" + i + " 1", "RPUSH {b}l" + i + " 1", "COPY {b}s0 {b}c" + i),
        () -> {});

    assertThat(nodes.send(1, "DEBUG DIGEST")).isEqualTo(nodes.send(0, "DEBUG DIGEST"));
  }

  @Test
  void keysThatKeepChangingAreCopiedOnceMoreWhileTheirWritersWait() {
    nodes.start(2, 0);

    long copied = pull(this::writeManyKeys, () -> {});

    assertThat(copied).isLessThan(3 * 300);
    assertThat(nodes.send(1, "DEBUG DIGEST")).isEqualTo(nodes.send(0, "DEBUG DIGEST"));
  }

  @Test
  void theOldCopyOfALargeKeyIsDeletedBeforeTheNewOneNeedsItsRoom() {
    nodes.start(2, 0).execute("SETRANGE", "b", "600000", "x");
    List<String> keysAtTarget = new ArrayList<>();

    pull(
        i -> {
          nodes.send(0, "SETRANGE b 0 " + i);
          keysAtTarget.add(nodes.send(1, "DBSIZE"));
        },
        () -> {});

    assertThat(keysAtTarget).containsSubsequence(":1", ":0");
    assertThat(nodes.send(1, "DEBUG DIGEST")).isEqualTo(nodes.send(0, "DEBUG DIGEST"));
  }

  @Test
  void aSourceAcceptsWritesAgainIfTheLastKeysAreNotFetchedInTime() {
    nodes.start(2, 0, "cluster-slot-migration-write-pause-timeout 0");

    assertThatThrownBy(() -> pull(this::writeManyKeys, () -> nodes.awaitReply(0, "SET b 1", "OK")))
        .hasMessageContaining("cluster-slot-migration-write-pause-timeout");
  }

  @Test
  void aKeyThatDoesNotFitIsNamedAndNotSentAgain() {
    nodes.start(2, 0).execute("SETRANGE", "b", "6000000", "x"); // its dump is small
    nodes.send(1, "CONFIG SET maxmemory 5mb");

    nodes.send(1, "CLUSTER MIGRATION IMPORT 3300 3300");

    nodes.awaitReply(1, "CLUSTER MIGRATION STATUS ALL", "state failed");
    assertThat(nodes.send(1, "CLUSTER MIGRATION STATUS ALL"))
        .contains("'b' has", "raise maxmemory", "retries :0");
    assertThat(nodes.send(0, "STRLEN b")).isEqualTo(":6000001");
  }

  private void writeManyKeys(int value) {
    nodes
        .client(0)
        .pipeline(
            IntStream.range(0, 300)
                .mapToObj(i -> "SET {b}" + i + " " + value)
                .toArray(String[]::new));
  }

  /**
   * Acts as the migration's target and fetches the batches, running an action before each. Returns
   * the number of keys received.
   */
  private long pull(IntConsumer beforeHandoff, Runnable duringHandoff) {
    NodeAddress source = nodes.node(0).self();
    ClusterNode target = nodes.node(1);
    target
        .rpc()
        .handle(
            ClusterRpc.Request.IMPORT_OUTCOME,
            (in, out) -> ClusterMetadata.EMPTY.write(out.text(SlotImporter.Outcome.OPEN)));
    target
        .rpc()
        .send(
            source,
            ClusterRpc.Request.EXPORT_BEGIN,
            out ->
                out.text("attempt")
                    .text(target.topology().own().id())
                    .value(SLOT_OF_B::write)
                    .text("task")
                    .text(target.self())
                    .text("ALL"))
        .join();

    boolean last = false;
    long copied = 0;
    for (int i = 0; !last; i++) {
      if (nodes.send(0, "CLUSTER MIGRATION STATUS ALL").contains("state send-bulk")) {
        beforeHandoff.accept(i);
      } else {
        duringHandoff.run();
      }
      WireReader in =
          target
              .rpc()
              .send(source, ClusterRpc.Request.EXPORT_NEXT, out -> out.text("attempt"))
              .join();
      byte[] batch = in.bytes();
      target
          .loop()
          .await(() -> target.member.commit(() -> target.parts.group.keyspace.execute(batch)));
      copied += new String(batch, ISO_8859_1).lines().filter("RESTORE-ASKING"::equals).count();
      assertThat(in.number()).as("bytes that follow").isZero();
      Footprint.read(in);
      last = in.flag();
    }
    return copied;
  }

  @Test
  void keysAreListedOnlyOnceTheirSlotHasArrived() {
    nodes.start(2, 0).execute("SET", "a", "1");
    CompletableFuture<Boolean> copied = new CompletableFuture<>();
    CompletableFuture<Boolean> listed = new CompletableFuture<>();
    nodes
        .node(0)
        .rpc()
        .handleBlocking(
            ClusterRpc.Request.EXPORT_NEXT,
            (in, out) -> { // a source that sends one key, and waits before its last batch
              boolean last = !copied.complete(true) && Futures.await(listed);
              out.bytes(TestClient.encode("SET", "b", "2").getBytes(ISO_8859_1))
                  .number(0)
                  .value(Footprint.NONE::write)
                  .flag(last)
                  .number(0);
            });
    MigrationTask task =
        nodes.node(1).loop().await(() -> nodes.node(1).importer().start(SLOT_OF_B));
    nodes.awaitReply(1, "DBSIZE", ":2");

    assertThat(nodes.client(1).pipeline("KEYS *", "SCAN 0 COUNT 999", "DEL a", "RANDOMKEY"))
        .containsExactly("[a]", "[0 [a]]", ":1", "nil");

    listed.complete(true);
    task.completion().join();
    assertThat(nodes.send(1, "KEYS *")).isEqualTo("[b]");
  }

  @Test
  void anImportGoesOnWhenTheSourceFailsOver() {
    EmbeddedCluster cluster = nodes.start(2, 1);
    cluster.execute("SET", "b", "1");
    cluster.partition(cluster.node(0), cluster.node(2));
    nodes.send(1, "CLUSTER MIGRATION IMPORT 3300 3300");
    assertThat(nodes.send(1, "CLUSTER MIGRATION IMPORT 1 1")).contains("already in progress");
    assertThat(
            nodes
                .client(1)
                .pipeline("CLUSTER MIGRATION CANCEL ALL", "CLUSTER MIGRATION STATUS ALL")
                .toString())
        .contains(":1,", "state canceled");

    nodes.send(1, "CLUSTER MIGRATION IMPORT 3300 3300");
    cluster.node(0).takeDown();
    cluster.heal();
    nodes.awaitReply(1, "CLUSTER MIGRATION STATUS ALL", "state completed");
    assertThat(nodes.send(1, "GET b")).isEqualTo("1");
  }
}
