package io.miniredis.it;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of {@code docs/migrating.md} one after another, with a real redis-server. */
@Tag("external")
class MigrationGuideTest {
  private static final Path PAGE =
      Path.of(System.getProperty("mini-redis.root", "."), "docs", "migrating.md");

  private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);

  private static final Pattern PORTS = Pattern.compile("(?<!\\d)(6379|6380|7[01]0[012])(?!\\d)");

  /** Starts the servers in the background, and fills the old one. */
  private static final String BEFORE =
      """
      exec >log 2>&1 # some checks read the output of the page's commands
      set -eux -o pipefail
      trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait' EXIT
      soon() { for i in $(seq 600); do "$@" && return; sleep 0.1; done; return 1; }
      replies() { [[ $(redis-cli -p $1 $2 2>&1) == $3 ]]; }
      redis-server() { (exec redis-server "$@") & soon replies 6379 PING PONG; }
      mini-redis() { %s "$@" & [ $2 != 6380 ] || soon replies 6380 PING PONG; }
      moved() { test "$(redis-cli -p $1 GET greeting) $(redis-cli -p $1 LRANGE list 0 -1 | xargs)" = "hello a b c"; }
      writes() { soon replies $1 "SET writer $1" OK; soon replies $2 "GET writer" $1; soon replies $2 "DEL writer" 'READONLY*'; }
      empty() { redis-cli -p 6380 SHUTDOWN NOSAVE; rm -rf new/*; }
      mkdir old new
      redis-server --port 6379 --dir old --appendonly yes --enable-debug-command local --repl-diskless-sync-delay 0
      redis-cli -p 6379 SET greeting hello EX 1000
      redis-cli -p 6379 RPUSH list a b c
      """;

  /** The lines that check each block of the page, and prepare the next one. */
  private static final List<String> AFTER_BLOCKS =
      List.of(
          "moved 6380",
          "grep -qx equal log; grep -qx 'same digest' log; writes 6379 6380",
          "writes 6380 6379",
          "writes 6379 6380; moved 6379; empty",
          """
          soon moved 7100; writes 7100 6379; soon moved 6379 # a slow machine causes elections
          soon replies 6379 'REPLICAOF NO ONE' OK
          kill -9 $(jobs -p | tail -n 3)
          soon replies 6379 'INFO persistence' '*aof_rewrite_in_progress:0*aof_rewrite_scheduled:0*'
          """,
          "moved 6380; empty",
          "moved 6380; empty",
          "moved 6380",
          "moved 6379");

  @TempDir Path directory;

  @Test
  void thePagesCommandsMoveTheDataInAndBack() throws Exception {
    Programs.require("redis-server");
    Programs.require("redis-cli");
    List<String> blocks =
        COMMANDS.matcher(Files.readString(PAGE)).results().map(block -> block.group(1)).toList();
    assertThat(blocks).hasSameSizeAs(AFTER_BLOCKS);
    String java =
        MiniRedisProcess.java().stream().map(word -> "'" + word + "'").collect(joining(" "));
    StringBuilder script =
        new StringBuilder(BEFORE.formatted(java.replace(MiniRedisProcess.jar().toString(), jar())));
    for (int i = 0; i < blocks.size(); i++) {
      script.append(blocks.get(i)).append(AFTER_BLOCKS.get(i)).append('\n');
    }
    Launcher bash = Launcher.of("bash", "-c", onFreePorts(script.toString())).directory(directory);
    try {
      bash.timeout(Duration.ofMinutes(5)).run();
    } catch (AssertionError e) {
      throw new AssertionError(Files.readString(directory.resolve("log")), e);
    }
  }

  private static String jar() {
    return MiniRedisProcess.jar().toAbsolutePath().toString();
  }

  private static String onFreePorts(String script) {
    Map<String, String> ports = new HashMap<>();
    return PORTS
        .matcher(script)
        .replaceAll(
            port -> ports.computeIfAbsent(port.group(), any -> Integer.toString(FreePorts.next())));
  }
}
