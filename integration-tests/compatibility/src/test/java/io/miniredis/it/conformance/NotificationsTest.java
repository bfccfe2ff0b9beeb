package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs the cases with all keyspace notifications enabled, and compares the events, their keys and
 * their order with those of a real redis-server.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NotificationsTest {
  /** Case files whose events Redis changed, with the version of the change. */
  private static final Map<String, String> CHANGED =
      Map.of(
          "stream/xautoclaim",
          "7.2",
          "stream/xreadgroup",
          "7.2",
          "server/info",
          "7.2",
          "string/set",
          "8.8",
          "generic/sort",
          "8.8",
          "transactions/multi",
          "8.8");

  private ServerPair servers;
  private NotificationRunner runner;
  private String realVersion;

  @BeforeAll
  void start() throws IOException {
    servers = ServerPair.start();
    realVersion = servers.real().version();
    runner =
        new NotificationRunner(
            servers.ours(), servers.real(), NotificationRunner.letters(realVersion));
  }

  @AfterAll
  void stop() throws IOException {
    if (runner != null) {
      runner.close();
      servers.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> bothServersPublishTheSameEvents() {
    return CaseFiles.all().entrySet().stream()
        .filter(file -> isOld(file.getKey()))
        .map(file -> dynamicTest(file.getKey(), () -> check(file.getValue())));
  }

  private boolean isOld(String file) {
    return Programs.compareVersions(realVersion, CHANGED.getOrDefault(file, realVersion)) >= 0;
  }

  private void check(List<Case> cases) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (Case test : cases) {
      int protocol = test.protocols().contains(2) ? 2 : 3;
      for (String line : TimedCases.differences(test, () -> runner.run(test, protocol))) {
        wrong.add(test.file() + ".case:" + test.line() + " " + test.name() + ": " + line);
      }
    }
    assertThat(wrong).withFailMessage(() -> String.join("\n", wrong)).isEmpty();
  }
}
