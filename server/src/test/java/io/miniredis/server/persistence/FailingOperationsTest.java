package io.miniredis.server.persistence;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each of the server's disk operations fails once: a write that is half done, an fsync, a rename,
 * the fsync of a directory. The server always recovers by itself, and all acknowledged changes are
 * on the disk in the end; after a power failure at that moment, the files can be loaded, or the
 * start names the newer one.
 */
class FailingOperationsTest {
  private static final String[] SETTINGS = {
    "appendonly yes", "save 100000 100000", "auto-aof-rewrite-percentage 0"
  };
  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);

  /** One server with one failing operation. */
  private final class Run {
    private final CrashingDisk disk = new CrashingDisk();
    private final LocalEngine local = new LocalEngine(SETTINGS);
    private final LocalEngine.Client client = local.client();
    private final Persistence persistence = local.persistenceOn(disk);
    private final List<String> digests = new ArrayList<>();

    boolean fails(int operation) throws IOException {
      persistence.start();
      digests.add(digest(client));
      disk.failAt(operation);
      send("SET a 1");
      pass();
      send("RPUSH l a b c");
      client.send("BGREWRITEAOF");
      send("INCR a");
      pass();
      send("MULTI");
      client.send("INCR a");
      client.send("LPOP l");
      send("EXEC");
      pass();
      client.send("BGREWRITEAOF");
      pass();
      send("APPEND s x");
      client.sendAndResume("BGSAVE");
      pass();
      send("SADD s2 1 2 3");
      boolean failed = disk.hasFailed();
      disk.failAt(Integer.MAX_VALUE);
      Await.until("all is durable", () -> tick() && persistence.log().isDurable());
      pass(); // a snapshot during the failure makes a rewrite due, or an entry in the manifest
      assertThat(loaded(disk.image(random))).as("operation %d", operation).isEqualTo(last());
      persistence.disableSaveAtEnd();
      persistence.end();
      local.close();
      return failed;
    }

    private String last() {
      return digests.getLast();
    }

    /** Repeats a command until it is accepted. */
    private void send(String command) {
      Await.until(
          "it is done",
          () -> {
            String reply = client.send(command);
            boolean done =
                !reply.startsWith("-MISCONF")
                    && !reply.startsWith("-EXECABORT")
                    && !reply.equals(LocalEngine.Client.HELD);
            if (!done) {
              checkImage();
              tick();
              if (reply.contains("RDB snapshots")) {
                client.sendAndResume("BGSAVE");
                pass();
              }
            } else if (!command.equals("MULTI")) {
              digests.add(digest(local.client()));
            }
            return done;
          });
    }

    /** Simulates a power failure. */
    private void checkImage() {
      try {
        CrashingDisk image = disk.image(random);
        try {
          assertThat(loaded(image)).isIn(digests);
        } catch (DataException e) {
          checkSnapshotIsNewer(image, e);
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }

    /** A snapshot that was saved while the append-only file had failed stops the start. */
    private void checkSnapshotIsNewer(CrashingDisk image, DataException refusal)
        throws IOException {
      assertThat(refusal).hasMessageContaining("this snapshot is newer than the append-only file");
      CrashingDisk copy = image.image(random);
      copy.delete(persistence.file());
      int ofAof = digests.indexOf(loaded(copy));
      String waiver = refusal.getMessage().replaceAll(".*(ignore-data-files )", "$1");
      assertThat(ofAof).isNotNegative();
      assertThat(digests.indexOf(loaded(image, waiver))).isGreaterThanOrEqualTo(ofAof);
    }

    private boolean tick() {
      local.advance(Duration.ofSeconds(70));
      local.engine.serverCron().tick();
      return true;
    }

    private void pass() {
      Await.until(
          "nothing is done in the background",
          () -> {
            tick();
            PersistenceInfo info = persistence.info();
            boolean isBusy = info.isRewriting() || info.isSaving() || info.isRewriteScheduled();
            return !isBusy && !requireNonNull(persistence.ownLog()).known.isDue();
          });
    }
  }

  private static String digest(LocalEngine.Client client) {
    return client.send("DEBUG DIGEST");
  }

  private static String loaded(CrashingDisk image, String... more) throws IOException {
    LocalEngine left =
        new LocalEngine(Stream.concat(Stream.of(SETTINGS), Stream.of(more)).toArray(String[]::new));
    Persistence persistence = left.persistenceOn(image);
    persistence.start();
    String digest = digest(left.client());
    persistence.disableSaveAtEnd();
    persistence.end();
    left.close();
    return digest;
  }

  @Test
  @Tag("slow")
  void aSingleFailureLosesNoAcknowledgedChange() throws Exception {
    System.out.println("seed " + seed);
    int operation = 1;
    while (new Run().fails(operation)) {
      operation++;
    }
    System.out.printf(
        Locale.ROOT, "%d operations of a disk, each failed once; lost: 0%n", operation - 1);
    assertThat(operation).isGreaterThan(40);
    TestLogs.takeErrors(); // each failure is logged
  }
}
