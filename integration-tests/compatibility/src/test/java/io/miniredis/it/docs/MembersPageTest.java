package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/members.md under load, the procedures of cluster.md, and the repair of a
 * member in recovery.md. With {@code -Dmembers.all=true} the cluster also runs all that the group
 * does.
 */
@SuppressWarnings("NullAway.Init")
@Tag("external")
class MembersPageTest {
  private static final DocPage PAGE = DocPage.of("guides/members.md");
  private static final DocPage CLUSTER = DocPage.of("guides/cluster.md");
  private static final DocPage RECOVERY = DocPage.of("guides/recovery.md");
  private static final String DAMAGED = "`The Raft log is damaged or incomplete at byte N of FILE`";
  private static final String INFO =
      "redis-cli -p 7000 INFO cluster; redis-cli -p 7000 CLUSTER INFO";

  @TempDir Path directory;
  private PageShell shell;

  @BeforeEach
  void openAShell() {
    shell = new PageShell(directory);
  }

  @AfterEach
  void killAll() {
    shell.close();
  }

  @Test
  void noSectionIsLeftOut() {
    assertThat(PAGE.headingsWithCommands())
        .containsExactly(
            "The example",
            "List the members",
            "Choose the leader",
            "Replace a disk",
            "Replace a member",
            "Add members",
            "Remove members",
            "Members with unequal memory", // these two: UnequalMembersPageTest
            "Change the heap");
  }

  @Test
  void aGroupChangesItsMembersAndLosesNoWrite() {
    shell.run(PAGE.block("The example"));
    try (CountedWrites writes = writesTo(7000, 7001, 7003)) {
      replaceAMember(writes);
      replaceADiskThenGrowAndShrink(writes);
      writes.during(this::repairADamagedMember);

      assertThat(writes.stopAndFindLost()).isEmpty();
    }
  }

  @Test
  void aClusterChangesItsShardsAndMembersAndLosesNoWrite() {
    shell.run("export MINI_REDIS_CLUSTER_ENABLED=yes");
    shell.run(PAGE.block("The example"));
    try (CountedWrites writes = writesTo(7000, 7001, 7003, 7010, 7011, 7012)) {
      writes.during(() -> shell.run(CLUSTER.block("Add a shard")));
      writes.during(() -> shell.run(CLUSTER.block("Move slots")));
      assertThat(shell.run("redis-cli -p 7010 CLUSTER NODES"))
          .containsPattern(":701\\d@.*master .* 0-8191\n");

      replaceAMember(writes);
      if (Boolean.getBoolean("members.all")) {
        replaceADiskThenGrowAndShrink(writes);
      }

      writes.during(() -> shell.run(CLUSTER.block("Remove a shard")));
      shell.await("redis-cli -p 7000 CLUSTER INFO", "cluster_known_nodes:3");
      assertMembers(7000, 7001, 7003);
      assertThat(writes.stopAndFindLost()).isEmpty();
    }
  }

  @Test
  void theSnapshotOfADamagedMemberLoadsIntoASingleServer() {
    shell.run(
        "mkdir 7000 single; bin/mini-redis --port 7000 --dir 7000 --cluster-nodes 127.0.0.1:7000"
            + " --cluster-snapshot-log-size 64kb &");
    shell.await("redis-cli -p 7000 SETRANGE key 0 $(printf %070000d 0)", "70000");
    shell.await(INFO, "snapshots_saved:1");
    shell.kill(7000);
    String state = RECOVERY.inline(DAMAGED, "raft/snapshots").replace("INDEX", "*");
    shell.run("cp 7000/" + state + " single; cd single; cp state dump.rdb");

    assertThat(shell.tryRun("mini-redis --port 7001").status()).isEqualTo(1);
    Matcher end = Pattern.compile("byte (\\d+): there are \\d+ bytes after").matcher(shell.logs());
    assertThat(end.find()).as(shell.logs()).isTrue();
    shell.run(RECOVERY.inline(DAMAGED, "head").replace("N", end.group(1)));

    shell.run("mini-redis --port 7001 &");
    shell.await("redis-cli -p 7001 STRLEN key", "70000");
  }

  private void replaceAMember(CountedWrites writes) {
    writes.during(() -> shell.run(PAGE.block("Choose the leader")));
    shell.await(PAGE.block("List the members"), "addr=127.0.0.1:7001 role=leader state=ok");

    writes.during(() -> shell.kill(7002));
    assertThat(shell.run(PAGE.block("List the members")))
        .containsPattern(
            "id=\\w{40} addr=127.0.0.1:7002 role=- state=down lag=\\S+ version=\\S+ last-contact=");

    writes.during(() -> shell.run(PAGE.block("Replace a member")));
    assertThat(shell.run(PAGE.block("List the members"))).contains(":7003").doesNotContain(":7002");
  }

  private void replaceADiskThenGrowAndShrink(CountedWrites writes) {
    writes.during(() -> shell.run(PAGE.block("Replace a disk")));

    writes.during(() -> shell.run(PAGE.block("Add members")));
    shell.await(INFO, "cluster_failure_tolerance:2");

    shell.await("redis-cli -p 7004 CLUSTER FAILOVER; redis-cli -p 7004 ROLE", "master");
    writes.during(() -> shell.run(PAGE.block("Remove members")));
    shell.await(INFO, "cluster_members:3");
    assertThat(shell.run(PAGE.block("List the members"))).doesNotContain(":7004", ":7005");
  }

  private void repairADamagedMember() {
    shell.run("redis-cli -p 7003 SHUTDOWN");
    shell.awaitExit(7003);
    shell.run(
        "printf damage | dd of=$(ls 7003/raft/log/*.log | head -1) bs=1 seek=99 conv=notrunc");
    Result start = shell.tryRun("start 7003; wait $!");
    assertThat(start.status()).isEqualTo(1);
    assertThat(shell.logs()).contains("The Raft log is damaged or incomplete at byte");

    shell.run(RECOVERY.inline(DAMAGED, "redis-cli").replace("OTHER", "127.0.0.1 -p 7000"));
    shell.run("(cd 7003 && " + RECOVERY.inline(DAMAGED, "mv ") + "); start 7003");
    shell.await("redis-cli -p 7003 INFO cluster", RECOVERY.inline(DAMAGED, "cluster_raft"));
    assertMembers(7000, 7001, 7003);
  }

  private void assertMembers(int... ports) {
    List<String> lines = shell.run(PAGE.block("List the members")).lines().toList();
    assertThat(lines.stream().map(line -> Integer.valueOf(line.split("[: ]", -1)[2])))
        .containsExactlyInAnyOrderElementsOf(IntStream.of(ports).boxed().toList());
  }

  private CountedWrites writesTo(int... ports) {
    return new CountedWrites(
        IntStream.concat(IntStream.of(7002), IntStream.of(ports)).mapToObj(shell::port).toList());
  }
}
