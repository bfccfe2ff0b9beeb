package io.miniredis.it;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.conformance.RealRedis;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each section of {@code docs/guides/migrating.md} in an empty directory, with a real
 * redis-server and under traffic with expiring keys. As in a reader's shell, a failed command does
 * not end the script.
 */
@Tag("external")
class MigrationGuideTest {
  private static final Path PAGE =
      Path.of(System.getProperty("mini-redis.root", "."), "docs", "guides/migrating.md");

  private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

  private static final Pattern PORTS = Pattern.compile("(?<!\\d)(6379|6380|7[01]0[012])(?!\\d)");

  private static final String FIRST = "Before you begin";
  private static final String LIVE = "Live migration";
  private static final String BACK = "Back to Redis";

  private static final String HARNESS =
      """
      exec >log 2>&1 # some checks read the output of the page's commands
      trap 'kill -9 $(cat pids) 2>/dev/null; wait' EXIT
      export AWAIT_SECONDS=90
      redis-server() { (echo $BASHPID >>pids; exec REDIS "$@"); }
      mini-redis() { (echo $BASHPID >>pids; exec JAVA "$@"); }
      check() { "$@" || { echo "FAILED: $*"; exit 1; }; }
      printed() { [[ $(grep -cx "$2" log) == "$1" ]]; }
      replies() { [[ $(redis-cli -p $1 $2 2>&1) == $3 ]]; }
      fill() {
        check await cli $1 SET greeting hello EX 1000
        check cli $1 RPUSH list a b c
        check cli $1 SET $'two\\nlines' "a name that xargs would split"
      }
      moved() {
        replies $1 'GET greeting' hello && replies $1 'LLEN list' 3 &&
          [[ $(cli $1 EXISTS $'two\\nlines') == 1 ]]
      }
      # Counts in n until a write is refused. Each write leaves a key and a field that expire soon.
      traffic() {
        (
          echo $BASHPID >>pids
          exec redis-cli -e -p $1 -r -1 -i 0.001 EVAL "
            local n = redis.call('INCR', 'n')
            redis.call('SET', 'soon' .. n, n, 'PX', 1 + n % 50)
            redis.call('HSET', 'fields', n, n)
            redis.call('HPEXPIRE', 'fields', 1 + n % 50, 'FIELDS', 1, n)
            return n" 0 >answered 2>/dev/null
        ) &
        writer=$!
        check await replies $1 'GET n' '[0-9][0-9][0-9]*'
      }
      no_write_is_lost() { wait $writer; (($(cli $1 GET n) >= $(tail -n 1 answered))); }
      follows() {
        await cli $1 SET writer $1 && await replies $2 'GET writer' $1 &&
          replies $2 'DEL writer' 'READONLY*'
      }
      """;

  private static final String OLD_SERVER =
      """
      mkdir old
      redis-server --port 6379 --dir old --appendonly yes --enable-debug-command local \
        --repl-diskless-sync-delay 0 --requirepass "$password" &
      REDISCLI_AUTH=$password fill 6379
      """;

  @TempDir Path directory;

  /** The sections, with the lines that check each of their blocks. */
  static Stream<Arguments> moves() {
    String stopped = "check moved 6380; check no_write_is_lost 6380";
    return Stream.of(
        Arguments.of(
            LIVE,
            List.of(
                "check moved 6380",
                "check printed 1 equal; check printed 1 'same digest'; check follows 6379 6380",
                "check printed 1 switched; check no_write_is_lost 6380; check follows 6380 6379",
                "check printed 2 switched; check follows 6379 6380; check moved 6379")),
        Arguments.of(
            "Into a replication group",
            List.of(
                """
                check printed 1 switched
                check await moved 7100 # a slow machine causes elections
                check await no_write_is_lost 7100; check follows 7100 6379\
                """)),
        Arguments.of("With a snapshot", List.of(stopped)),
        Arguments.of("While both servers run", List.of("check printed 1 copied; check moved 6380")),
        Arguments.of("With the append-only file", List.of(stopped)),
        Arguments.of(BACK, List.of("check moved 6379; check no_write_is_lost 6379")));
  }

  @Test
  void everySectionWithCommandsIsRun() throws IOException {
    assertThat(sections().keySet())
        .containsExactlyElementsOf(
            Stream.concat(Stream.of(FIRST), moves().map(move -> (String) move.get()[0])).toList());
  }

