package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.testing.TestLogs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a single server loads in each state of its snapshot and its append-only file. {@link
 * DataDirectoryTest} has the files that are damaged or out of place, and the members of a group.
 */
@Tag("slow")
class DirectoryStatesTest {
  private static final Pattern WAIVER = Pattern.compile("ignore-data-files [^ ]+@\\p{XDigit}+");
  private static final Map<String, String> REFUSALS =
      Map.of(
          "!off", "appendonly is off and there is no snapshot",
          "!aof", "this append-only file is newer than the snapshot",
          "!rdb", "this snapshot is newer than the append-only file",
          "!empty", "would load the empty append-only file",
          "!unclear", "it is unclear whether to load this snapshot or the append-only file",
          "!name", "the settings do not name this append-only file");

  @TempDir Path directory;
  private DirectoryHistory history;

  @BeforeEach
  void begin() {
    history = new DirectoryHistory(directory);
  }

  @AfterEach
  void close() throws IOException {
    history.close();
    TestLogs.takeWarnings();
  }

  /**
   * A row has the {@linkplain DirectoryHistory#play steps} that lead to a state, and the outcome of
   * a start with {@code appendonly} unset, yes and no: the writes that it serves, or its refusal.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # steps                                               | unset    | yes    | no
          rm-all                                                | -        | -      | -
          # one file
          no a stop                                             | a        | a      | a
          redis-snapshot                                        | r        | r      | r
          unset a crash                                         | a        | a      | !off
          unset a NOSAVE                                        | a        | a      | !off
          unset a stop rm-snapshot                              | a        | a      | !off
          unset crash                                           | -        | -      | -
          unset crash zeros                                     | -        | -      | -
          # both, and the snapshot has all writes
          unset a stop                                          | a        | a      | a
          yes a stop                                            | a        | a      | a
          unset a SAVE crash                                    | a        | a      | a
          unset a SAVE crash zeros                              | a        | a      | a
          unset a stop unset NOSAVE                             | a        | a      | a
          unset a stop no stop no stop                          | a        | a      | a
          unset a SAVE crash no stop                            | a        | a      | a
          unset a stop unset OFF stop                           | a        | a      | a
          no a stop unset NOSAVE                                | a        | a      | a
          no a stop unset crash                                 | a        | a      | a
          no a SAVE REWRITE NOSAVE                              | a        | a      | a
          no a stop unset NOSAVE no stop                        | a        | a      | a
          # the append-only file is newer
          unset a SAVE b crash                                  | ab       | ab     | !aof
          unset a SAVE b crash zeros                            | ab       | ab     | !aof
          unset a SAVE b NOSAVE                                 | ab       | ab     | !aof
          yes a SAVE b crash                                    | ab       | ab     | !aof
          unset SAVE a crash                                    | a        | a      | !aof
          unset a stop unset b crash                            | ab       | ab     | !aof
          unset a SAVE b REWRITE crash                          | ab       | ab     | !aof
          unset a SAVE b OFF crash                              | ab       | ab     | !aof
          no a stop unset b crash                               | ab       | ab     | !aof
          no a SAVE b ON crash                                  | ab       | ab     | !aof
          redis-snapshot unset a crash                          | ar       | ar     | !aof
          redis-snapshot unset a REWRITE b crash                | abr      | abr    | !aof
          # the snapshot is newer
          unset a stop no b stop                                | ab       | !rdb   | ab
          unset a stop no b SAVE crash                          | ab       | !rdb   | ab
          unset a OFF b stop                                    | ab       | !rdb   | ab
          unset a SAVE crash no b stop                          | !rdb     | !rdb   | ab
          unset a disk-fails b stop                             | !rdb     | !rdb   | ab
          unset a disk-fails b SAVE crash                       | !rdb     | !rdb   | ab
          unset a disk-fails b SAVE disk-recovers c crash       | abc      | abc    | !aof
          unset a b SAVE crash tear                             | !rdb     | !rdb   | ab
          yes a b stop tear                                     | !rdb     | !rdb   | ab
          yes a b stop tear zeros                               | !rdb     | !rdb   | ab
          yes a b stop tear no stop                             | !rdb     | !rdb   | ab
          yes a b stop check-aof                                | a        | a      | ab
          unset a b SAVE crash check-aof                        | a        | a      | ab
          # a snapshot was copied in after a clean stop
          unset a SAVE backup b stop restore                    | a        | ab     | !aof
          unset a SAVE backup b REWRITE stop restore            | a        | ab     | !aof
          unset a SAVE backup b SAVE restore NOSAVE             | a        | ab     | !aof
          no x stop backup rm-all unset a stop restore          | x        | a      | !aof
          no x stop backup rm-all unset a NOSAVE restore        | x        | a      | !aof
          no x stop backup rm-all unset stop restore            | x        | !empty | x
          no x stop backup rm-all years-earlier unset a stop restore | x   | !rdb   | x
          unset a stop redis-snapshot                           | r        | a      | !aof
          years-earlier unset a stop redis-snapshot             | r        | a      | r
          unset a SAVE backup b stop restore rm-hidden          | a        | ab     | !aof
          unset a SAVE backup FLUSHALL stop restore             | a        | !empty | !aof
          unset a stop redis-snapshot unset b crash             | br       | br     | !aof
          # or after a crash
          no x stop backup rm-all unset a crash restore         | !unclear | a      | !aof
          no x stop backup rm-all years-earlier unset a crash restore | !rdb | !rdb | x
          no x stop backup rm-all unset crash restore           | x        | !empty | x
          unset a crash redis-snapshot                          | !unclear | a      | !aof
          unset a stop unset crash redis-snapshot               | !unclear | a      | !aof
          years-earlier unset a crash redis-snapshot            | !unclear | a      | !aof
          unset a SAVE backup b SAVE crash restore              | !unclear | ab     | !aof
          unset a SAVE backup FLUSHALL crash restore            | !unclear | -      | !aof
          unset a SAVE backup b crash restore                   | ab       | ab     | !aof
          # Redis wrote the append-only file
          redis-stop                                            | !unclear | r      | r
          redis-stop no stop                                    | !unclear | r      | r
          redis-stop no a stop                                  | !unclear | !rdb   | ar
          redis-stop rm-snapshot                                | r        | r      | !off
          redis-stop yes a stop                                 | ar       | ar     | ar
          redis-stop yes a SAVE b crash                         | abr      | abr    | !aof
          redis-stop rm-snapshot unset a crash                  | ar       | ar     | !off
          # a version that recorded no clean stop wrote it
          old-snapshot                                          | a        | a      | a
          old-stop                                              | a        | a      | a
          old-crash                                             | ab       | ab     | !aof
          old-crash-after-rewrite                               | abc      | abc    | !aof
          old-stale-aof                                         | ab       | !rdb   | ab
          old-fork                                              | ac       | !rdb   | ac
          years-earlier no x stop backup old-stop restore       | a        | a      | !aof
          years-earlier old-crash redis-snapshot                | !unclear | ab     | !aof
          old-stop no stop                                      | a        | a      | a
          old-crash unset c crash                               | abc      | abc    | !aof
          old-stop unset b stop redis-snapshot                  | r        | ab     | !aof
          # format 2: these first rows are what its own server does
          v2-stop                                               | a        | a      | a
          v2-nosave                                             | ab       | ab     | !aof
          v2-crash                                              | ab       | ab     | !aof
          v2-crash-after-save                                   | a        | a      | a
          v2-crash-after-rewrite                                | abc      | abc    | !aof
          v2-crash-after-import                                 | ab       | ab     | !aof
          v2-unchanged-import                                   | a        | a      | a
          v2-turned-off                                         | ab       | !rdb   | ab
          v2-ran-without                                        | ab       | !rdb   | ab
          v2-restored                                           | a        | ab     | !aof
          v2-older-after-crash                                  | ab       | ab     | !aof
          v2-stop outdated-record                               | a        | a      | a
          v2-stop rm-hidden                                     | a        | a      | a
          v2-stop no stop no stop                               | a        | a      | a
          v2-crash-after-save no stop                           | a        | a      | a
          v2-stop no b stop                                     | ab       | !rdb   | ab
          v2-stop redis-snapshot                                | r        | a      | !aof
          v2-stop unset b crash                                 | ab       | ab     | !aof
          v2-crash unset c stop                                 | abc      | abc    | abc
          # a server with another dbfilename shares the directory
          unset-other x crash                                   | -        | -      | -
          unset-other x stop unset a crash unset-other y crash  | a        | a      | !off
          no a stop unset-other x crash                         | a        | a      | a
          """)
  void aStart(String steps, String unset, String yes, String no) throws IOException {
    check(steps, unset, yes, no);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # steps                                               | unset    | yes    | no
          unset-other a SAVE b crash                            | ab       | ab     | !aof
          yes-other a SAVE b crash                              | ab       | ab     | !aof
          unset-other a crash unset x crash                     | a        | a      | !off
          unset x crash                                         | -        | -      | -
          no-other a stop unset x crash                         | a        | a      | a
          unset x crash yes-other a crash                       | a        | a      | !off
          # the operator has renamed the snapshot
          unset a stop mv-snapshot                              | a        | a      | a
          unset a SAVE b crash mv-snapshot                      | !name    | !name  | !name
          """)
  void aStartWithAnotherDbfilename(String steps, String unset, String yes, String no)
      throws IOException {
    check(steps, unset, yes, no, "dbfilename other.rdb");
  }

  private void check(String steps, String unset, String yes, String no, String... settings)
      throws IOException {
    history.play(steps);
    if (steps.contains("disk-fails")) {
      TestLogs.takeErrors();
    }
    Map<Path, String> files = history.files();
    for (var cell : Map.of("unset", unset, "yes", yes, "no", no).entrySet()) {
      history.replaceFiles(files);
      if (cell.getValue().startsWith("!")) {
        checkRefusal(cell.getKey(), cell.getValue(), settings);
      } else {
        assertThat(serveAndOverwrite(cell.getKey(), settings))
            .as("appendonly " + cell.getKey())
            .isEqualTo(cell.getValue());
      }
    }
  }

  /** The start changes nothing, names both files, and works with each of its waivers. */
  private void checkRefusal(String appendonly, String cell, String... settings) throws IOException {
    Map<Path, String> files = history.files();

    Throwable refusal = catchThrowable(() -> history.start(appendonly, settings));

    assertThat(refusal).as("appendonly " + appendonly).isInstanceOf(DataException.class);
    String message = refusal.getMessage();
    assertThat(message).hasLineCount(1).contains(REFUSALS.get(cell), "appendonly.aof.manifest");
    if (!cell.equals("!off")) {
      assertThat(message).containsPattern("(dump|other)\\.rdb[:, ]");
    }
    assertThat(history.files()).isEqualTo(files);
    List<String> waivers = WAIVER.matcher(message).results().map(MatchResult::group).toList();
    assertThat(waivers).isNotEmpty();
    for (String waiver : waivers) {
      history.replaceFiles(files);
      serveAndOverwrite(
          appendonly,
          settings.length == 0 ? new String[] {waiver} : new String[] {settings[0], waiver});
    }
  }

