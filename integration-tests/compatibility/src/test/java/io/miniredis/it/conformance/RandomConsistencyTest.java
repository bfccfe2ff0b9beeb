package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The consistency check raises no false alarm while clients run random commands of all types. One
 * member has run the commands, one has replayed them, and one has loaded a snapshot; they swap
 * these roles in each round. {@code -Dconsistency.seconds=N} sets the time.
 */
@Tag("slow")
class RandomConsistencyTest {
  private static final int SECONDS = Integer.getInteger("consistency.seconds", 3);
  private static final int MIN_ROUNDS = 3;
  private static final int CLIENTS = 2;
  private static final int PIPELINES_PER_ROUND = 40;
  private static final int PIPELINE = 30;

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private int checks;

  @Test
  void membersWithTheSameLogHaveTheSameDigest() throws Exception {
    try (EmbeddedReplicationGroup group =
        OurServer.configure(MiniRedis.replicationGroup(3)).config("io-threads", "2").start()) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
      int round = 0;
      for (; round < MIN_ROUNDS || System.nanoTime() - end < 0; round++) {
        checkWhileClientsWrite(group);
        loadSnapshot(group.replicas().get(random.nextInt(2)));
        verify(group);
        group.clock().advance(Duration.ofSeconds(random.nextInt(60)));
        group.failover(group.replicas().get(random.nextInt(2)));
      }
      System.out.println(round + " rounds, " + checks + " checks");
    }
  }

  private void checkWhileClientsWrite(EmbeddedReplicationGroup group) throws Exception {
    List<FutureTask<Boolean>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      Random own = new Random(random.nextLong());
      clients.add(new FutureTask<>(() -> write(group.leader().port(), own)));
      Thread.ofPlatform().daemon().name("writer").start(clients.get(i));
    }
    while (!clients.stream().allMatch(FutureTask::isDone)) {
      verify(group);
    }
    for (FutureTask<Boolean> client : clients) {
      client.get();
    }
  }

  /** Provokes a repair, in which the follower loads a snapshot of the leader. */
  private static void loadSnapshot(MiniRedis follower) {
    try (TestClient client = new TestClient(follower.port())) {
      client.call("DEBUG", "SET-LOCAL", "foreign", "key");
      assertThat(client.send("CLUSTER", "VERIFY"))
          .containsOnlyOnce("differs in")
          .contains("(differs in string)", "are repaired");
    }
  }

  private void verify(EmbeddedReplicationGroup group) {
    try (TestClient client = new TestClient(group.leader().port())) {
      client.timeout(Duration.ofMinutes(1));
      assertThat(client.send("CLUSTER", "VERIFY")).as("seed %d", seed).isEqualTo("+OK");
      checks++;
    }
  }

  private static boolean write(int port, Random random) throws IOException {
    List<RandomCommands> generators =
        Stream.of(
                RandomCommands.kinds("99").stream(),
                Stream.of("replicated", "queues-and-stack", "queues-and-stack"),
                Stream.generate(() -> "digested").limit(6))
            .flatMap(kinds -> kinds)
            .map(kind -> new RandomCommands(kind, "99", random))
            .toList();
    try (RawConnection connection = new RawConnection(port)) {
      for (int i = 0; i < PIPELINES_PER_ROUND; i++) {
        List<List<String>> requests =
            Stream.generate(() -> generators.get(random.nextInt(generators.size())).next())
                .filter(line -> !RandomReplicationTest.BLOCKS.matcher(line).find())
                .filter(line -> !line.startsWith("FLUSH") || random.nextInt(200) == 0)
                .limit(PIPELINE)
                .map(line -> CaseFile.command(line).words())
                .toList();
        connection.sendAll(requests);
        for (int reply = 0; reply < PIPELINE; reply++) {
          connection.read();
        }
      }
    }
    return true;
  }
}