  static Stream<Arguments> sampledMoves() {
    return Sample.of(moves());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("sampledMoves")
  void aSectionMovesAllDataWithPasswordsAndUnderTraffic(String title, List<String> checks)
      throws Exception {
    List<String> blocks = sections().get(title);
    assertThat(blocks).hasSameSizeAs(checks);
    StringBuilder script = new StringBuilder("password=secret\n" + OLD_SERVER);
    script.append(sections().get(FIRST).get(1));
    if (title.equals(BACK)) {
      script.append("cli 6379 SHUTDOWN; mkdir new; mini-redis --port 6380 --dir new &\n");
      script.append("fill 6380; traffic 6380\n");
    } else {
      script.append("traffic 6379\n");
    }
    for (int i = 0; i < blocks.size(); i++) {
      script.append(blocks.get(i)).append(checks.get(i)).append('\n');
    }
    run(script.toString());
  }

  static Stream<String> sectionsThatPause() {
    return Sample.of(Stream.of(LIVE, "Into a replication group"));
  }

  @ParameterizedTest
  @MethodSource("sectionsThatPause")
  void aPauseThatHasRunOutStopsTheMove(String title) throws Exception {
    List<String> blocks = sections().get(title);
    run(
        String.join(
            "\n",
            "password=secret PAUSE_SECONDS=0",
            OLD_SERVER,
            sections().get(FIRST).get(1),
            String.join("", blocks.subList(0, title.equals(LIVE) ? 3 : 1)),
            "check printed 0 switched; check printed 1 'stopped: the pause has run out.*'",
            "check moved 6379; check cli 6379 SET still writable"));
  }

  @Test
  void aServerThatHasTheTargetPortStopsTheMove() throws Exception {
    StringBuilder script = new StringBuilder("password=\n" + OLD_SERVER);
    script.append("redis-server --port 6380 --save '' &\nfill 6380\n");
    for (String title :
        List.of("With a snapshot", "While both servers run", "With the append-only file", BACK)) {
      script.append(sections().get(title).getFirst());
      script.append("check test $? != 0; check moved 6379; check moved 6380\n");
    }
    run(script + "check printed 4 'stopped: a server is still running.*'");
  }

  /** Two equal error replies, or two empty outputs, are not equal data. */
  @Test
  void theChecksOfALiveMoveFailForServersThatAreNotLinked() throws Exception {
    List<String> blocks = sections().get(LIVE);
    String linkIsUp = blocks.get(0).lines().findFirst().orElseThrow();
    String failingChecks =
        blocks.get(1) + blocks.get(2) + "check test $? != 0\ncheck printed 0 equal\n";
    run(
        String.join(
            "\n",
            "password=secret",
            OLD_SERVER,
            "mini-redis --port 6380 --save '' --requirepass secret &",
            "check await replies 6380 PING 'NOAUTH*'",
            linkIsUp,
            failingChecks,
            "for probe in position key_counts digest; do",
            "  same $probe 6379 6380; check test $? != 0",
            "done",
            "export REDISCLI_AUTH=secret",
            failingChecks,
            "check printed 0 'same digest'; check printed 0 switched",
            "check info 6379 replication '^role:master$'; check moved 6379"));
  }

  private void run(String commands) throws Exception {
    Programs.require("redis-cli");
    String jar = MiniRedisProcess.jar().toString();
    String java =
        MiniRedisProcess.quickJava().stream()
            .map(word -> word.equals(jar) ? Path.of(jar).toAbsolutePath().toString() : word)
            .collect(joining("' '", "'", "'"));
    String script =
        HARNESS.replace("JAVA", java).replace("exec REDIS", "exec '" + RealRedis.program() + "'")
            + sections().get(FIRST).get(0)
            + commands;
    Launcher bash = Launcher.of("bash", "-c", onFreePorts(script)).directory(directory);
    try {
      bash.timeout(Duration.ofMinutes(5)).run();
    } catch (AssertionError e) {
      throw new AssertionError(Files.readString(directory.resolve("log")), e);
    }
  }

  /** The blocks of commands, by the title of their section. */
  private static Map<String, List<String>> sections() throws IOException {
    Map<String, List<String>> sections = new LinkedHashMap<>();
    for (String section : Files.readString(PAGE).split("\n## ")) {
      List<String> blocks = COMMANDS.matcher(section).results().map(it -> it.group(1)).toList();
      if (!blocks.isEmpty()) {
        sections.put(section.substring(0, section.indexOf('\n')), blocks);
      }
    }
    return sections;
  }

  private static String onFreePorts(String script) {
    Map<String, String> ports = new HashMap<>();
    return PORTS
        .matcher(script)
        .replaceAll(
            port -> ports.computeIfAbsent(port.group(), any -> Integer.toString(FreePorts.next())));
  }
}