  /**
   * Returns the writes that a start serves. They outlast a crash, and the others stay in some file
   * although the server then replaces its snapshot and its append-only file.
   */
  private String serveAndOverwrite(String appendonly, String... settings) throws IOException {
    Set<String> stored = history.stored();
    history.start(appendonly, settings);
    String served = history.served();
    history.play("crash");
    history.start(appendonly, settings);
    assertThat(history.served()).as("after a crash, appendonly " + appendonly).isEqualTo(served);
    history.play("z SAVE ON REWRITE stop");
    assertThat(history.stored()).as("appendonly " + appendonly).containsAll(stored);
    return served;
  }

  @Test
  void aRestoreKeepsTheFormerAppendOnlyFileInAStateThatLoads() throws IOException {
    history.play("unset a stop redis-snapshot unset stop rm-snapshot");
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("appendonlydir.replaced-1"));
    Files.move(directory.resolve("appendonlydir"), directory.resolve("appendonlydir.unwanted"));
    Files.move(directory.resolve("appendonlydir.replaced-1"), directory.resolve("appendonlydir"));

    history.play("unset");

    assertThat(history.served()).isEqualTo("a");
  }

  @Test
  void ordinaryRestartsWarnOfNothingAndSetNothingAside() throws IOException {
    history.play("no a stop unset b crash unset c NOSAVE unset stop no stop unset stop yes stop");

    assertThat(TestLogs.takeWarnings()).isEmpty();
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("dump.rdb", "appendonlydir");
  }

  @Test
  void aNewMemberImportsNoStaleLogOfRedis() throws IOException {
    history.play("redis-stop no a stop");
    LocalEngine member = new LocalEngine("dir " + directory, "appendonly yes");
    assertThat(catchThrowable(() -> member.persistenceOn(Disk.real()).initialData()))
        .hasMessageContaining(REFUSALS.get("!rdb"));
    member.close();
  }

  @ParameterizedTest(name = "{0}; {1}")
  @CsvSource({
    "'',                            a DEL-a stop,     false",
    "'',                            a FLUSHALL crash, false",
    "'',                            a DEL-a NOSAVE,   true",
    "appendonly yes,                a FLUSHALL stop,  true",
    "aof-timestamp-enabled yes,     a FLUSHALL stop,  true",
    "auto-aof-rewrite-percentage 0, a FLUSHALL stop,  true",
  })
  void deletedDataLeavesTheDiskUnlessTheHistoryIsWanted(String setting, String steps, boolean stays)
      throws IOException {
    history.start("unset", setting.isEmpty() ? "hz 10" : setting);
    history.play(steps);
    assertThat(history.stored().contains("a")).isEqualTo(stays);
    history.play("unset");
    assertThat(history.served()).isEqualTo("-");
  }

  @Test
  void theFinalSnapshotBecomesTheBaseAsACopy() throws IOException {
    history.play("unset a stop");
    Path snapshot = directory.resolve("dump.rdb");
    Path base = directory.resolve("appendonlydir/appendonly.aof.2.base.rdb");
    assertThat(base).hasSameBinaryContentAs(snapshot);
    assertThat(Files.isSameFile(base, snapshot)).isFalse();
    assertThat(base.resolveSibling("appendonly.aof.2.incr.aof")).isEmptyFile();
  }

  @Test
  void restartsDoNotPostponeTheRewriteOfAGrownFile() throws IOException {
    for (int start = 0; start < 8; start++) {
      history.start("unset", "auto-aof-rewrite-min-size 64kb");
      for (int i = 0; i < 50; i++) {
        history.send("SET k " + "v".repeat(1000));
      }
      history.play("a idle NOSAVE");
    }
    assertThat(history.files().entrySet())
        .filteredOn(file -> file.getKey().toString().endsWith(".incr.aof"))
        .allMatch(file -> file.getValue().length() < 64 << 10);
  }

  @Test
  void aPowerCutAtAnyStepOfSavesAndStopsLeavesTheLatestSnapshot() throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    CrashingDisk disk = new CrashingDisk();
    runOn(disk, "SET n 0");
    List<Disk> images = new CopyOnWriteArrayList<>();
    disk.hook(() -> images.add(disk.image(random)));
    for (String command : List.of("INCR n", "FLUSHALL", "INCR n", "PING")) {
      runOn(disk, command);
    }
    disk.hook(() -> {});
    assertThat(images).hasSizeGreaterThan(100);
    for (Disk image : images) {
      TestLogs.takeWarnings();
      assertThat(runOn(image, "GET n")).isIn("0", "1", "nil");
      assertThat(TestLogs.takeWarnings()).noneMatch(line -> line.contains("instead of the append"));
    }
  }

  @Test
  void flushedKeysStayAwayAfterACrash() throws IOException {
    history.play("redis-snapshot unset a");
    history.send("FLUSHALL");

    history.play("b crash unset");

    assertThat(history.served()).isEqualTo("b");
  }

  @Test
  void aSnapshotUnderAnotherNameLeavesTheAppendOnlyFileWithItsServer() throws IOException {
    history.start("unset", "enable-protected-configs yes");
    history.play("a SAVE");
    assertThat(history.send("CONFIG SET dbfilename export.rdb")).isEqualTo("+OK");

    history.play("b SAVE REWRITE c crash unset");

    assertThat(history.served()).isEqualTo("abc");
  }

  @Test
  void aServerThatHasChangedItsDbfilenameRestartsUnderTheNewOne() throws IOException {
    history.start("yes", "enable-protected-configs yes");
    history.play("a SAVE");
    history.send("CONFIG SET dbfilename other.rdb");
    history.play("b SAVE c crash yes-other");
    assertThat(history.served()).isEqualTo("abc");
    assertThat(directory.resolve("other.rdb")).exists();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "unset a SAVE b crash, ab",
    "redis-snapshot unset a crash, ar",
    "unset a stop redis-snapshot, r",
    "unset a SAVE backup b stop restore, a",
    "unset-other a SAVE b crash, ab",
    "v2-crash, ab",
    "v2-restored, a",
    "v2-flushed, b",
    "unset a stop no b stop, ab",
  })
  void aNewMemberImportsWhatTheSingleServerWouldServe(String steps, String writes)
      throws IOException {
    history.play(steps);
    String name = steps.contains("other") ? "other.rdb" : "dump.rdb";
    LocalEngine member = new LocalEngine("dir " + directory, "dbfilename " + name);

    member.persistenceOn(Disk.real()).initialData().load();

    assertThat(member.client().send("KEYS *").replaceAll("write-|\\W", "").split(""))
        .containsExactlyInAnyOrder(writes.split(""));
    member.close();
  }

  @Test
  void aPowerCutAtAnyStepOfARestoreRepeatsItAndKeepsTheFormerFile() throws IOException {
    Random random = new Random(Long.getLong("seed", 1));
    history.play("no x stop");
    Path snapshot = directory.resolve("dump.rdb");
    CrashingDisk disk = new CrashingDisk();
    assertThat(runOn(disk, "SET former 1")).isEqualTo("+OK");
    disk.delete(snapshot);
    try (Disk.Appender copy = disk.append(snapshot)) {
      copy.write(ByteBuffer.wrap(Files.readAllBytes(snapshot)));
      copy.force();
    }
    disk.forceDirectory(directory);
    List<Disk> images = new CopyOnWriteArrayList<>();
    disk.hook(() -> images.add(disk.image(random)));

    runOn(disk, "PING");

    assertThat(images).hasSizeGreaterThan(20);
    for (Disk image : images) {
      assertThat(runOn(image, "KEYS *")).isEqualTo("[write-x]");
      assertThat(List.of(1, 2))
          .anyMatch(n ->
              image.exists(
                  directory.resolve("appendonlydir.replaced-" + n + "/appendonly.aof.manifest")));
    }
  }

  private String runOn(Disk disk, String command) throws IOException {
    LocalEngine local = new LocalEngine("dir " + directory);
    local.engine.config().applyAppendOnlyDefault();
    Persistence persistence = local.persistenceOn(disk);
    try {
      persistence.start();
      return local.client().send(command);
    } finally {
      persistence.end();
      local.close();
    }
  }
}
