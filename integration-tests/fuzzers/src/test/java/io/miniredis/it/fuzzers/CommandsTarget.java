package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Commands of every group, in redis-cli's syntax. Their data must survive a snapshot. */
final class CommandsTarget extends ServerTarget {

  private static final Path CASES = Path.of("../compatibility/src/test/resources/conformance");
  private static final Pattern CASE_LINE =
      Pattern.compile("(?m)^  (?:\\[.*?] |c\\d: |waits )*([A-Z].*)$");
  private static final int MAX_SEED_BYTES = 1000;

  /**
   * Commands that would reach outside the server, stop it, or lock the fuzzer out. A script with a
   * loop cannot be killed once it has written, so {@link LuaTarget} has those.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "(?is)(SHUTDOWN|DEBUG|MIGRATE|REPLICAOF|SLAVEOF|FAILOVER|P?SYNC|REPLCONF|(BG)?SAVE"
              + "|BGREWRITEAOF|BACKUP|CLIENT (PAUSE|KILL)|ACL \\w+USER.*default"
              + "|CONFIG SET(?! (\\w+-max-[\\w-]+|notify-keyspace-events) \\S+$)"
              + "|(EVAL|SCRIPT|FUNCTION).*(while|repeat|for)).*");

  CommandsTarget() {
    super(MiniRedis.builder());
  }

  /** The conformance cases have the commands of Redis itself, and those of the queue. */
  @Override
  List<String> seeds() throws IOException {
    List<String> seeds = new ArrayList<>(paragraphs("commands.txt"));
    for (Path file : files(CASES, ".case")) {
      for (String each : read(file).split("\ncase:")) {
        seeds.add(
            CASE_LINE
                .matcher(each)
                .results()
                .map(line -> line.group(1))
                .collect(Collectors.joining("\n")));
      }
    }
    seeds.removeIf(seed -> seed.isEmpty() || seed.length() > MAX_SEED_BYTES);
    return seeds;
  }

  @Override
  void run(String input) {
    try {
      send(
          commands(input).stream()
              .filter(words -> !LEFT_OUT.matcher(String.join(" ", words)).matches())
              .toList());
      reload();
    } finally {
      server.reset();
    }
  }
}
