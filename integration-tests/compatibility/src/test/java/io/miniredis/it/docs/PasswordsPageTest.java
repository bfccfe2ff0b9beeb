package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The procedures of {@code docs/guides/passwords.md}. {@code ComposeFilesTest} and {@code
 * KubernetesTest} run those for containers.
 */
@Tag("external")
class PasswordsPageTest {
  private static final DocPage PAGE = DocPage.of("guides/passwords.md");
  private static final String LEAKED = "If a password has leaked";
  private static final String LOST = "If the administrator's password is lost";

  private static final String GROUP =
      """
      export MINI_REDIS_REQUIREPASS=forgotten MINI_REDIS_CLUSTER_SECRET=bus
      start() {
        for port in "$@"; do
          mkdir -p $port
          bin/mini-redis --port $port --dir $port --cluster-nodes 127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002 &
        done
      }
      start 7000 7001 7002
      """;

  @TempDir Path directory;

  @Test
  void allCommandsOfThePageAreRun() {
    assertThat(PAGE.headingsWithCommands())
        .containsExactly("Changing passwords", LEAKED, "One server", "Compose", "Kubernetes", LOST);
  }

  @Test
  void oneServerAcceptsBothPasswordsAndThenOnlyTheNewOne() {
    Programs.require("openssl");
    try (PageShell shell = new PageShell(directory)) {
      shell.run(PAGE.block("Changing passwords"));
      shell.run(
          "old=first; echo requirepass $old >redis.conf; bin/mini-redis redis.conf --port 6379 &");
      shell.await("redis-cli -p 6379 AUTH $old", "OK");
      List<String> steps =
          PAGE.blocks("One server").stream()
              .map(block -> block.replace("redis-cli", "redis-cli -p 6379"))
              .toList();

      shell.run(steps.get(0));
      shell.run("redis-cli -e -p 6379 AUTH $old; redis-cli -e -p 6379 AUTH $new");
      shell.run(steps.get(1));
      shell.kill(6379);
      shell.run("bin/mini-redis redis.conf --port 6379 &");

      shell.await("redis-cli -p 6379 AUTH $new", "OK");
      assertThat(shell.run("redis-cli -p 6379 AUTH $old")).contains("WRONGPASS");

      shell.run("old=$new new=third");
      assertThat(shell.run(PAGE.block(LEAKED).replace("redis-cli", "redis-cli -p 6379")))
          .contains("WRONGPASS");
    }
  }

  @Test
  void aTemporaryAdministratorRepairsAGroupThatNobodyCanEnter() {
    try (PageShell shell = new PageShell(directory)) {
      shell.run(GROUP);
      shell.await("REDISCLI_AUTH=forgotten redis-cli -p 7000 ACL SETUSER default off -@all", "OK");

      shell.run("new=second");
      shell.run(PAGE.blocks(LOST).get(0));
      restart(shell);
      shell.await(PAGE.blocks(LOST).get(1), "OK");
      shell.run("unset MINI_REDIS_USER");
      restart(shell);

      shell.await("redis-cli -p 7001 AUTH rescue $new", "WRONGPASS");
      shell.await("REDISCLI_AUTH=$new redis-cli -p 7001 DBSIZE", "0");
    }
  }

  private static void restart(PageShell shell) {
    List.of(7000, 7001, 7002).forEach(shell::kill);
    shell.run("start 7000 7001 7002");
  }
}
