package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobLossWarningTest {
  private final CrashingDisk disk = new CrashingDisk();

  /** Runs a server on the disk, and returns how often it has warned. */
  private long warnings(String setting, String... commands) throws IOException {
    LocalEngine local = new LocalEngine("save 3600 1", setting);
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    for (String command : commands) {
      assertThat(local.client().sendWords(command.split(" ", -1))).doesNotStartWith("-");
      local.engine.serverCron().tick();
    }
    persistence.end();
    local.close();
    return jobWarnings();
  }

  private static long jobWarnings() {
    List<String> lines = TestLogs.takeWarnings();
    return lines.stream().filter(line -> line.contains("a crash loses the jobs")).count();
  }

  @ParameterizedTest
  @CsvSource({
    "appendonly no, Q.PUT jobs mail, 1",
    "appendonly no, Q.CREATE jobs NX, 1",
    "appendonly no, SET k v, 0",
    "appendonly yes, Q.PUT jobs mail, 0"
  })
  void onlyAQueueWithoutTheLogCausesOneWarning(String setting, String command, int expected)
      throws IOException {
    assertThat(warnings(setting, command, command)).isEqualTo(expected);
  }

  @Test
  void aLoadedQueueCausesIt() throws IOException {
    warnings("appendonly no", "Q.PUT jobs mail", "SAVE");
    assertThat(warnings("appendonly no", "PING")).isOne();
  }

  @Test
  void turningTheLogOffCausesIt() throws IOException {
    assertThat(warnings("appendonly yes", "Q.PUT jobs mail", "CONFIG SET appendonly no")).isOne();
  }

  @Test
  void serversWithoutPersistenceAreQuiet() throws IOException {
    assertThat(warnings("appendonly no", "CONFIG SET save ", "Q.PUT jobs mail")).isZero();
    try (TestServer server = new TestServer().start()) {
      server.client().send("Q.PUT", "jobs", "mail");
      server.tick();
    }
    assertThat(jobWarnings()).isZero();
  }
}
