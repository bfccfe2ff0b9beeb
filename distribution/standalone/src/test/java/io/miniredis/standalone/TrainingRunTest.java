package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TrainingRunTest {
  @Test
  void onlyTheUnknownCommandFails(@TempDir Path folder) throws IOException {
    try (TestServer server = new TestServer("dir " + folder).start()) {
      new TrainingRun(server.port(), 100).run();

      assertThat(TestLogs.takeWarnings())
          .satisfiesExactly(warning -> assertThat(warning).contains("output buffer limit"));
      TestClient client = server.client();
      assertThat(client.send("INFO", "commandstats").lines())
          .filteredOn(line -> line.startsWith("cmdstat_"))
          // the last rewrite may still be running
          .filteredOn(line -> !line.startsWith("cmdstat_bgrewriteaof:"))
          .hasSizeGreaterThan(20)
          .allMatch(line -> line.endsWith("rejected_calls=0,failed_calls=0"));
    }
  }
}
