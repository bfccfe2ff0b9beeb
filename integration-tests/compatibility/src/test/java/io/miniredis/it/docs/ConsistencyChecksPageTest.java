package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/guides/cluster-consistency-checks.md}. */
@Tag("external")
class ConsistencyChecksPageTest {
  private static final DocPage PAGE = DocPage.of("guides/cluster-consistency-checks.md");
  private static final String CHECK = "Check now";
  private static final String REPAIR = "Automatic repair";
  private static final String DECIDE = "No majority agrees with the leader";

  @TempDir Path directory;

  @Test
  void aFollowerIsRepairedByItselfAndALeaderOnlyByTheOperator() {
    assertThat(PAGE.headingsWithCommands()).containsExactlyInAnyOrder(CHECK, REPAIR, DECIDE);
    try (PageShell shell = new PageShell(directory)) {
      shell.run(
          """
          for port in 7000 7001 7002; do
            mkdir "$port"
            mini-redis --port "$port" --dir "$port" --enable-debug-command local \\
              --cluster-nodes 127.0.0.1:7000@7200,127.0.0.1:7001@7201,127.0.0.1:7002@7202 &
          done
          """);
      shell.await("redis-cli -p 7000 CLUSTER VERIFY", "OK");
      shell.await("redis-cli -p 7000 CLUSTER FAILOVER; redis-cli -p 7000 ROLE", "master\n");
      shell.await("redis-cli -p 7000 SET drill right", "OK");
      assertThat(shell.run(PAGE.block(CHECK))).isEqualTo("OK\n");

      assertThat(shell.run(PAGE.block(REPAIR))).contains("The members differ").endsWith("OK\n");
      shell.await("redis-cli -p 7002 GET drill", "right");
      assertThat(shell.run("cat 7002/diverged-*.rdb | grep -ac wrong")).isEqualTo("1\n");

      shell.run("redis-cli -e -p 7000 DEBUG SET-LOCAL drill leaders");
      assertThat(shell.tryRun(PAGE.block(CHECK)).output()).contains("nothing is overwritten");
      List<String> steps = PAGE.blocks(DECIDE);
      shell.run(steps.get(0));
      assertThat(shell.run("grep -al leaders */dump.rdb")).isEqualTo("7000/dump.rdb\n");
      assertThat(shell.run(steps.get(1))).isEqualTo("OK\nOK\n");
      shell.await("redis-cli -p 7000 GET drill", "right");
      shell.run("grep leaders 7000/diverged-*.rdb");
    }
  }
}
