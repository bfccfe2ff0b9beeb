package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/backup.md from top to bottom, up to the steps of {@code KubernetesTest}. The
 * shards of its cluster have one node each; with {@code -Dbackup.replicas=true}, three as on the
 * page.
 */
@Tag("external")
@SuppressWarnings("NullAway.Init") // the test starts its shell
class BackupPageTest {
  private static final DocPage PAGE = DocPage.of("guides/backup.md");

  @TempDir Path directory;
  private PageShell shell;

  @Test
  void eachRestoreBringsBackKeysUsersAndSettings() {
    try (PageShell started = new PageShell(directory)) {
      shell = started;
      shell.run("export MINI_REDIS_CLUSTER_ELECTION_TIMEOUT=1000");
      aGroupIsRestoredAfterAMistake();
      aSurvivorContinuesWithNewMachines();
      aSurvivorContinuesWithoutARestart();
      aClusterIsRestored();
      aSingleServerTakesTheBackupOfTheGroup();
    }
  }

  @Test
  void noProcedureIsLeftOut() {
    assertThat(PAGE.headingsWithCommands())
        .containsExactly(
            "Schedule backups",
            "Take a backup now",
            "A replication group",
            "After the loss of a majority",
            "Without stopping the survivor",
            "A cluster",
            "A single server",
            "Kubernetes",
            "Restore with a Job");
  }

  private void aGroupIsRestoredAfterAMistake() {
    assertThat(shell.run(PAGE.block("Schedule backups"))).contains("dump.rdb", "users.acl");
    write("SET key value");
    write("ACL SETUSER app on '>password' '~*' +get");
    write("CONFIG SET maxmemory-policy allkeys-lru");
    assertThat(shell.run(PAGE.block("Take a backup now"))).contains("valid: 1 keys and 2 users");
    write("FLUSHALL");
    write("ACL DELUSER app");
    write("CONFIG SET maxmemory-policy noeviction");

    shell.run(PAGE.block("A replication group"));

    List.of(7000, 7001, 7002).forEach(this::assertIsRestored);
  }

  private void aSurvivorContinuesWithNewMachines() {
    write("SET later 'in no backup'");
    shell.await("redis-cli -p 7000 GET later", "in no backup");
    shell.kill(7001);
    shell.kill(7002);

    shell.run(PAGE.block("After the loss of a majority"));

    List.of(7000, 7003, 7004).forEach(this::assertIsRestored);
    shell.await("redis-cli -p 7004 GET later", "in no backup");
  }

  private void aSurvivorContinuesWithoutARestart() {
    shell.kill(7003);
    shell.kill(7004);
    shell.run("rm -r 7003 7004");

    shell.run(PAGE.block("Without stopping the survivor"));

    assertIsRestored(7003);
    List.of(7000, 7003, 7004).forEach(shell::kill);
  }

  private void aClusterIsRestored() {
    List<String> steps = PAGE.blocks("A cluster");
    assertThat(steps).hasSize(3);
    shell.run(steps.get(0));
    if (!Boolean.getBoolean("backup.replicas")) {
      shell.run("MINI_REDIS_CLUSTER_NODES='127.0.0.1:7010 127.0.0.1:7020' others=");
    }
    shell.run("start $shards $others");
    for (String key : List.of("a", "b")) { // one in each shard
      shell.await("redis-cli -c -p 7010 SET " + key + " kept", "OK");
    }
    shell.await("redis-cli -p 7020 CLUSTER INFO", "cluster_raft_caught_up:1");
    assertThat(shell.run(steps.get(1))).contains("The backups have all slots");
    shell.run("redis-cli -e -c -p 7010 DEL a; redis-cli -e -c -p 7010 DEL b");

    shell.run(steps.get(2));

    shell.await("redis-cli -c -p 7010 GET a", "kept");
    shell.await("redis-cli -c -p 7020 GET b", "kept");
  }

  private void aSingleServerTakesTheBackupOfTheGroup() {
    shell.run(PAGE.block("A single server"));

    assertIsRestored(6379);
  }

  /** Sends a command to the members until one of them accepts it. */
  private void write(String command) {
    shell.await(
        "for port in 7000 7001 7002; do redis-cli -e -p $port %s && echo accepted && break; done"
            .formatted(command),
        "accepted");
  }

  private void assertIsRestored(int port) {
    shell.await("redis-cli -p " + port + " --user app --pass password GET key", "value");
    assertThat(shell.run("redis-cli -p " + port + " CONFIG GET maxmemory-policy"))
        .contains("allkeys-lru");
    assertThat(shell.run("redis-cli -p " + port + " ACL USERS")).contains("app");
  }
}
