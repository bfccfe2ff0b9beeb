package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start loads the data in its directory, or fails with a line that names the file. */
@Tag("slow")
class DataDirectoryTest {
  private static final String AOF = "appendonly yes";
  private static final String NO_AOF = "appendonly no";
  private static final String WAIVER = "ignore-data-files ";

  @TempDir Path directory;
  @TempDir Path elsewhere;
  private final List<LocalEngine> engines = new ArrayList<>();

  @AfterEach
  void close() {
    engines.forEach(LocalEngine::close);
  }

  /**
   * A cell has the value that the start loads, "-" for no data, or "!" and the name in its error.
   * Each "+" adds a warning about a file that is left out.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # on disk                   | appendonly no | appendonly yes | bootstrap, no | bootstrap, yes
          nothing                     | -             | -              | -             | -
          empty files                 | -             | -              | -             | -
          snapshot                    | rdb           | rdb            | rdb           | rdb
          aof                         | !.manifest    | aof            | aof           | aof
          single file                 | !only.aof     | aof            | aof           | aof
          aof, older snapshot         | !.manifest    | aof            | aof           | aof
          aof, empty snapshot         | !.manifest    | aof            | aof           | aof
          aof, once started without   | !.manifest    | aof            | aof           | aof
          aof, newer snapshot         | new           | !dump.rdb      | new           | !dump.rdb
          aof, newer copied snapshot  | new           | !dump.rdb      | new           | !dump.rdb
          older copy of the aof       | new           | !dump.rdb      | new           | !dump.rdb
          emptied aof                 | new           | !dump.rdb      | new           | new
          aof turned on later         | !.manifest    | aof            | aof           | aof
          empty aof, copied snapshot  | rdb           | !dump.rdb      | rdb           | rdb
          both of Redis               | - +           | aof +          | !dump.rdb     | aof
          aof continued by Redis      | - +           | aof +          | !dump.rdb     | aof
          aof, snapshot of Redis      | -             | aof +          | -             | aof
          no manifest                 | !.base.rdb    | !.base.rdb     | !.base.rdb    | !.base.rdb
          no manifest, snapshot       | !.base.rdb    | !.base.rdb     | !.base.rdb    | !.base.rdb
          no manifest, newer snapshot | !.base.rdb    | !.base.rdb     | !.base.rdb    | !.base.rdb
          unlisted changes            | !1.incr.aof   | !1.incr.aof    | !1.incr.aof   | !1.incr.aof
          unlisted later changes      | !2.incr.aof   | !2.incr.aof    | !2.incr.aof   | !2.incr.aof
          unlisted base               | !1.base.rdb   | !1.base.rdb    | !1.base.rdb   | !1.base.rdb
          unlisted older changes      | !.manifest    | aof            | aof           | aof
          history                     | !.manifest    | aof            | aof           | aof
          interrupted rewrite         | !.manifest    | aof +          | aof +         | aof +
          manifest in dir             | !.manifest    | !.manifest     | !.manifest    | !.manifest
          manifest in dir, snapshot   | !.manifest    | !.manifest     | !.manifest    | !.manifest
          nested directory            | !.manifest    | !.manifest     | !.manifest    | !.manifest
          hidden single file          | !only.aof     | !only.aof      | !only.aof     | !only.aof
          other appenddirname         | !other        | !other         | !other        | !other
          other appendfilename        | !other.aof    | !other.aof     | !other.aof    | !other.aof
          single file of another name | !other.aof    | !other.aof     | !other.aof    | !other.aof
          other dbfilename            | - +           | - +            | - +           | - +
          renamed directory           | - +           | - +            | - +           | - +
          files of other programs     | -             | -              | -             | -
          aof without keys            | -             | -              | -             | -
          other aof without keys      | - +           | - +            | - +           | - +
          aof of another server       | -             | aof            | aof           | aof
          other aof of another server | -             | -              | -             | -
          stopped Redis               | - +           | aof +          | !dump.rdb     | aof
          raft log                    | !raft         | !raft          | -             | -
          raft log, snapshot          | !raft         | !raft          | rdb           | rdb
          raft never admitted         | -             | -              | -             | -
          """)
  void matrix(String onDisk, String no, String yes, String founderNo, String founderYes)
      throws IOException {
    prepare(onDisk);
    Map<Path, String> files = contents(directory);

    check(files, founderNo, () -> found(NO_AOF));
    check(files, founderYes, () -> found(AOF));
    check(files, no, () -> run(directory, List.of(NO_AOF), "GET k"));
    check(files, yes, () -> run(directory, List.of(AOF), "GET k"));
  }

  private void prepare(String onDisk) throws IOException {
    Path aofs = directory.resolve("appendonlydir");
    Path manifest = aofs.resolve("appendonly.aof.manifest");
    switch (onDisk) {
      case "nothing" -> {}
      case "empty files" -> run(AOF, "SAVE");
      case "snapshot" -> run(NO_AOF, "SET k rdb", "SAVE");
      case "aof" -> run(AOF, "SET k aof");
      case "single file" -> singleFile("appendonly.aof");
      case "aof, older snapshot" -> run(AOF, "SET k rdb", "SAVE", "SET k aof");
      case "aof, empty snapshot" -> run(AOF, "SAVE", "SET k aof");
      case "aof, once started without" -> {
        prepare("aof, older snapshot");
        run(directory, List.of(NO_AOF, waiverIn(refusal(NO_AOF))), "SAVE");
      }
      case "aof, newer snapshot" -> {
        run(AOF, "SET k aof", "SAVE");
        run(NO_AOF, "SET k new", "SAVE");
      }
      case "no manifest, newer snapshot" -> {
        prepare("aof, newer snapshot");
        Files.delete(manifest);
      }
      case "older copy of the aof", "emptied aof" -> {
        prepare("aof");
        Path changes = aofs.resolve("appendonly.aof.1.incr.aof");
        byte[] older = onDisk.startsWith("older") ? Files.readAllBytes(changes) : new byte[0];
        run(AOF, "SET k new", "SAVE");
        Files.write(changes, older);
      }
      case "aof, newer copied snapshot" -> {
        prepare("aof");
        run(elsewhere, List.of(AOF), "SET k new", "SAVE");
        Files.copy(elsewhere.resolve("dump.rdb"), directory.resolve("dump.rdb"));
      }
      case "aof turned on later" -> {
        prepare("snapshot");
        run(AOF, "SET k aof");
      }
      case "empty aof, copied snapshot" -> {
        run(elsewhere, List.of(NO_AOF), "SET k x", "SAVE", "SET k rdb", "SAVE");
        run(AOF);
        Files.copy(elsewhere.resolve("dump.rdb"), directory.resolve("dump.rdb"));
      }
      case "both of Redis" -> {
        Files.createDirectory(aofs);
        singleFile("appendonlydir/appendonly.aof.1.incr.aof");
        Files.writeString(manifest, "file appendonly.aof.1.incr.aof seq 1 type i\n");
        Files.writeString(
            directory.resolve("dump.rdb"),
            "REDIS0003\376\0\0\1a\1b\377",
            StandardCharsets.ISO_8859_1);
      }
      case "aof, snapshot of Redis" -> {
        prepare("aof");
        Files.writeString(
            directory.resolve("dump.rdb"),
            "REDIS0003\372\5ctime\0124102444800\376\0\0\1a\1b\377",
            StandardCharsets.ISO_8859_1);
      }
      case "aof continued by Redis" -> {
        prepare("aof, snapshot of Redis");
        Files.writeString(
            manifest, Files.readString(manifest).replaceAll("( type .).*|#.*\n", "$1"));
      }
      case "no manifest", "no manifest, snapshot" -> {
        prepare(onDisk.endsWith("snapshot") ? "aof, older snapshot" : "aof");
        Files.delete(manifest);
      }
      case "manifest in dir", "manifest in dir, snapshot" -> {
        prepare(onDisk.endsWith("snapshot") ? "aof, older snapshot" : "aof");
        for (Path file : contents(aofs).keySet()) {
          Files.move(file, directory.resolve(file.getFileName()));
        }
      }
      case "unlisted changes", "unlisted base" -> {
        prepare("aof");
        String line = Files.readAllLines(manifest).get(onDisk.endsWith("base") ? 1 : 0);
        Files.writeString(manifest, line.replaceAll(" checksum.*", "") + "\n");
      }
      case "unlisted later changes" -> {
        prepare("aof");
        singleFile("appendonlydir/appendonly.aof.2.incr.aof");
      }
      case "unlisted older changes" -> {
        prepare("unlisted later changes");
        Files.writeString(manifest, "file appendonly.aof.2.incr.aof seq 2 type i\n");
        Files.delete(aofs.resolve("appendonly.aof.1.base.rdb"));
      }
      case "history" -> {
        prepare("unlisted later changes");
        Files.writeString(
            manifest,
            Files.readString(manifest).replaceAll(" checksum.*", "")
                + "file appendonly.aof.2.incr.aof seq 2 type h\n");
      }
      case "interrupted rewrite" -> {
        prepare("unlisted later changes");
        Files.copy(
            aofs.resolve("appendonly.aof.1.base.rdb"), aofs.resolve("appendonly.aof.2.base.rdb"));
      }
      case "nested directory" -> {
        run(AOF);
        run(elsewhere, List.of(AOF), "SET k aof");
        Files.move(elsewhere.resolve("appendonlydir"), aofs.resolve("appendonlydir"));
      }
      case "hidden single file" -> {
        run(AOF);
        singleFile("appendonly.aof");
      }
      case "other appenddirname" -> run(directory, List.of(AOF, "appenddirname other"), "SET k 1");
      case "other appendfilename" ->
          run(directory, List.of(AOF, "appendfilename other.aof"), "SET k 1");
      case "single file of another name" -> singleFile("other.aof");
      case "other dbfilename" -> run("dbfilename other.rdb", "SET k 1", "SAVE");
      case "renamed directory" -> {
        prepare("aof");
        Files.move(aofs, directory.resolve("appendonlydir.damaged"));
      }
      case "files of other programs" -> {
        Files.writeString(directory.resolve("app.manifest"), "CACHE MANIFEST\n");
        Files.writeString(directory.resolve("notes.aof"), "notes\n");
      }
      case "aof without keys" -> run(AOF, "SET k 1", "DEL k", "BGREWRITEAOF");
      case "other aof without keys" -> run(directory, List.of(AOF, "appenddirname other"));
      case "aof of another server" ->
          run(directory, List.of(AOF, "port 7001", "dbfilename other.rdb"), "SET k aof");
      case "other aof of another server" ->
          run(
              directory,
              List.of(AOF, "port 7001", "dbfilename other.rdb", "appenddirname other"),
              "SET k 1");
      case "aof of another port" -> run(directory, List.of(AOF, "port 7001"), "SET k aof");
      case "aof of another dbfilename" ->
          run(directory, List.of(AOF, "dbfilename o.rdb"), "SET k aof");
      case "stopped Redis" -> {
        prepare("both of Redis");
        Files.writeString(
            directory.resolve("dump.rdb"),
            "REDIS0003\372\5ctime\0121700000100\376\0\0\1a\1b\377",
            StandardCharsets.ISO_8859_1);
      }
      case "zero-length snapshot" -> Files.createFile(directory.resolve("dump.rdb"));
      case "damaged snapshot" -> Files.writeString(directory.resolve("dump.rdb"), "REDIS0011?");
      case "damaged manifest", "damaged aof", "missing part" -> {
        prepare("aof, empty snapshot");
        Files.delete(directory.resolve("dump.rdb"));
        if (onDisk.endsWith("part")) {
          Files.delete(aofs.resolve("appendonly.aof.1.base.rdb"));
        } else {
          Files.writeString(
              onDisk.endsWith("aof") ? aofs.resolve("appendonly.aof.1.incr.aof") : manifest,
              "damage\n");
        }
      }
      case "damaged single file" ->
          Files.writeString(directory.resolve("appendonly.aof"), "damage\n");
      case "interrupted restore" -> Files.createFile(directory.resolve(PendingRestore.INCOMPLETE));
      case "raft never admitted" -> Files.createDirectories(directory.resolve("raft/log"));
      case "raft log" -> {
        prepare("raft never admitted");
        Files.writeString(directory.resolve("raft/member"), "format 1\n");
      }
      case "raft log, snapshot" -> {
        prepare("snapshot");
        prepare("raft log");
      }
      default -> throw new IllegalArgumentException(onDisk);
    }
  }

  /**
   * Every refusal because of a data file. The last column has the value after a start with the
   * waiver that the message ends with, "-" for no data, or "!" if there is no waiver.
   */
  @ParameterizedTest(name = "{0}, {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          aof                         | appendonly no  | appendonly is off       | -
          single file                 | appendonly no  | appendonly is off       | -
          aof of another port         | appendonly no  | appendonly is off       | -
          aof of another dbfilename   | appendonly no  | appendonly is off       | -
          aof, older snapshot         | appendonly no  | newer than the snapshot | rdb
          no manifest, snapshot       | appendonly no  | has no manifest         | rdb
          aof, newer snapshot         | appendonly yes | snapshot is newer       | new
          empty aof, copied snapshot  | appendonly yes | would load the empty    | rdb
          no manifest                 | appendonly no  | has no manifest         | -
          no manifest, snapshot       | appendonly yes | has no manifest         | rdb
          unlisted later changes      | appendonly yes | does not list           | aof
          manifest in dir             | appendonly yes | in the wrong directory  | -
          nested directory            | appendonly yes | in the wrong directory  | -
          hidden single file          | appendonly yes | hidden by another       | -
          other appenddirname         | appendonly yes | do not name             | -
          other appendfilename        | appendonly yes | do not name             | -
          single file of another name | appendonly no  | do not name             | -
          zero-length snapshot        | appendonly no  | restore a backup        | -
          damaged snapshot            | appendonly no  | restore a backup        | -
          damaged snapshot            | appendonly yes | restore a backup        | -
          damaged manifest            | appendonly yes | Invalid AOF manifest    | -
          damaged aof                 | appendonly yes | Bad file format         | -
          damaged single file         | appendonly yes | Bad file format         | -
          missing part                | appendonly yes | listed in the manifest  | -
          raft log                    | appendonly no  | Raft log                | !
          raft log, snapshot          | appendonly yes | Raft log                | !
          interrupted restore         | appendonly no  | restore was interrupted | !
          nothing                     | preload-file rdb:x | preload-file names it | !
          """)
  void refusalsAndTheirWaivers(String onDisk, String setting, String problem, String value)
      throws IOException {
    prepare(onDisk);
    Map<Path, String> before = contents(directory);

    String message = refusal(setting);

    assertThat(message).contains(problem).hasLineCount(1);
    assertThat(contents(directory)).isEqualTo(before);
    if (value.equals("!")) {
      assertThat(message).doesNotContain(WAIVER);
      return;
    }
    String waiver = waiverIn(message);
    assertThat(refusal(setting, waiver.replaceAll("@.*", "@00000000"))).isEqualTo(message);
    List<String> settings = List.of(setting, waiver);
    for (int start = 0; start < 2; start++) {
      assertThat(run(directory, settings, "GET k")).isEqualTo(value.equals("-") ? "nil" : value);
    }

    run(directory, settings, "SET k later", "SAVE", "CONFIG SET appendonly yes", "BGREWRITEAOF");

    String name = waiver.substring(WAIVER.length(), waiver.indexOf('@')).replace(".manifest", "");
    before
        .keySet()
        .removeIf(file -> !file.toString().startsWith(directory.resolve(name).toString()));
    assertThat(before).isNotEmpty();
    assertThat(contents(directory).values()).containsAll(before.values());
    TestLogs.takeWarnings();
  }

  @Test
  void aWaivedSnapshotOutlastsTheNextSave() throws IOException {
    prepare("aof, newer snapshot");
    String waiver = refusal(AOF).replaceAll(".*(" + WAIVER + "dump.rdb@\\w+).*", "$1");

    assertThat(run(directory, List.of(AOF, waiver), "SAVE", "GET k")).isEqualTo("aof");

    assertThat(run("preload-file rdb:dump.rdb.ignored.1", "GET k")).isEqualTo("new");
  }

  @Test
  void aWaiverThatStaysWaivesNothingElse() throws IOException {
    prepare("aof");
    String waiver = waiverIn(refusal(NO_AOF));
    TestLogs.takeWarnings();

    assertThat(run(directory, List.of(AOF, waiver), "APPEND k +", "GET k")).isEqualTo("aof+");

    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("has no effect");
    assertThat(waiverIn(refusal(NO_AOF, waiver))).isNotEqualTo(waiver);
  }

  @Test
  void theWaiversOfSeveralFilesAddUp() throws IOException {
    prepare("other appenddirname");
    singleFile("other.aof");

    String both = waiverIn(refusal(NO_AOF, waiverIn(refusal(NO_AOF))));

    assertThat(run(both, "GET k")).isEqualTo("nil");
  }

  @Test
  void noWaiverOpensARaftLog() throws IOException {
    prepare("damaged snapshot");
    String waiver = waiverIn(refusal(NO_AOF));
    prepare("raft log");
    Map<Path, String> before = contents(directory);

    assertThat(refusal(waiver)).contains("Raft log");
    assertThat(contents(directory)).isEqualTo(before);
  }

  @Test
  void aNewMemberTakesAWaiverToo() throws IOException {
    prepare("both of Redis");
    String message = catchThrowable(() -> found(NO_AOF)).getMessage();

    assertThat(found(waiverIn(message))).isEqualTo("nil");
    assertThat(directory.resolve("appendonlydir.ignored.1/appendonly.aof.manifest")).exists();
  }

  @Test
  void aSnapshotOfLengthZeroDoesNotStopAServerWithAnAppendOnlyFile() throws IOException {
    prepare("zero-length snapshot");

    assertThat(run(AOF, "GET k")).isEqualTo("nil");
    run(AOF, "SET k aof");
    assertThat(run(AOF, "GET k")).isEqualTo("aof");
  }

  private String refusal(String... settings) {
    Throwable thrown = catchThrowable(() -> run(directory, List.of(settings)));
    assertThat(thrown).isInstanceOf(DataException.class);
    return thrown.getMessage();
  }

  private static String waiverIn(String message) {
    return message.substring(message.lastIndexOf(WAIVER));
  }

  private interface Start {
    String value() throws IOException;
  }

  private void check(Map<Path, String> files, String cell, Start start) throws IOException {
    assertThat(contents(directory)).as("the starts so far have changed no file").isEqualTo(files);
    TestLogs.takeWarnings();
    if (cell.startsWith("!")) {
      assertThatThrownBy(start::value)
          .isInstanceOf(DataException.class)
          .message()
          .hasLineCount(1)
          .startsWith(directory.toString())
          .containsIgnoringCase("move")
          .matches("[^ ]*\\Q" + cell.substring(1) + "\\E.*");
      assertThat(contents(directory)).isEqualTo(files);
    } else {
      assertThat(start.value()).isEqualTo(cell.startsWith("-") ? "nil" : cell.split(" ")[0]);
      assertThat(TestLogs.takeWarnings()).as(cell).hasSize(cell.replaceAll("[^+]", "").length());
    }
  }

  @Test
  void aSnapshotWithWhatARepairRemovesIsKept() throws IOException {
    prepare("aof");
    Path changes = directory.resolve("appendonlydir/appendonly.aof.1.incr.aof");
    int before = Files.readAllBytes(changes).length;
    run(AOF, "SET k new", "SAVE");
    AofTail tail = new AofTail(Disk.real(), changes, before);
    tail.keepAside();
    tail.cut();

    assertThat(run(AOF, "SAVE", "GET k")).isEqualTo("aof");

    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("dump.rdb.newer.1"));
    assertThat(run("preload-file rdb:dump.rdb.newer.1", "GET k")).isEqualTo("new");
  }

  @Test
  void aReplicaDecidesAsAnyServer() throws IOException {
    prepare("raft log, snapshot");

    assertThatThrownBy(() -> run("replicaof 127.0.0.1 1"))
        .hasMessageContainingAll("Raft log", "new directory", "Back to one server");
  }

  @Test
  void preloadFileOverridesAllButARaftLog() throws IOException {
    prepare("manifest in dir, snapshot");
    String preload = "preload-file rdb:dump.rdb";

    assertThat(found(preload)).isEqualTo("rdb");
    assertThat(run(preload, "GET k")).isEqualTo("rdb");
    prepare("raft log");
    assertThatThrownBy(() -> run(preload)).hasMessageContaining("Raft log");
  }

  @Test
  void theFilesOfARunningServerAreItsOwn() throws IOException {
    LocalEngine other = engine("dir " + directory, AOF, "dbfilename theirs.rdb");
    Persistence running = other.persistenceOn(Disk.real());
    running.prepare();
    running.start();
    other.client().send("SET k theirs");
    running.log().flush();

    assertThat(run(NO_AOF, "GET k")).isEqualTo("nil");
    assertThatThrownBy(() -> found(AOF)).hasMessageContaining("another server is still writing");
    assertThat(run(directory, List.of(AOF, "appenddirname own"), "GET k")).isEqualTo("nil");
    running.disableSaveAtEnd();
    running.end();
  }

  @Test
  void aPowerCutDuringTheFirstRewriteLeavesNothingThatStopsTheStart() throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    CrashingDisk disk = new CrashingDisk();
    run(disk, directory, List.of(NO_AOF), "SET k rdb", "SAVE");
    List<Disk> images = new ArrayList<>();
    disk.hook(() -> images.add(disk.image(random)));
    run(disk, directory, List.of(AOF));

    assertThat(images).hasSizeGreaterThan(5);
    for (Disk image : images) {
      assertThat(run(image, directory, List.of(AOF), "GET k")).isEqualTo("rdb");
    }
  }

  @ParameterizedTest(name = "{0}, {1}, {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          aof, older snapshot   | appendonly no             | CONFIG SET appendonly yes
          aof, older snapshot   | appendonly no             | BGREWRITEAOF
          aof, older snapshot   | preload-file rdb:dump.rdb | CONFIG SET appendonly yes
          no manifest, snapshot | appendonly no             | CONFIG SET appendonly yes
          """)
  void aRewriteSetsFilesAsideOnceThatWereNotLoaded(String onDisk, String setting, String command)
      throws IOException {
    prepare(onDisk);
    List<String> before = List.copyOf(contents(directory.resolve("appendonlydir")).values());

    run(
        directory,
        setting.equals(NO_AOF) ? List.of(setting, waiverIn(refusal(setting))) : List.of(setting),
        command,
        "CONFIG SET appendonly no",
        "CONFIG SET appendonly yes",
        "BGREWRITEAOF");

    Path aside = directory.resolve("appendonlydir.replaced-1");
    assertThat(contents(aside).values()).containsExactlyElementsOf(before);
    assertThat(TestLogs.takeWarnings())
        .filteredOn(line -> line.contains(aside.toString()))
        .hasSize(1);
    assertThat(run(AOF, "BGREWRITEAOF", "GET k")).isEqualTo("rdb");
    assertThat(directory.resolve("appendonlydir.replaced-2")).doesNotExist();
  }

