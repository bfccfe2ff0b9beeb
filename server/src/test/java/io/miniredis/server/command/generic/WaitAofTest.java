package io.miniredis.server.command.generic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WAITAOF of a server with an append-only file, whose fsync the test controls. */
@SuppressWarnings("NullAway.Init") // set before each test
class WaitAofTest {
  private TestServer server;
  private TestClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new TestServer("dir " + directory, "appendonly yes", "appendfsync no").start();
    client = server.client();
    client.send("SET", "k", "1");
  }

  @AfterEach
  void close() {
    server.close();
  }

  private TestClient waiter(String... command) {
    int before = server.engine().blockedClients().waiting();
    TestClient waiter = server.client();
    waiter.write(command);
    Await.until("it waits", () -> server.engine().blockedClients().waiting() == before + 1);
    return waiter;
  }

  @Test
  void waitsUntilTheFileIsForced() {
    List<TestClient> waiting = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      waiting.add(waiter("WAITAOF", "1", "0", "0"));
    }
    assertThat(Thread.getAllStackTraces().keySet().stream().map(Thread::getName))
        .as("nobody's wait takes a thread")
        .noneMatch(name -> name.contains("waitaof"));
    client.send("CONFIG", "SET", "appendfsync", "always");
    waiting.forEach(each -> assertThat(each.read()).isEqualTo("[:1 :0]"));
    assertThat(client.send("WAITAOF", "1", "0", "0")).isEqualTo("[:1 :0]");
  }

  @Test
  void reportsTheLocalFsyncThatItDoesNotWaitFor() {
    assertThat(client.send("WAITAOF", "0", "0", "0")).isEqualTo("[:0 :0]");
    client.pipeline("CONFIG SET appendfsync always", "WAITAOF 1 0 0");
    assertThat(client.send("WAITAOF", "0", "0", "0")).isEqualTo("[:1 :0]");
    client.send("CONFIG", "SET", "appendonly", "no");
    assertThat(client.send("WAITAOF", "0", "0", "0")).isEqualTo("[:0 :0]");
  }

  @Test
  void givesUpAtItsTimeout() {
    TestClient waiting = waiter("WAITAOF", "1", "0", "50");
    server.advance(Duration.ofMillis(50));
    server.tick();
    assertThat(waiting.read()).isEqualTo("[:0 :0]");
  }

  @Test
  void repliesWithAnErrorWhenTheFileIsSwitchedOff() {
    TestClient waiting = waiter("WAITAOF", "1", "0", "0");
    client.send("CONFIG", "SET", "appendonly", "no");
    assertThat(waiting.read())
        .isEqualTo("-ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
  }

  @Test
  void withEverysecThatIsWhenTheSecondIsOver() {
    client.send("CONFIG", "SET", "appendfsync", "everysec");
    TestClient waiting = waiter("WAITAOF", "1", "0", "0");
    Persistence persistence = server.parts().persistence();
    server.advance(Duration.ofSeconds(1));
    server.tick();
    assertThat(waiting.read()).isEqualTo("[:1 :0]");
    client.send("SET", "k", "2");
    assertThat(persistence.log().isDurable()).as("the next second has not passed").isFalse();
  }

  @Test
  void aDisconnectedClientIsForgotten() {
    waiter("WAITAOF", "1", "0", "0").close();
    Await.until("nobody waits", () -> server.engine().blockedClients().waiting() == 0);
  }

  @Test
  void aTransactionGetsTheAvailableElements() {
    assertThat(client.pipeline("MULTI", "WAITAOF 1 0 0", "EXEC").getLast()).isEqualTo("[[:0 :0]]");
  }
}
