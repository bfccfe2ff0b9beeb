package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A load that evicts keys leaves no compacted series that lacks samples. */
class CompactionRulesWhileLoadingTest {
  @TempDir Path directory;

  /** The policy evicts only {@code first}, which has no rule. The commands then take the source. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "TS.MADD source 1 1 first 1 1;TS.ADD source 11 1",
        "TS.CREATERULE source first AGGREGATION sum 10;TS.ADD source 1 1;TS.ADD source 11 1"
      })
  @Tag("slow")
  void theLoadFailsIfASkippedCommandTakesTheSourceOfARule(String commands) throws IOException {
    List<String> log = new ArrayList<>(List.of("TS.CREATE first", "PEXPIREAT first 4000000000000"));
    for (int i = 0; i < 300; i++) {
      log.add("SET k" + i + " " + "x".repeat(20_000) + " PXAT 4100000000000");
    }
    log.addAll(List.of("TS.CREATE source", "TS.CREATE sums"));
    log.add("TS.CREATERULE source sums AGGREGATION sum 10");
    log.addAll(List.of(commands.split(";", -1)));
    log.add("DEL source"); // so only the compacted series is left to be wrong
    write(log);

    LocalEngine local =
        new LocalEngine(
            HeapLimits.ofEmbedded(4 << 20),
            "dir " + directory,
            "appendonly yes",
            "maxmemory 100mb",
            "maxmemory-policy volatile-ttl");
    Persistence persistence = local.persistenceOn(Disk.real());
    try {
      persistence.prepare();
      assertThatThrownBy(persistence::start).hasMessageContaining("needs one of them");
    } finally {
      persistence.end();
      local.close();
    }
  }

  private void write(List<String> commands) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String command : commands) {
      String[] words = command.split(" ", -1);
      text.append('*').append(words.length).append("\r\n");
      for (String word : words) {
        text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
      }
    }
    Files.writeString(directory.resolve("appendonly.aof"), text);
  }
}
