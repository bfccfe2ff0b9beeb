package io.miniredis.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Checkout;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This server starts with the same data in the directory that a released server has left. */
@Tag("external")
class StoredDataTest {
  private final Checkout released = Checkout.released();
  private final Checkout candidate = Checkout.candidate();

  @TempDir Path directory;
  private UpgradableServer server;

  @BeforeEach
  void chooseAPortAndADirectory() throws IOException {
    server = new UpgradableServer(directory.resolve("data"));
  }

  @AfterEach
  void kill() {
    server.close();
  }

  /** No setting names the kind of persistence, so each version uses its own default. */
  @Test
  void theSnapshotOfAShutdown() throws IOException {
    List<String> data = fillTheReleasedServer();
    server.stop();

    assertThisServerHas(data);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theAppendOnlyFile(boolean isKilled) throws IOException {
    server.configure("--appendonly", "yes", "--appendfsync", "always", "--save", "");
    List<String> data = fillTheReleasedServer();
    if (isKilled) {
      server.process().kill();
    } else {
      server.stop();
    }

    assertThisServerHas(data);
  }

  @Test
  void aBackup() throws IOException {
    List<String> data = fillTheReleasedServer();
    String backup = server.send("BACKUP", "CREATE");
    server.close();
    server = new UpgradableServer(directory.resolve("restored"));

    Launcher.java("-jar", candidate.jar(), "restore", backup, "--dir", server.directory()).run();

    assertThisServerHas(data);
  }

  @Test
  void theRaftDirectoryOfAKilledMember() throws IOException {
    server.configure("--cluster-nodes", server.address());
    List<String> data = fillTheReleasedServer();
    server.process().kill();

    assertThisServerHas(data);
  }

  private List<String> fillTheReleasedServer() throws IOException {
    server.start(released);
    StoredData.fill(server, released);
    List<String> data = StoredData.of(server);
    assertThat(data).noneMatch(reply -> reply.startsWith("-"));
    return data;
  }

  private void assertThisServerHas(List<String> data) {
    server.start(candidate);
    assertThat(StoredData.of(server)).isEqualTo(data);
  }
}
