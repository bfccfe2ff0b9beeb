package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Commands of every group, as a {@link Scenario}. Their data must survive a snapshot. */
final class CommandsTarget extends ServerTarget {

  private static final Path CASES = Path.of("../compatibility/src/test/resources/conformance");
  private static final Pattern CASE_LINE =
      Pattern.compile("(?m)^  (?:\\[.*?] |(c[2-9]: )|c1: |waits )*([A-Z].*|elapse \\d+)$");
  private static final int MAX_SEED_BYTES = 1000;

  CommandsTarget() {
    this(MiniRedis.builder());
  }

  CommandsTarget(MiniRedis.Builder builder) {
    super(builder);
  }

  @Override
  List<String> seeds() throws IOException {
    List<String> seeds = new ArrayList<>(paragraphs("commands.txt"));
    seeds.addAll(paragraphs("queues.txt"));
    for (Path file : caseFiles()) {
      seeds.addAll(cases(file));
    }
    return seeds;
  }

  /** The conformance cases have the commands of Redis itself, and those of the queue. */
  static List<Path> caseFiles() throws IOException {
    return files(CASES, ".case");
  }

  static List<String> cases(Path file) {
    return Stream.of(read(file).split("\ncase:"))
        .map(each ->
            CASE_LINE
                .matcher(each)
                .results()
                .map(line -> Objects.toString(line.group(1), "") + line.group(2))
                .collect(Collectors.joining("\n")))
        .filter(seed -> !seed.isEmpty() && seed.length() <= MAX_SEED_BYTES)
        .toList();
  }

  @Override
  void run(String input) {
    try {
      Scenario.play(this, commands(input));
      reload();
    } finally {
      server.reset();
    }
  }
}
