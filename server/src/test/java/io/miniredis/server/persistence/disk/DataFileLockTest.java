package io.miniredis.server.persistence.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class DataFileLockTest {
  private static final long SELF = ProcessHandle.current().pid();

  @TempDir Path directory;

  private Path data() {
    return directory.resolve("dump.rdb");
  }

  /** The file that the operating system locks. */
  private Path file() {
    return directory.resolve(".dump.rdb.lock");
  }

  private static MiniRedis.Builder server(Path directory) {
    return MiniRedis.builder().port(0).config("dir", directory.toString());
  }

  private static void assertInUse(Path file, long process) {
    assertThatThrownBy(() -> DataFileLock.acquire(file))
        .isInstanceOf(IOException.class)
        .hasMessage(
            file
                + " is used by another server, of process "
                + process
                + ": give each server its own 'dir' or file name");
  }

  @Test
  void oneServerAtATimeMayWriteAFile() throws IOException {
    try (DataFileLock held = DataFileLock.acquire(data())) {
      assertThat(held).isNotNull();
      assertThat(Files.readString(file())).isEqualTo(SELF + "\n");
      assertInUse(data(), SELF);
      assertInUse(
          directory.resolve("..").resolve(directory.getFileName()).resolve("dump.rdb"), SELF);
    }
    assertThat(file()).doesNotExist();
    DataFileLock.acquire(data()).close();
  }

  /** A process that holds the lock until its input ends. */
  static final class Holder {
    public static void main(String[] args) throws Exception {
      try (DataFileLock held = DataFileLock.acquire(Path.of(args[0]))) {
        System.out.println(held == null ? "none" : "held");
        System.in.read();
      } catch (IOException e) {
        System.out.println("refused");
        throw e;
      }
    }
  }

  private Launcher holder() {
    String classPath = Launcher.classPathOf(Holder.class, DataFileLock.class, Logger.class);
    return Launcher.java("-cp", classPath, Holder.class.getName(), data()).separateErrors();
  }

  @Test
  void anotherProcessIsReportedAndItsEndReleasesTheLock() throws Exception {
    try (ChildProcess process = holder().start()) {
      assertThat(process.nextLine()).isEqualTo("held");
      assertInUse(data(), process.pid());
      assertInUse(data(), process.pid());
      process.kill();
      assertThat(file()).as("left by the killed process").exists();
      DataFileLock.acquire(data()).close();
    }
  }

  /** A process loses a lock when it closes any channel to the file. */
  @Test
  void aFailedLockInTheSameProcessDoesNotReleaseTheLock() throws Exception {
    try (DataFileLock held = DataFileLock.acquire(data())) {
      assertThat(held).isNotNull();
      assertInUse(data(), SELF);
      assertThat(holder().tryRun().status()).isNotZero();
    }
  }

  @Test
  void aServerStillHasItsLockAfterItHasSearchedAndWrittenItsDirectory() throws Exception {
    try (MiniRedis server = server(directory).config("appendonly", "yes").start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("SAVE")).isEqualTo("+OK");
      try (ChildProcess other = holder().start()) {
        assertThat(other.nextLine()).isEqualTo("refused");
      }
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aServerStillHasItsLockAfterItsApplicationHasReadAllFiles() throws Exception {
    try (MiniRedis _ = server(directory).start();
        Stream<Path> files = Files.walk(directory)) {
      for (Path each : files.filter(Files::isRegularFile).toList()) {
        Files.readAllBytes(each);
      }
      for (int attempt = 0; attempt < 2; attempt++) {
        try (ChildProcess other = holder().start()) {
          assertThat(other.nextLine()).isEqualTo("refused");
        }
      }
    }
    try (ChildProcess other = holder().start()) {
      assertThat(other.nextLine()).isEqualTo("held");
    }
  }

  @Test
  void aCopyOfTheLockFileOfARunningServerLocksNothing(@TempDir Path copy) throws Exception {
    try (ChildProcess process = holder().start()) {
      assertThat(process.nextLine()).isEqualTo("held");
      Files.writeString(copy.resolve(file().getFileName()), process.pid() + "\n");
      DataFileLock.acquire(copy.resolve("dump.rdb")).close();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theIdOfAKilledServerMayBelongToThisProcessOrToOneOfItsThreads() throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        Files.writeString(file(), thread.getFileName() + "\n");
        DataFileLock.acquire(data()).close();
      }
    }
  }

  @Test
  void theIdOfAKilledServerMayBelongToAProcessThatReadsTheLockFile() throws Exception {
    Files.writeString(file(), SELF + "\n");
    try (var _ = Files.newInputStream(file());
        ChildProcess other = holder().start()) {
      assertThat(other.nextLine()).isEqualTo("held");
    }
  }

  @Test
  void aFileThatCannotBeLockedIsUsedWithAWarning() throws IOException {
    Files.createDirectory(file());
    try (DataFileLock held = DataFileLock.acquire(data())) {
      assertThat(held).isNotNull();
      assertThat(TestLogs.takeWarnings())
          .hasSize(1)
          .first()
          .asString()
          .contains("cannot be locked");
      assertInUse(data(), SELF);
    }
    assertThat(file()).isDirectory();
  }

  @Test
  void serversMayShareADirectoryButNoFile() throws IOException {
    MiniRedis.Builder second = server(directory).config("dbfilename", "second.rdb");
    try (MiniRedis one = server(directory).start();
        MiniRedis two = second.config("appendonly", "yes").start();
        MiniRedis three = server(directory).config("save", "").start();
        TestClient client = new TestClient("127.0.0.1", three.port())) {
      assertThat(List.of(one.port(), two.port())).doesNotHaveDuplicates();
      assertThat(client.send("SAVE")).startsWith("-ERR");
      assertThat(TestLogs.takeErrors()).singleElement().asString().contains("another server");
      assertThat(client.send("CONFIG", "SET", "appendonly", "yes"))
          .contains("appendonlydir is used by another server");
    }
  }

  @Test
  void aSecondServerFailsAndChangesNoFiles() throws IOException {
    Files.write(
        directory.resolve("dump.rdb"), "REDIS0003\377".getBytes(StandardCharsets.ISO_8859_1));
    try (MiniRedis first = server(directory).config("appendonly", "no").start();
        TestClient client = new TestClient("127.0.0.1", first.port())) {
      assertThatThrownBy(() -> server(directory).config("appendonly", "yes").start())
          .isInstanceOf(UncheckedIOException.class)
          .cause()
          .hasMessageContaining(data() + " is used by another server");
      assertThat(directory.resolve("appendonlydir")).doesNotExist();
      assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
    }
    server(directory).start().close();
  }

  @Test
  void aServerWithoutPersistenceLocksNothing() {
    try (MiniRedis first = MiniRedis.start();
        MiniRedis second = MiniRedis.start()) {
      assertThat(first.port()).isNotEqualTo(second.port());
      assertThat(Path.of(".dump.rdb.lock")).doesNotExist();
    }
  }

  @Test
  void aFailedStartReleasesTheLock() throws IOException {
    Files.writeString(directory.resolve("dump.rdb"), "What is this?");
    assertThatThrownBy(() -> server(directory).start()).hasMessageContaining("not an RDB file");
    assertThat(file()).doesNotExist();
    DataFileLock.acquire(data()).close();
  }

  @Test
  void theLockFollowsTheSetting() throws IOException {
    Path next = Files.createDirectory(directory.resolve("next"));
    Path taken = Files.createDirectory(directory.resolve("taken"));
    try (MiniRedis first = server(directory).config("enable-protected-configs", "yes").start();
        DataFileLock other = DataFileLock.acquire(taken.resolve("dump.rdb"));
        TestClient client = new TestClient("127.0.0.1", first.port())) {
      assertThat(other).isNotNull();
      assertThat(client.send("CONFIG", "SET", "dir", next.toString())).isEqualTo("+OK");
      assertInUse(next.resolve("dump.rdb"), SELF);
      DataFileLock.acquire(data()).close();
      assertThat(client.send("CONFIG", "SET", "dir", taken.toString()))
          .startsWith("-ERR CONFIG SET failed (possibly related to argument 'dir')")
          .contains(taken.resolve("dump.rdb") + " is used by another server");
      assertThat(client.send("CONFIG", "GET", "dir")).contains(next.toString());
      assertInUse(next.resolve("dump.rdb"), SELF);
    }
    DataFileLock.acquire(next.resolve("dump.rdb")).close();
  }

  @Test
  void theAppendOnlyFileStaysLockedWhereItIs() throws IOException {
    Path next = Files.createDirectory(directory.resolve("next"));
    Path appendOnly = directory.resolve("appendonlydir");
    try (MiniRedis first =
            server(directory)
                .config("enable-protected-configs", "yes")
                .config("appendonly", "yes")
                .start();
        TestClient client = new TestClient("127.0.0.1", first.port())) {
      assertThat(client.send("CONFIG", "SET", "dir", next.toString())).isEqualTo("+OK");
      assertInUse(next.resolve("dump.rdb"), SELF);
      assertInUse(appendOnly, SELF);
    }
    DataFileLock.acquire(appendOnly).close();
  }
}
