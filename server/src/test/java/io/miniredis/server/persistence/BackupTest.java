package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** BACKUP, and the restore with {@code preload-file}. */
class BackupTest {
  @TempDir Path directory;
  private final List<LocalEngine> servers = new ArrayList<>();
  private LocalEngine local;
  private LocalEngine.Client client;

  @BeforeEach
  void start() throws IOException {
    restart();
  }

  @AfterEach
  void stop() {
    servers.forEach(server -> server.parts().persistence().end());
    servers.clear();
  }

  private void restart(String... settings) throws IOException {
    stop();
    local =
        new LocalEngine(
            Stream.concat(Stream.of("dir " + directory), Stream.of(settings))
                .toArray(String[]::new));
    client = local.client();
    servers.add(local);
    local.parts().persistence().prepare();
    local.parts().persistence().start();
  }

  private String backup(String subcommand) {
    String[] reply = {""};
    Await.until(
        "BACKUP replies",
        () -> {
          reply[0] = client.send("BACKUP " + subcommand);
          return !reply[0].equals(LocalEngine.Client.HELD);
        });
    return reply[0];
  }

  private void awaitState(String state) {
    Await.until("the backup is " + state, () -> backup("STATUS").contains(state));
  }

  private void startBackup() {
    assertThat(backup("START")).isEqualTo("+OK");
    awaitState("incrementing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"appendonly no", "appendonly yes"})
  void aRestoreHasTheDataOfTheSeal(String mode) throws IOException {
    restart(mode);
    client.send("SELECT 3");
    client.send("RPUSH list before");
    startBackup();
    client.send("RPUSH list during");
    String sealed = client.send("DEBUG DIGEST");
    assertThat(backup("SEAL")).isEqualTo("+OK");
    client.send("RPUSH list after");
    String latest = client.send("DEBUG DIGEST");

    restart(mode);
    assertThat(client.send("DEBUG DIGEST")).as("the server's own files").isEqualTo(latest);
    restart(mode, "preload-file aof:backupdir/appendonly.aof.manifest");
    assertThat(client.send("DEBUG DIGEST")).isEqualTo(sealed);
    restart(mode);
    assertThat(client.send("DEBUG DIGEST")).as("the restore lasts").isEqualTo(sealed);
  }

  @Test
  void theAppendOnlyFileMayEndMeanwhile() throws IOException {
    restart("appendonly yes");
    startBackup();
    client.send("INCR n");
    client.send("CONFIG SET appendonly no");
    Await.until("appending ends", () -> !local.parts().persistence().log().isAppending());
    client.send("INCR n");
    backup("SEAL");

    restart("preload-file aof:backupdir/appendonly.aof.manifest");
    assertThat(client.send("INCR n")).isEqualTo(":3");
  }

  @Test
  void onlyCompleteFilesAreListed() {
    startBackup();
    assertThat(backup("LIST")).contains("base.rdb").doesNotContain("incr.aof");
    assertThat(client.send("INFO persistence")).contains("backup_in_progress:1");
    assertThat(backup("START")).isEqualTo("-ERR A backup is in progress");
    assertThat(backup("CLEANUP")).isEqualTo("-ERR A backup is in progress");
    backup("SEAL");
    assertThat(backup("LIST")).contains("base.rdb", "incr.aof", "manifest");
    assertThat(backup("START")).startsWith("-ERR A sealed backup exists");
  }

  @Test
  void anAbortAndAShutdownLeaveNothingBehind() {
    startBackup();
    assertThat(backup("ABORT")).isEqualTo("+OK");
    assertThat(backup("STATUS")).contains("failed", "aborted");
    assertThat(local.engine.changeLog().isOn()).isFalse();
    startBackup();
    stop();
    assertThat(directory.resolve("backupdir")).isEmptyDirectory();
  }

  @Test
  void aBackupFromBeforeARestartStaysUntilItIsCleanedUp() throws IOException {
    startBackup();
    backup("SEAL");
    restart();
    assertThat(backup("START")).isEqualTo("-ERR The backup directory is not empty");
    assertThat(backup("CLEANUP")).isEqualTo("+OK");
    startBackup();
  }

  @Test
  void aSealedBackupExpires() {
    client.send("CONFIG SET backup-sealed-ttl 60");
    startBackup();
    backup("SEAL");
    local.advance(Duration.ofSeconds(60));
    local.engine.serverCron().tick();
    awaitState("idle");
    assertThat(directory.resolve("backupdir")).isEmptyDirectory();
  }

  @Test
  void aSealThatCannotBeWrittenFails() throws IOException {
    startBackup();
    Files.createDirectory(directory.resolve("backupdir/appendonly.aof.manifest"));
    assertThat(backup("SEAL")).startsWith("-ERR Backup failed");
    assertThat(backup("LIST")).isEqualTo("[]");
  }

  @Test
  void theAppendOnlyDirectoryIsNeverCleanedUp() throws IOException {
    restart("backupdirname appendonlydir");
    assertThat(backup("CLEANUP")).endsWith("must differ");
  }

  @Test
  void aPartlyCopiedBackupEndsTheStart() throws IOException {
    startBackup();
    client.send("INCR n");
    backup("SEAL");
    Files.writeString(directory.resolve("backupdir/appendonly.aof.1.incr.aof"), "");
    assertThatThrownBy(() -> restart("preload-file aof:backupdir/appendonly.aof.manifest"))
        .hasMessageContaining("the backup is incomplete");
  }

  @Test
  void aMissingPreloadFileEndsTheStart() {
    assertThatThrownBy(() -> restart("preload-file rdb:gone.rdb")).hasMessageContaining("gone.rdb");
  }

  @Test
  void theBackupOfAnotherServerIsNotCleanedUp() throws IOException {
    startBackup();
    backup("SEAL");
    LocalEngine other = new LocalEngine("dir " + directory, "dbfilename other.rdb");
    servers.add(other);
    other.parts().persistence().start();
    client = other.client();
    assertThat(backup("CLEANUP")).contains("used by another server");
    assertThat(directory.resolve("backupdir/appendonly.aof.manifest")).exists();
  }
}
