package io.miniredis.server.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.Alarm;
import java.util.Base64;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a replication group on disks of 8 MiB, which have room for about 1.5 MiB of data. */
@Tag("slow")
class DiskSpaceTest {
  private static final String OK = "+OK";
  private static final String TOO_LARGE =
      "OOM the write is too large for the space that is left on the disks of the group; delete"
          + " keys, or free or add disk space";
  private static final String FULL =
      "-OOM command not allowed when the disks of the group are full (alarm disk-full); delete"
          + " keys, or free or add disk space";
  private static final int DISK_BYTES = 8 << 20;
  private static final int VALUE_BYTES = 60_000;

  private static void onSmallDisks(Consumer<Simulation> script) {
    Scenario.play(simulation -> {
      simulation.members().forEach(node -> node.storage.space.resize(DISK_BYTES));
      simulation.runFor(1100);
      script.accept(simulation);
    });
  }

  /** A value that does not compress. */
  private static String value(Simulation simulation, int length) {
    byte[] bytes = new byte[length / 4 * 3];
    simulation.random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static void overwrite(Simulation simulation, int bytes, int valueBytes) {
    String value = value(simulation, valueBytes);
    for (int i = 0; i < bytes / valueBytes; i++) {
      assertThat(simulation.leader().call("SET key" + i % 2 + " " + value)).isEqualTo(OK);
    }
  }

  /** Returns the number of keys that fit. */
  private static int growUntilRefused(Simulation simulation) {
    simulation.expectError("Alarm disk-full");
    String value = value(simulation, VALUE_BYTES);
    int count = 0;
    String reply;
    while ((reply = simulation.leader().call("SET key" + count + " " + value)).equals(OK)) {
      assertThat(++count).isLessThan(DISK_BYTES / VALUE_BYTES / 2);
    }
    assertThat(reply).isEqualTo(FULL);
    return count;
  }

  private static boolean hasAlarm(SimulatedNode node) {
    return node.server().cluster().alarms().isActive(Alarm.DISK_FULL);
  }

  private static void awaitWrites(Simulation simulation) {
    simulation.awaitNo(
        () -> simulation.leader().call("SET resumed yes").equals(OK) ? null : "writes are refused");
    simulation.runUntil(
        "all alarms are cleared",
        () -> simulation.members().stream().noneMatch(DiskSpaceTest::hasAlarm));
    simulation.awaitReady();
  }

  private static void assertThatAllSnapshotsFitted(Simulation simulation) {
    assertThat(simulation.members()).allMatch(node -> node.storage.space.failedSnapshots == 0);
  }

  @Test
  void overwritesContinueOnSmallDisksBecauseTheLogIsCompactedEarly() {
    onSmallDisks(simulation -> {
      simulation.expectError("Alarm disk-full"); // of a follower whose snapshot is slow
      overwrite(simulation, DISK_BYTES, VALUE_BYTES);
      overwrite(simulation, DISK_BYTES / 2, 400_000);
      awaitWrites(simulation);

      assertThatAllSnapshotsFitted(simulation);
      assertThat(simulation.leader().server().log().diskSpace().free()).isPositive();
    });
  }

  @Test
  void fullDisksRefuseOnlyWhatAddsDataAlsoAfterARestart() {
    onSmallDisks(simulation -> {
      assertThat(simulation.leader().call("Q.PUT jobs a")).doesNotStartWith("-");
      int count = growUntilRefused(simulation);
      simulation.members().forEach(SimulatedNode::crash);
      simulation.members().forEach(SimulatedNode::start);
      simulation.awaitReady();
      SimulatedNode leader = simulation.leader();

      assertThat(leader.call("SET new v")).isEqualTo(FULL);
      assertThat(leader.call("Q.PUT jobs b")).isEqualTo(FULL);
      assertThat(leader.call("MULTI", "DEL key0", "SET new v", "EXEC")).startsWith("-EXECABORT");
      assertThat(leader.call("EVAL redis.call('SET','new','v') 0")).startsWith(FULL);
      assertThat(simulation.follower().call("STRLEN key0")).isEqualTo(":" + VALUE_BYTES);
      assertThat(leader.call("MULTI", "DEL key0", "EXEC")).doesNotStartWith("-");
      assertThat(leader.call("EVAL redis.call('DEL','key1') 0")).doesNotStartWith("-");
      assertThat(leader.call("Q.GET jobs")).contains("a").doesNotStartWith("-");
      for (int i = 2; i < count; i++) {
        assertThat(leader.call("PEXPIRE key" + i + " 100")).isEqualTo(":1");
      }
      awaitWrites(simulation);
      assertThatAllSnapshotsFitted(simulation);
    });
  }

  @Test
  void aFloodOfDeletionsWaitsForSnapshots() {
    onSmallDisks(simulation -> {
      String padding = " " + "absent".repeat(VALUE_BYTES / 6);
      for (int i = 0; i < DISK_BYTES / VALUE_BYTES; i++) {
        assertThat(simulation.leader().call("SET small" + i + " v")).isEqualTo(OK);
      }
      growUntilRefused(simulation);

      for (int i = 0; i < DISK_BYTES / VALUE_BYTES; i++) {
        assertThat(simulation.leader().call("DEL small" + i + padding)).isEqualTo(":1");
      }

      // The leader keeps room on a majority, so it does not wait for its slowest follower.
      assertThat(simulation.members())
          .filteredOn(node -> node.storage.space.failedSnapshots > 0)
          .hasSizeLessThan(2)
          .doesNotContain(simulation.leader());
      assertThat(simulation.leader().server().log().diskSpace().free()).isPositive();
    });
  }

  @Test
  void aWriteThatCannotFitIsRefusedAsAWhole() {
    onSmallDisks(simulation -> {
      SimulatedNode leader = simulation.leader();
      String set = "SET large " + value(simulation, 900_000);

      assertThat(leader.call(set + "x".repeat(900_000))).isEqualTo("-" + TOO_LARGE);
      assertThat(leader.call("MULTI", set, set, "EXEC")).contains(TOO_LARGE);
      assertThat(leader.call("SETRANGE large 2000000 x")).isEqualTo("-" + TOO_LARGE);
      assertThat(leader.call("EXISTS large")).isEqualTo(":0");
      assertThat(leader.call(set)).isEqualTo(OK);
    });
  }

  @Test
  void anotherMemberTakesOverWhenTheLeadersDiskIsFull() {
    Scenario.play(simulation -> {
      simulation.expectError("Alarm disk-full");
      SimulatedNode full = simulation.leader();
      full.storage.fillDisk();
      simulation.runUntil(
          "another member leads",
          () -> simulation.members().stream().anyMatch(node -> node != full && node.leads()));
      simulation.awaitReady();
      assertThat(hasAlarm(full)).isTrue();

      overwrite(simulation, 2 * SimulatedSpace.RESERVE, VALUE_BYTES);
      full.storage.space.free();

      awaitWrites(simulation);
    });
  }

  @Test
  void aLeaderHandsOverForAWriteThatFitsOnlyOnTheOthers() {
    Scenario.play(simulation -> {
      simulation.expectError("Alarm disk-full");
      SimulatedNode small = simulation.leader();
      small.storage.space.resize(DISK_BYTES);
      simulation.runFor(1100);
      String set = "SET large " + value(simulation, 2_400_000);

      assertThat(small.call(set)).doesNotStartWith("-OOM");

      simulation.runUntil(
          "another member leads",
          () -> simulation.members().stream().anyMatch(node -> node != small && node.leads()));
      assertThat(simulation.leader().call(set)).isEqualTo(OK);
      assertThat(simulation.leader().call("DEL large")).isEqualTo(":1");
      awaitWrites(simulation);
    });
  }

  @Test
  void aSmallFollowerCatchesUpWhenTheDataFitsAgain() {
    Scenario.play(simulation -> {
      simulation.expectError("Alarm disk-full");
      SimulatedNode small = simulation.follower();
      small.storage.space.resize(DISK_BYTES);
      String value = value(simulation, VALUE_BYTES);
      for (int i = 0; i < DISK_BYTES / VALUE_BYTES; i++) {
        assertThat(simulation.leader().call("SET key" + i + " " + value)).isEqualTo(OK);
        simulation.runFor(20);
      }
      simulation.runUntil("it has the alarm", () -> hasAlarm(small));

      assertThat(simulation.leader().call("FLUSHALL")).isEqualTo(OK);

      awaitWrites(simulation);
    });
  }

  @Test
  void withoutRoomForASnapshotDeletionsUseUpTheReserveAndThenOnlyReadsWork() {
    Scenario.play(simulation -> {
      simulation.expectError("Alarm disk-full");
      String value = value(simulation, VALUE_BYTES);
      int count = 3 * SimulatedSpace.RESERVE / 2 / VALUE_BYTES;
      for (int i = 0; i < count; i++) {
        assertThat(simulation.leader().call("MSET small" + i + " v key" + i + " " + value))
            .isEqualTo(OK);
      }
      simulation.members().forEach(node -> node.storage.fillDisk());
      simulation.runFor(3000);
      SimulatedNode leader = simulation.leader();
      assertThat(leader.call("PEXPIRE key0 10000")).isEqualTo(":1");

      String reply = ":1";
      for (int i = 0; i < count && reply.equals(":1"); i++) {
        reply = leader.call("DEL small" + i + " " + value);
      }
      simulation.runFor(10_000);

      assertThat(reply).startsWith("-MISCONF The disks of the group have no space left");
      assertThat(leader.call("EXISTS key0 key1")).isEqualTo(":1");
      assertThat(leader.call("INFO stats")).contains("expired_keys:0");
      simulation.members().forEach(node -> node.storage.space.free());
      awaitWrites(simulation);
    });
  }
}
