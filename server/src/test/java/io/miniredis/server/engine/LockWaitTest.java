package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SlowScript;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that wait for their locks on ten event loops end as they do on one. */
class LockWaitTest {
  private static final int LOOPS = 10;

  @TempDir Path directory;

  /** A server with an administrator on one loop, and a client of "app" on each of the others. */
  private record Scene(TestServer server, TestClient admin, List<TestClient> clients) {
    /** Sends commands so that the last one waits for a slow transaction, which takes a second. */
    String sendBehind(String commands, String... transaction) {
      List<String> all = List.of(commands.split("; "));
      for (String command : all.subList(0, all.size() - 1)) {
        clients.forEach(client -> client.pipeline(command));
      }
      try (SlowScript script = new SlowScript(server.engine(), admin, transaction)) {
        script.sendBehind(clients, all.getLast());
        server.clock().advance(Duration.ofSeconds(1));
      }
      return admin.read();
    }

    List<String> replies() {
      return clients.stream().map(TestClient::read).sorted().toList();
    }

    void awaitHeld() {
      Await.until(
          "all are held, or one is answered",
          () ->
              server.engine().pausedCommands().held() == clients.size()
                  || clients.stream().anyMatch(TestClient::hasInput));
      assertThat(clients).noneMatch(TestClient::hasInput);
    }
  }

  private <T> T run(int loops, Function<Scene, T> story, String... settings) {
    String[] all =
        Stream.concat(Stream.of("io-threads " + loops), Stream.of(settings)).toArray(String[]::new);
    try (TestServer server = new TestServer(all).start()) {
      TestClient admin = server.client();
      admin.pipeline("ACL SETUSER app on nopass ~* &* +@all");
      List<TestClient> clients = Stream.generate(server::client).limit(LOOPS - 1).toList();
      clients.forEach(client -> client.send("AUTH", "app", "any"));
      return story.apply(new Scene(server, admin, clients));
    }
  }

  private <T> T likeOneLoop(Function<Scene, T> story, String... settings) {
    T result = run(LOOPS, story, settings);
    assertThat(result).isEqualTo(run(1, story, settings));
    return result;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ACL SETUSER app -incr | INCR k | -NOPERM
          ACL SETUSER app resetkeys | GET k | -NOPERM
          ACL SETUSER app -eval | EVAL return(1) 0 | -NOPERM
          ACL SETUSER app -exec | MULTI; INCR k; EXEC | -EXECABORT
          ACL SETUSER app resetchannels | PUBLISH c m | -NOPERM
          ACL SETUSER app resetchannels | SUBSCRIBE c | -NOPERM
          ACL LOAD | INCR k | -NOPERM
          ACL DELUSER app | INCR k | closed
          CLIENT KILL USER app | INCR k | closed
          CONFIG SET maxmemory 1 | INCR k | -OOM
          CONFIG SET min-replicas-to-write 1 | INCR k | -NOREPLICAS
          CONFIG SET min-replicas-to-write 1 | MULTI; INCR k; EXEC | -EXECABORT
          REPLICAOF 127.0.0.1 1 | INCR k | -READONLY
          REPLICAOF 127.0.0.1 1 | MULTI; INCR k; EXEC | -EXECABORT
          CONFIG SET replica-read-only no; REPLICAOF 127.0.0.1 1 | MULTI; Q.PUT k j; EXEC | -EXECABORT
          CONFIG SET replica-serve-stale-data no; REPLICAOF 127.0.0.1 1 | GET k | -MASTERDOWN
          """)
  void aRestrictionRefusesWaitingCommands(String restriction, String commands, String reply)
      throws IOException {
    Path users = Files.writeString(directory.resolve("users.acl"), "user app on nopass\n");
    List<String> replies =
        likeOneLoop(
            scene -> {
              scene.sendBehind(commands, restriction.split("; "));
              List<String> all = scene.replies();
              assertThat(scene.server.engine().changes()).isZero();
              return all;
            },
            "aclfile " + users);
    assertThat(replies).allMatch(each -> each.startsWith(reply));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          WRITE | INCR k
          WRITE | MSET a 1 b 2
          WRITE | MULTI; INCR k; EXEC
          WRITE | EVAL return(redis.call('incr','k')) 0
          WRITE | PUBLISH c m
          WRITE | SPUBLISH c m
          ALL | GET k
          """)
  void aPauseHoldsWaitingCommandsWithoutTheirLocks(String mode, String commands) {
    likeOneLoop(scene -> {
      assertThat(scene.sendBehind(commands, "CLIENT PAUSE 60000 " + mode, "SET own 1"))
          .isEqualTo("[:0 +OK +OK]");
      scene.awaitHeld();
      Engine engine = scene.server.engine();
      engine.shards().exclusively(() -> assertThat(engine.changes()).isOne());
      engine.pausedCommands().end();
      return scene.replies();
    });
  }

