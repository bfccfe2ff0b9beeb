package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.backup.BackupDirectory;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.SnapshotDecoding;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Scheduled backups, and BACKUP CREATE. {@code RestoreTest} has the way back. */
class BackupSchedulerTest {
  private static final Duration HOUR = Duration.ofHours(1);

  enum Fault {
    FULL_DISK("No space left on device"),
    NEARLY_FULL_DISK("which the data files need"),
    UNWRITABLE_DIRECTORY("ermission denied"),
    FLIPPED_BIT("the checksum does not match"),
    LOST_WRITE("the backup is incomplete"),
    FULL_HEAP("Java heap space");

    final String message;

    Fault(String message) {
      this.message = message;
    }
  }

  @TempDir Path directory;
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile Fault fault;
  private LocalEngine local;
  private LocalEngine.Client client;
  private BackupScheduler scheduler;

  private void start(Duration later, String... settings) {
    stop();
    local = new LocalEngine(HeapLimits.ofWholeHeap(), settings);
    local.engine.config().put(Settings.DIR, directory);
    local.clock.advance(later);
    scheduler = local.persistenceOn(new FaultyDisk()).backupScheduler();
    scheduler.start(new RefusingSource(local.parts().cluster().get().backupSource(), refusals));
    client = local.client();
  }

  @AfterEach
  void stop() {
    if (local != null) {
      local.engine.end();
      local.engine.tasks().close(60_000);
    }
  }

