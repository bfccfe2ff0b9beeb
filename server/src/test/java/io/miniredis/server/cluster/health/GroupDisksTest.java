package io.miniredis.server.cluster.health;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.health.GroupDisks.Member;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.space.DiskRoom;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.engine.space.LastSnapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Three members with 100 MiB of data; the first one leads. Their disks are given by their capacity
 * in MiB: 1000 is plenty, 220 is full, and 150 has no room to compact. A dash is a member that does
 * not respond.
 */
class GroupDisksTest {
  private static final long MIB = 1 << 20;
  private static final long DATA = 100 * MIB;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # disks        | waiting write | successors | full  | hopeless
          1000 1000 1000 | 0             | []         | false | false
          1000 1000 220  | 0             | []         | false | false
          1000 - -       | 0             | []         | false | false
          1000 220 -     | 0             | []         | true  | false
          1000 220 220   | 0             | []         | true  | false
          220 1000 1000  | 0             | [2, 3]     | false | false
          220 1000 220   | 0             | [2]        | true  | false
          220 - -        | 0             | []         | true  | false
          150 150 150    | 0             | []         | true  | false
          100 100 100    | 0             | []         | true  | true
          1000 100 100   | 0             | []         | true  | true
          400 1000 1000  | 10            | []         | false | false
          400 1000 1000  | 100           | [2, 3]     | false | false
          400 1000 400   | 100           | []         | false | false
          """)
  void freeSpaceDecidesTheSuccessorsAndWhetherWritesAreRefused(
      String capacities, long wanted, String successors, boolean areFull, boolean areHopeless) {
    GroupDisks disks = disks(capacities, 0, wanted);
    assertThat(disks.successors().stream().map(NodeAddress::port).toList()).hasToString(successors);
    assertThat(disks.grant().isFull()).isEqualTo(areFull);
    assertThat(disks.areExhausted()).isEqualTo(areHopeless);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # disks       | as much as with
          1000 1000 400 | 1000 1000 1000
          1000 1000 220 | 1000 1000 1000
          1000 400 400  | 400 400 400
          400 1000 1000 | 400 400 400
          """)
  void theLeaderWritesWhatItAndAMajorityCanStore(String capacities, String equal) {
    assertThat(disks(capacities, 0, 0).grant().bytes())
        .isPositive()
        .isEqualTo(disks(equal, 0, 0).grant().bytes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # disks        | logged | deleted | age in ms | writes wait, in ms | due
          1000 1000 1000 | 10     | 0       | 500       | -1                 | false
          1000 1000 1000 | 500    | 0       | 500       | -1                 | true
          1000 1000 1000 | 500    | 0       | 100       | -1                 | false
          1000 1000 400  | 150    | 0       | 500       | -1                 | true
          1000 1000 1000 | 10     | 0       | 500       | 1000               | true
          1000 1000 1000 | 10     | 0       | 500       | 4000               | false
          1000 1000 1000 | 1      | 50      | 500       | -1                 | false
          220 220 220    | 1      | 50      | 500       | -1                 | true
          220 220 220    | 1      | 0       | 500       | -1                 | false
          150 150 150    | 1      | 50      | 60000     | 1000               | false
          """)
  void earlyCompactionDependsOnFreeSpaceLogGrowthDeletionsAndAge(
      String capacities, long logged, long deleted, long age, long waited, boolean isDue) {
    var last = new LastSnapshot(DATA, 0, logged * MIB, deleted * MIB, MILLISECONDS.toNanos(age));
    assertThat(disks(capacities, logged, 0).needSnapshot(last, MILLISECONDS.toNanos(waited)))
        .isEqualTo(isDue);
  }

  private static GroupDisks disks(String capacities, long logged, long wanted) {
    List<Member> members = new ArrayList<>();
    for (String capacity : capacities.split(" ", -1)) {
      if (!capacity.equals("-")) {
        long free = (Long.parseLong(capacity) - logged) * MIB - DATA;
        var room = new DiskRoom(new DiskSpace(free, 0, logged * MIB, DATA), DATA, DATA, 0);
        var address = new NodeAddress("node", members.size() + 1);
        members.add(new Member(address, room, room.isFull(false), true, 0, 0));
      }
    }
    return new GroupDisks(3, members.getFirst(), members.subList(1, members.size()), wanted * MIB);
  }
}