  @Test
  void aPauseIsAnsweredAfterTheRunningWrite() {
    likeOneLoop(scene -> {
      try (SlowScript script = new SlowScript(scene.server.engine(), scene.admin, "INCR k")) {
        script.sendBehind(scene.clients, "CLIENT PAUSE 60000 WRITE");
        assertThat(scene.clients).noneMatch(TestClient::hasInput);
      }
      return scene.replies();
    });
  }

  @Test
  void aPauseStopsAnEvictionThatWaitsForItsLock() {
    likeOneLoop(scene -> {
      scene.admin.pipeline("MSET a 1 b 2 c 3", "CONFIG SET maxmemory-policy allkeys-lru");
      Engine engine = scene.server.engine();
      try (SlowScript script =
          new SlowScript(
              engine, scene.admin, List.of("CONFIG SET maxmemory 1"), "CLIENT PAUSE 60000 WRITE")) {
        script.sendBehind(scene.clients, "EXISTS a b c");
      }
      return scene.replies();
    });
  }

  @Test
  void aBlockedClientTakesNothingDuringAPause() {
    likeOneLoop(scene -> {
      TestClient blocked = scene.clients.getFirst();
      blocked.write("BLPOP", "k", "0");
      Await.until("it waits", () -> scene.server.engine().blockedClients().waiting() == 1);
      scene.admin.pipeline("MULTI", "RPUSH k a", "CLIENT PAUSE 60000 WRITE", "EXEC");
      assertThat(scene.admin.send("LLEN", "k")).isEqualTo(":1");
      scene.admin.send("CLIENT", "UNPAUSE");
      scene.server.advance(Duration.ofMillis(1));
      return blocked.read();
    });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PING | SET k v NX PX 500 | PTTL k
          SET k v | PEXPIRE k 500 | PTTL k
          SET k v | GETEX k PX 500 | PTTL k
          SET k v PX 500 | GET k | EXISTS k
          SET k v PX 5000 | PTTL k | PTTL k
          SET k v PX 500 | KEYS * | EXISTS k
          SET k v | TOUCH k | OBJECT IDLETIME k
          HSET k f v | HPEXPIRE k 500 FIELDS 1 f | HPTTL k FIELDS 1 f
          HSETEX k PX 500 FIELDS 1 f v | HGET k f | EXISTS k
          PING | XADD k * f v | XLEN k
          XADD k 1 f v; XGROUP CREATE k g 0 | XREADGROUP GROUP g c STREAMS k > | XPENDING k g - + 1
          PING | MULTI; SET k v PX 500; EXEC | PTTL k
          PING | EVAL return(redis.call('psetex','k',500,'v')) 0 | PTTL k
          PING | Q.PUT k j DELAY 500 | Q.INFO k
          """)
  void aCommandTakesItsTimeAfterTheWait(String setup, String commands, String probe) {
    List<String> replies =
        likeOneLoop(scene -> {
          scene.admin.pipeline(setup.split("; "));
          scene.sendBehind(commands);
          List<String> all = new ArrayList<>(scene.replies());
          all.addAll(scene.admin.pipeline(probe));
          return all;
        });
    assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
  }

  @Test
  void aTransactionTakesItsTimeOnce() {
    String reply = likeOneLoop(scene -> scene.sendBehind("GET k", "TIME"));
    assertThat(reply).isEqualTo("[:0 [1700000000 0]]");
  }

  @Test
  void theSlowLogDoesNotBlameWaitingCommands() {
    likeOneLoop(scene -> {
      scene.sendBehind("GET k");
      scene.replies();
      return scene.admin.send("SLOWLOG", "LEN");
    });
  }
}
