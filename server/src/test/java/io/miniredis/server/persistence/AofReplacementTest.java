package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.snapshot.DatasetImage;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testserver.EngineReset;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The append-only file has the data before a restore or the data after it, at every moment. */
class AofReplacementTest {
  private static final String[] SETTINGS = {"appendonly yes", "appendfsync no"};
  private static final String OLD = "[old nil]";
  private static final String NEW = "[nil 1]";

  private final Random random = new Random(Long.getLong("seed", 1));
  private final CrashingDisk disk = new CrashingDisk();
  private final LocalEngine local = new LocalEngine(SETTINGS);
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);
  private DatasetImage image;

  @BeforeEach
  void start() throws IOException {
    client.send("SET restored 1");
    local.engine.shards().exclusively(() -> image = new DatasetImage(local.engine, functions()));
    client.send("DEL restored");
    client.send("SET replaced old");
    persistence.start();
  }

  @AfterEach
  void end() {
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  @Test
  void aPowerFailureLeavesTheOldDataOrTheNew() throws IOException {
    List<CrashingDisk> crashes = new CopyOnWriteArrayList<>();
    disk.hook(() -> crashes.add(disk.image(random)));
    restore().requireWritten();
    disk.hook(() -> {});
    assertThat(loaded(disk.image(random))).isEqualTo(NEW);
    assertThat(crashes)
        .extracting(AofReplacementTest::loaded)
        .startsWith(OLD)
        .containsOnly(OLD, NEW);
  }

  @Test
  void aFailedDiskRefusesWritesUntilItHasTheNewData() throws IOException {
    disk.broken(true);
    assertThatThrownBy(restore()::requireWritten)
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("append-only file could not be written");
    assertThat(client.send("MGET replaced restored")).isEqualTo(NEW);
    assertThat(client.send("INCR restored")).startsWith("-MISCONF");
    disk.broken(false);
    assertThat(loaded(disk.image(random))).isEqualTo(OLD);
    Await.until(
        "writes are accepted again",
        () -> {
          local.advance(Duration.ofSeconds(70));
          local.engine.serverCron().tick();
          return client.send("SET other 1").equals("+OK");
        });
    assertThat(loaded(disk.image(random))).isEqualTo(NEW);
    TestLogs.takeErrors();
  }

  private AofReplacement restore() {
    EngineReset reset = new EngineReset(local.engine);
    Runnable change =
        () ->
            persistence
                .replacer()
                .replace(
                    DataReplacer.Source.RESET,
                    () -> {
                      reset.logRemoval();
                      image.load(local.engine, functions());
                    });
    try (AofReplacement replacement = persistence.beginReplacement()) {
      reset.replaceState(Set.of(), () -> replacement.run(change));
      return replacement;
    }
  }

  private FunctionStore functions() {
    return local.parts().scripting();
  }

  private static String loaded(CrashingDisk crashed) throws IOException {
    LocalEngine left = new LocalEngine(SETTINGS);
    Persistence files = left.persistenceOn(crashed);
    files.start();
    String data = left.client().send("MGET replaced restored");
    files.disableSaveAtEnd();
    files.end();
    left.close();
    return data;
  }
}