  private List<Path> backups() {
    try {
      return new BackupDirectory(Disk.real(), directory.resolve("backups")).list();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> numbers() {
    return backups().stream().map(path -> path.getFileName().toString().substring(11, 13)).toList();
  }

  private void awaitBackups(String... numbers) {
    Await.until(
        "the backups are " + List.of(numbers),
        () -> {
          local.engine.serverCron().tick();
          return numbers().equals(List.of(numbers)) && !scheduler.isWriting();
        });
  }

  private void awaitInfo(String field) {
    Await.until(
        field,
        () -> {
          local.engine.serverCron().tick();
          return client.send("INFO persistence").contains(field + "\r") && !scheduler.isWriting();
        });
  }

  @Test
  void theScheduleKeepsTheNewestAndContinuesAfterARestart() {
    start(Duration.ZERO, "backup-interval 3600", "backup-keep 2");
    awaitBackups("01");
    local.advance(HOUR);
    awaitBackups("02", "01");

    start(HOUR.plusMinutes(59), "backup-interval 3600", "backup-keep 2");
    awaitInfo("backup_age_sec:3540");
    local.advance(Duration.ofMinutes(1));
    awaitBackups("03", "02");

    assertThat(scheduler.figures().lastSuccessSeconds()).isEqualTo(local.clock.millis() / 1000);
  }

  @Test
  void minutesOfLoadingAreNoFailureButAnEndlessWaitIs() {
    refusals.set(3);
    start(Duration.ZERO, "backup-interval 3600");
    local.advance(Duration.ofMinutes(9));
    awaitBackups("01");
    assertThat(scheduler.figures().failures()).isZero();

    refusals.set(Integer.MAX_VALUE);
    local.advance(HOUR);
    awaitInfo("backup_consecutive_failures:1");
    assertThat(TestLogs.takeErrors()).singleElement().asString().contains("not caught up");
  }

  @Test
  void aBackupFromTheFutureNeitherStopsTheScheduleNorOutlivesNewerOnes() {
    start(Duration.ofDays(365), "backup-interval 3600", "backup-keep 1");
    awaitBackups("01");

    start(Duration.ZERO, "backup-interval 3600", "backup-keep 1");

    awaitBackups("02");
  }

  @Test
  void aDamagedBackupDoesNotCountAndIsNotDeleted() throws IOException {
    start(Duration.ZERO, "backup-interval 3600", "backup-keep 1");
    awaitBackups("01");
    Path snapshot = backups().get(0).resolve("dump.rdb");
    Files.write(snapshot, new byte[(int) Files.size(snapshot)]);

    start(Duration.ZERO, "backup-interval 3600", "backup-keep 1");

    awaitBackups("02", "01");
    assertThat(TestLogs.takeErrors())
        .singleElement()
        .asString()
        .contains("is damaged and will be ignored");
  }

  @ParameterizedTest
  @EnumSource
  void aFailureIsLoudDeletesNothingAndIsRetried(Fault injected) throws IOException {
    start(Duration.ZERO, "backup-interval 3600", "backup-keep 1");
    awaitBackups("01");

    fault = injected;
    local.advance(HOUR);
    awaitInfo("backup_consecutive_failures:1");
    assertThatThrownBy(scheduler::create).hasMessageContaining(injected.message);

    assertThat(TestLogs.takeErrors()).hasSize(2).allMatch(line -> line.contains(injected.message));
    assertThat(client.send("INFO persistence"))
        .contains("backup_age_sec:3600", "backup_failures:2");
    assertThat(directory.resolve("backups/temp-backup")).doesNotExist();
    StoredBackup.open(Disk.real(), backups().get(0)).verifyChecksums();
    assertThat(client.send("SET writes go-on")).isEqualTo("+OK");

    fault = null;
    local.advance(Duration.ofSeconds(10));
    awaitBackups("02");
    assertThat(scheduler.figures().consecutiveFailures()).isZero();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aBackupHasUsersAndSharedSettingsButNoSecretAndOnlyItsOwnerReadsIt() throws IOException {
    start(Duration.ZERO, "cluster-secret of-the-bus", "masterauth of-the-master");
    client.send("ACL SETUSER app on >of-the-user ~app:* +get");
    client.send("CONFIG SET maxmemory 1gb notify-keyspace-events KEA slowlog-max-len 5");
    client.sendWords("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1000000 2 3");

    StoredBackup backup = StoredBackup.open(Disk.real(), scheduler.create());

    assertThat(backup.users()).containsOnlyKeys("app", "default");
    assertThat(backup.settings())
        .hasSize(3)
        .allSatisfy((name, value) -> assertThat(value).isEqualTo(local.engine.config().text(name)));
    assertThat(mode(backup.directory())).isEqualTo("rwx------");
    for (String name : Disk.real().list(backup.directory())) {
      assertThat(mode(backup.directory().resolve(name))).isEqualTo("rw-------");
      assertThat(Files.readString(backup.directory().resolve(name), ISO_8859_1))
          .doesNotContain("of-the-");
    }
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void decodingFindsWhatChecksumsCannotAndStopsAtAValueThatDoesNotFit() throws IOException {
    start(Duration.ZERO);
    client.send("SETBIT large 80000000 1");
    StoredBackup good = StoredBackup.open(Disk.real(), scheduler.create());
    BackupWriter files = new BackupWriter(Disk.real(), directory.resolve("wrong"), bytes -> {});
    files.copySnapshot(good);
    files.configuration(List.of(), Map.of());
    StoredBackup wrong = files.finish(Instant.EPOCH, "1", 2, Origin.SINGLE_SERVER);

    assertThat(new SnapshotDecoding(bytes -> bytes < 100_000_000, () -> false).run(good)).isTrue();
    assertThat(new SnapshotDecoding(bytes -> bytes < 5_000_000, () -> false).run(good)).isFalse();
    assertThatThrownBy(() -> new SnapshotDecoding(bytes -> true, () -> false).run(wrong))
        .hasMessageContaining("after 1 of 2 keys");
  }

  @Test
  void aServerWithoutCurrentDataOrAPlaceOfItsOwnWritesNone() {
    String shared = directory.toString();
    MiniRedis.Builder builder = MiniRedis.builder().config("backup-dir", shared);
    try (MiniRedis inMemory = MiniRedis.builder().start();
        MiniRedis first = builder.start();
        MiniRedis second = builder.start();
        MiniRedis replica = builder.config("replicaof", "127.0.0.1 " + FreePorts.next()).start()) {
      assertThat(send(inMemory, "BACKUP CREATE")).contains("set dir or backup-dir");
      assertThat(send(inMemory, "CONFIG SET backup-interval 60")).contains("set dir or backup-dir");
      assertThat(send(replica, "BACKUP CREATE")).contains("no link to its master");
      assertThat(send(first, "BACKUP CREATE")).contains("backup-000001-");
      assertThat(send(second, "BACKUP CREATE")).contains("is used by another server");
    }
    assertThat(TestLogs.takeErrors()).hasSize(2);
  }

  private static String send(MiniRedis server, String command) {
    try (TestClient connection = new TestClient(server.port())) {
      return connection.send(command.split(" "));
    }
  }

  private record RefusingSource(BackupSource real, AtomicInteger refusals) implements BackupSource {
    @Override
    public String refusal() {
      return refusals.getAndDecrement() > 0 ? "not caught up" : real.refusal();
    }

    @Override
    public Origin origin() {
      return real.origin();
    }

    @Override
    public List<Setting<?>> changedSettings() {
      return real.changedSettings();
    }
  }

  /** The real disk, with the current {@link #fault}. */
  private final class FaultyDisk implements Disk {
    private final Disk real = Disk.real();

    @Override
    public Appender append(Path file) throws IOException {
      if (fault == Fault.UNWRITABLE_DIRECTORY) {
        throw new AccessDeniedException(file.toString(), null, "permission denied");
      }
      return new ForwardingAppender(real.append(file)) {
        @Override
        public void write(ByteBuffer bytes) throws IOException {
          if (fault == Fault.FULL_DISK) {
            throw new IOException("No space left on device");
          } else if (fault == Fault.FULL_HEAP) {
            throw new OutOfMemoryError("Java heap space");
          } else if (fault == Fault.FLIPPED_BIT && file.endsWith("users.acl")) {
            bytes.put(0, (byte) (bytes.get(0) ^ 1));
          } else if (fault == Fault.LOST_WRITE && file.endsWith("dump.rdb")) {
            bytes.position(bytes.limit());
          }
          super.write(bytes);
        }
      };
    }

    @Override
    public long usableBytes(Path place) {
      return fault == Fault.NEARLY_FULL_DISK ? 100 << 20 : Long.MAX_VALUE;
    }

    @Override
    public SeekableByteChannel read(Path file) throws IOException {
      return real.read(file);
    }

    @Override
    public void writeAgain(Path file, long from, long to) throws IOException {
      real.writeAgain(file, from, to);
    }

    @Override
    public boolean exists(Path file) {
      return real.exists(file);
    }

    @Override
    public long completedOperations() {
      return real.completedOperations();
    }

    @Override
    public Closeable lock(Path file) throws IOException {
      return real.lock(file);
    }

    @Override
    public List<String> list(Path place) throws IOException {
      return real.list(place);
    }

    @Override
    public void createDirectory(Path place) throws IOException {
      real.createDirectory(place);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      real.rename(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
      real.delete(file);
    }

    @Override
    public void forceDirectory(Path place) {}
  }
}