  @Test
  void theFilesThatPreloadFileReplacesCanBeLoadedAgain() throws IOException {
    prepare("aof, older snapshot");

    run(directory, List.of(AOF, "preload-file rdb:dump.rdb"));

    assertThat(TestLogs.takeWarnings()).singleElement().asString().contains("replaced-1");
    Files.move(directory.resolve("appendonlydir.replaced-1"), elsewhere.resolve("appendonlydir"));
    assertThat(run(elsewhere, List.of(AOF), "GET k")).isEqualTo("aof");
  }

  @Test
  void aRewriteDoesNotOverwriteTheFilesWhoseNamesItReuses() throws IOException {
    prepare("interrupted rewrite");
    Map<Path, String> before = contents(directory.resolve("appendonlydir"));
    before.keySet().removeIf(file -> !file.getFileName().toString().contains(".2."));

    run(AOF, "BGREWRITEAOF");

    assertThat(contents(directory.resolve("appendonlydir.replaced-1")).values())
        .hasSize(2)
        .containsExactlyElementsOf(before.values());
    assertThat(TestLogs.takeWarnings()).hasSize(2);
  }

  @Test
  void aPowerCutWhileFilesAreReplacedKeepsThemAndStopsNoStart() throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    CrashingDisk disk = new CrashingDisk();
    run(disk, directory, List.of(AOF), "SET k rdb", "SAVE", "SET k aof");
    String refusal = catchThrowable(() -> run(disk, directory, List.of(NO_AOF))).getMessage();
    LocalEngine local = engine("dir " + directory, NO_AOF, waiverIn(refusal));
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    List<Disk> images = new CopyOnWriteArrayList<>();
    Path base = directory.resolve("appendonlydir/temp-appendonly.aof-base");
    AtomicBoolean hasWritten = new AtomicBoolean();
    disk.hook(() -> {
      if (disk.exists(base) && hasWritten.compareAndSet(false, true)) {
        local.client().send("SET during rewrite");
        Await.until("it is written", () -> persistence.log().file().pending() == 0);
      }
      images.add(disk.image(random));
    });
    local.client().send("CONFIG SET appendfsync always appendonly yes");
    awaitJobs(local, persistence);
    disk.hook(() -> {});
    persistence.disableSaveAtEnd();
    persistence.end();

