package io.miniredis.testkit;

import static io.miniredis.testkit.SimulatedDisk.WriteBack.ANY_ORDER;
import static io.miniredis.testkit.SimulatedDisk.WriteBack.IN_ORDER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A disk that loses too little would let a missing fsync pass unnoticed. */
class SimulatedDiskTest {
  private static final Path DIRECTORY = Path.of("data");
  private static final Path A = DIRECTORY.resolve("a");
  private static final Path B = DIRECTORY.resolve("b");

  @ParameterizedTest
  @EnumSource
  void aFileIsDurableOnlyAfterTheFsyncsOfItselfAndItsDirectory(SimulatedDisk.WriteBack order)
      throws IOException {
    SimulatedDisk disk = new SimulatedDisk(order);
    append(disk, A, "x").fsync();
    assertThat(outcomes(disk)).containsOnly("", "a=x");

    disk.fsyncDirectory(DIRECTORY);
    assertThat(outcomes(disk)).containsOnly("a=x");

    SimulatedDisk.Inode file = append(disk, A, "y");
    assertThat(outcomes(disk)).contains("a=x", "a=xy");

    file.fsync();
    assertThat(outcomes(disk)).containsOnly("a=xy");
  }

  @ParameterizedTest
  @EnumSource
  void aFailedFsyncDropsBytesThatReadsStillSee(SimulatedDisk.WriteBack order) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(order);
    append(disk, A, "x").fsync();
    disk.fsyncDirectory(DIRECTORY);
    append(disk, A, "y").failFsync();
    append(disk, A, "z").fsync();
    assertThat(disk.read(A)).asString(UTF_8).isEqualTo("xyz");
    assertThat(outcomes(disk)).containsOnly("a=x\0z");

    disk.writeAgain(A, 1, 2);
    disk.open(A).fsync();
    assertThat(outcomes(disk)).containsOnly("a=xyz");
  }

  @Test
  void inOrderLeavesPrefixes() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(IN_ORDER);
    append(disk, A, "xy");
    append(disk, B, "");
    assertThat(outcomes(disk)).containsOnly("", "a=", "a=x", "a=xy", "a= b=", "a=x b=", "a=xy b=");
  }

  @Test
  void anyOrderLeavesZerosAndLaterNamesWithoutEarlierOnes() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(ANY_ORDER);
    append(disk, A, "x");
    append(disk, B, "");
    disk.fsyncDirectory(Path.of("another"));
    assertThat(outcomes(disk)).contains("a=\0", "b=");
  }

  @Test
  void aNewDirectoryIsDurableOnlyAfterTheFsyncOfItsParent() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(ANY_ORDER);
    Path inner = DIRECTORY.resolve("inner");
    disk.createDirectory(inner);
    append(disk, inner.resolve("a"), "x").fsync();
    disk.fsyncDirectory(inner);
    assertThat(outcomes(disk)).containsOnly("", "a=x");

    disk.fsyncDirectory(DIRECTORY);
    assertThat(outcomes(disk)).containsOnly("a=x");
  }

  @ParameterizedTest
  @EnumSource
  void aRenameLeavesTheOldOrTheNewContent(SimulatedDisk.WriteBack order) throws IOException {
    SimulatedDisk disk = new SimulatedDisk(order);
    disk.add(A, "old".getBytes(UTF_8));
    append(disk, B, "new").fsync();
    disk.rename(B, A);
    assertThat(outcomes(disk))
        .contains("a=old", "a=new")
        .isSubsetOf("a=old", "a=new", "a=old b=new");
  }

  private static SimulatedDisk.Inode append(SimulatedDisk disk, Path file, String text) {
    SimulatedDisk.Inode inode = disk.open(file);
    inode.append(ByteBuffer.wrap(text.getBytes(UTF_8)), text.length());
    return inode;
  }

  /** The states after many power failures, each as "a=content b=content". */
  private static Set<String> outcomes(SimulatedDisk disk) throws IOException {
    Random random = new Random(1);
    Set<String> outcomes = new HashSet<>();
    for (int i = 0; i < 500; i++) {
      SimulatedDisk image = disk.afterPowerFailure(random);
      StringJoiner state = new StringJoiner(" ");
      for (Path file : image.files()) {
        state.add(file.getFileName() + "=" + new String(image.read(file), UTF_8));
      }
      outcomes.add(state.toString());
    }
    return outcomes;
  }
}