    Path kept = directory.resolve("appendonlydir.replaced-1/appendonly.aof.manifest");
    assertThat(hasWritten).isTrue();
    for (Disk image : images) {
      String value = run(image, directory, List.of(AOF), "GET k");
      assertThat(value).isIn(image.exists(kept) ? List.of("aof", "rdb") : List.of("aof"));
    }
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("interrupted its rewrite"));
  }

  private static void awaitJobs(LocalEngine local, Persistence persistence) {
    Await.until(
        "no job is running",
        () -> {
          local.engine.serverCron().tick();
          PersistenceInfo info = persistence.info();
          return !info.isRewriting() && !info.isRewriteScheduled();
        });
  }

  private void singleFile(String name) throws IOException {
    Files.writeString(directory.resolve(name), "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\naof\r\n");
  }

  private static Map<Path, String> contents(Path root) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file :
          all.filter(Files::isRegularFile)
              .filter(it -> !it.toString().endsWith(".reserve"))
              .toList()) {
        files.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return files;
  }

  /** The value that a member would bootstrap its group with. */
  private String found(String setting) throws IOException {
    LocalEngine local = engine("dir " + directory, setting);
    local.persistenceOn(Disk.real()).initialData().load();
    return local.client().send("GET k");
  }

  private String run(String setting, String... commands) throws IOException {
    return run(directory, List.of(setting), commands);
  }

  private String run(Path dir, List<String> settings, String... commands) throws IOException {
    return run(Disk.real(), dir, settings, commands);
  }

  private LocalEngine engine(String... settings) {
    LocalEngine local = new LocalEngine(settings);
    engines.add(local);
    local.clock.advance(Duration.ofSeconds(engines.size()));
    return local;
  }

  /** Runs a server, a second after the last one. Returns its last reply. */
  private String run(Disk disk, Path dir, List<String> settings, String... commands)
      throws IOException {
    String[] all = Stream.concat(Stream.of("dir " + dir), settings.stream()).toArray(String[]::new);
    LocalEngine local = engine(all);
    Persistence persistence = local.persistenceOn(disk);
    try {
      persistence.prepare();
      persistence.start();
      String reply = "";
      for (String command : commands) {
        if (command.equals("SAVE")) {
          assertThat(persistence.trySave()).isTrue();
        } else {
          reply = local.client().send(command);
          if (command.matches("BGREWRITEAOF|CONFIG SET appendonly .*")) {
            awaitJobs(local, persistence);
          }
        }
      }
      return reply;
    } finally {
      persistence.disableSaveAtEnd();
      persistence.end();
    }
  }
}
