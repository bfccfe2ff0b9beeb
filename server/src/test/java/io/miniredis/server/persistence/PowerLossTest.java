package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Power failures at any moment, also during a rewrite: the remaining files have the state of one
 * moment, which is not before the last acknowledged command. Bytes without an fsync may be missing
 * or zeros in any order, and so may new files and directories.
 */
class PowerLossTest {
  private static final Path DIRECTORY = Path.of("data");
  private static final int COMMANDS = Integer.getInteger("powerloss.commands", Sample.count(600));

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final CrashingDisk disk = new CrashingDisk();
  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();
  private final List<String> digests = new ArrayList<>(); // state after each command
  private final ConcurrentLinkedQueue<Image> images = new ConcurrentLinkedQueue<>();
  private volatile int acknowledged; // number of commands that must not be lost
  private volatile int sent;

  /**
   * The disk after a power failure at a time in milliseconds, and the range of commands that it may
   * contain.
   */
  private record Image(CrashingDisk disk, int atLeast, int atMost, long time) {}

  private static AppendOnlyFile appendOnly(LocalEngine engine, CrashingDisk on) {
    AofBaseSnapshots bases =
        new AofBaseSnapshots(engine.engine, FunctionStore.NONE, snapshot -> {}, outcome -> {});
    return new AppendOnlyFile(engine.engine, on, bases, new NoOwner(), DIRECTORY);
  }

  private static final class NoOwner implements AppendOnlyFile.Owner {
    @Override
    public boolean isSaving() {
      return false;
    }

    @Override
    public void failed(IOException e, boolean always) {}
  }

  private void maybeTakeImage() {
    if (random.nextInt(4) == 0) {
      int atLeast = acknowledged;
      CrashingDisk image = disk.image(random);
      images.add(new Image(image, atLeast, sent + 1, local.clock.millis()));
    }
  }

  private void command() {
    sent++;
    String key = "k" + random.nextInt(20);
    switch (random.nextInt(8)) {
      case 0 -> send("DEL " + key);
      case 1 -> send("SET " + key + " " + "v".repeat(random.nextInt(300)));
      case 2 -> send("EVAL redis.call('incr','a')redis.call('incr','b') 0");
      case 3 -> send("RPUSH l" + key + " a b c");
      case 4 -> send("SPOP s" + key);
      case 5 -> send("SADD s" + key + " " + random.nextInt(50));
      case 6 -> {
        send("MULTI");
        send("INCR a");
        send("INCR b");
        send("EXEC");
      }
      default -> send("PEXPIRE " + key + " " + (100_000_000 + random.nextInt(3000)));
    }
    digests.add(digest(client));
  }

  /** Runs a command as soon as the disk is not behind. */
  private void send(String command) {
    Await.until("it is not held back", () -> !client.send(command).equals(LocalEngine.Client.HELD));
  }

  private static String digest(LocalEngine.Client client) {
    String digest = client.send("DEBUG DIGEST");
    assertThat(digest).matches("\\+[0-9a-f]{40}");
    return digest;
  }

  private void settle() {
    int upTo = sent;
    assertThat(Replies.await(local.engine, Need.FSYNC)).isTrue();
    acknowledged = upTo;
  }

  @Test
  @Tag("slow")
  void withAlwaysNoAcknowledgedChangeIsLost() throws Exception {
    System.out.println("seed " + seed);
    client.send("CONFIG SET appendfsync always");
    digests.add(digest(client));
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    disk.hook(this::maybeTakeImage);
    for (int i = 0; i < COMMANDS; i++) {
      command();
      maybeTakeImage(); // even if the disk is rarely used
      maybeTakeImage();
      if (random.nextInt(3) > 0) {
        settle();
      }
      if (random.nextInt(40) == 0) {
        aof.rewrite();
      }
      local.advance(Duration.ofMillis(random.nextInt(20)));
    }
    aof.end();
    disk.hook(() -> {});
    checkImages();
    local.close();
  }

  /** Runs long enough between rewrites that most fsyncs overwrite prewritten zeros. */
  @Test
  @Tag("slow")
  void withEverysecNoAcknowledgedJobIsLost() throws Exception {
    System.out.println("seed " + seed);
    digests.add(digest(client));
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    disk.hook(this::maybeTakeImage);
    for (int i = 1; i <= Math.max(COMMANDS / 2, 120); i++) {
      sent++;
      send("Q.PUT jobs " + "v".repeat(1 + random.nextInt(300)));
      digests.add(digest(client));
      settle();
      if (i % 100 == 0) {
        aof.rewrite();
      }
    }
    aof.end();
    disk.hook(() -> {});
    assertThat(disk.zeroWrites()).isPositive();
    checkImages();
    local.close();
  }

  private static String loaded(CrashingDisk image) throws IOException {
    LocalEngine left = new LocalEngine();
    appendOnly(left, image).load();
    String digest = digest(left.client());
    left.close();
    return digest;
  }

  private void checkImages() throws IOException {
    int torn = 0;
    for (Image image : images) {
      String digest = loaded(image.disk);
      int to = Math.min(image.atMost + 1, digests.size());
      assertThat(digests.subList(image.atLeast, to)).contains(digest);
      torn += digest.equals(digests.get(to - 1)) ? 0 : 1;
    }
    System.out.printf(
        Locale.ROOT,
        "power loss: %d images of %d commands, %d of them without the last; acknowledged and lost:"
            + " 0%n",
        images.size(),
        sent,
        torn);
    assertThat(images).hasSizeGreaterThan(COMMANDS / 4);
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("has zeros"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"everysec", "no"})
  @Tag("slow")
  void withoutAlwaysTheFilesStillHaveTheStateOfOneMoment(String policy) throws Exception {
    System.out.println("seed " + seed);
    client.send("CONFIG SET appendfsync " + policy);
    digests.add(digest(client));
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    disk.hook(this::maybeTakeImage);
    for (int i = 0; i < COMMANDS; i++) {
      command();
      maybeTakeImage(); // even if the disk is rarely used
      // As a client does. Otherwise the writer may not run at all, and no image has unsynced bytes.
      assertThat(Replies.await(local.engine, Need.WRITE)).isTrue();
      maybeTakeImage();
      if (random.nextInt(40) == 0) {
        aof.rewrite();
      }
      local.advance(Duration.ofMillis(random.nextInt(200)));
      aof.tick();
    }
    aof.end();
    disk.hook(() -> {});
    checkImages();
    local.close();
  }

  /** The guarantee of everysec, with a disk that is fast enough. */
  @Test
  @Tag("slow")
  void withEverysecAtMostTwoSecondsAreLost() throws Exception {
    System.out.println("seed " + seed);
    client.send("CONFIG SET appendfsync everysec");
    digests.add(digest(client));
    List<Long> times = new ArrayList<>(List.of(local.clock.millis()));
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    disk.hook(this::maybeTakeImage);
    List<Long> positions = new ArrayList<>(List.of(aof.position()));
    int due = 0; // the last command that is at least a second old
    for (int i = 0; i < COMMANDS; i++) {
      command();
      times.add(local.clock.millis());
      positions.add(aof.position());
      maybeTakeImage();
      if (random.nextInt(40) == 0) {
        aof.rewrite();
      }
      local.advance(Duration.ofMillis(random.nextInt(100)));
      aof.tick();
      while (due <= i && local.clock.millis() - times.get(due + 1) >= 1000) {
        due++;
      }
      long position = positions.get(due);
      Await.until("it is forced", () -> aof.isDurable(position));
    }
    aof.end();
    disk.hook(() -> {});
    long worst = 0;
    for (Image image : images) {
      int left = lastIndex(digests, loaded(image.disk), image.atMost);
      boolean isAll = left + 1 >= times.size() || times.get(left + 1) > image.time;
      long lost = isAll ? 0 : image.time - times.get(left + 1);
      assertThat(lost).as("milliseconds before the power went").isLessThanOrEqualTo(2000);
      worst = Math.max(worst, lost);
    }
    System.out.printf(
        Locale.ROOT,
        "power loss, everysec: %d images of %d commands in %d s; the oldest change that was lost"
            + " was %d ms old%n",
        images.size(),
        sent,
        (local.clock.millis() - times.getFirst()) / 1000,
        worst);
    local.close();
  }

  private static int lastIndex(List<String> digests, String digest, int atMost) {
    int index = digests.subList(0, Math.min(atMost + 1, digests.size())).lastIndexOf(digest);
    assertThat(index).as("a state that there was").isNotNegative();
    return index;
  }

  /** Writes are paused while the disk is slow, so that never more than two seconds are at risk. */
  @Test
  void withEverysecWritesPauseWhileTwoSecondsAreNotDurable() throws Exception {
    client.send("CONFIG SET appendfsync everysec");
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    CountDownLatch busy = new CountDownLatch(1);
    disk.hook(() -> awaitQuietly(busy));
    client.send("SET a 1");
    for (int i = 0; i < 19; i++) {
      local.advance(Duration.ofMillis(100));
      aof.tick();
    }
    assertThat(client.send("SET a 2")).isEqualTo("+OK");
    assertThat(aof.timesLate()).isZero();
    local.advance(Duration.ofMillis(100));
    aof.tick();
    assertThat(aof.timesLate()).isEqualTo(1);
    assertThat(local.engine.pausedCommands().held()).isZero();
    assertThat(client.send("SET a 3")).isEqualTo(LocalEngine.Client.HELD);
    assertThat(local.client().send("EVAL return(1) 0")).isEqualTo(LocalEngine.Client.HELD);
    LocalEngine.Client other = local.client();
    assertThat(other.send("GET a")).isEqualTo("2");
    assertThat(other.send("PING")).isEqualTo("+PONG");
    assertThat(other.send("HELLO")).contains("server redis");
    assertThat(other.send("PUBLISH channel message")).isEqualTo(":0");
    assertThat(other.send("MULTI")).isEqualTo("+OK");
    assertThat(other.send("GET a")).isEqualTo("+QUEUED");
    assertThat(other.send("EXEC")).isEqualTo("[2]");
    busy.countDown();
    // As a connection does, it tries again whenever it is released, which may be before the fsync.
    Await.until(
        "the held write runs",
        () -> local.engine.pausedCommands().held() == 0 && client.send("SET a 3").equals("+OK"));
    assertThat(aof.timesLate()).isEqualTo(1);
    aof.end();
    local.close();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A second power failure, while the server starts after the first. */
  @Test
  @Tag("slow")
  void aPowerFailureWhileLoadingLosesNothing() throws Exception {
    System.out.println("seed " + seed);
    digests.add(digest(client));
    AppendOnlyFile aof = appendOnly(local, disk);
    aof.startFromScratch();
    disk.hook(this::maybeTakeImage);
    for (int i = 0; i < COMMANDS / 10; i++) {
      command();
      if (random.nextInt(20) == 0) {
        aof.rewrite();
      }
    }
    aof.end();
    disk.hook(() -> {});
    int again = 0;
    for (Image image : images) {
      String first = loaded(image.disk.image(random)); // a copy, so that the damage stays
      List<CrashingDisk> second = new ArrayList<>();
      image.disk.hook(() -> second.add(image.disk.image(random)));
      LocalEngine left = new LocalEngine();
      AppendOnlyFile next = appendOnly(left, image.disk);
      if (!next.exists()) {
        continue; // the load had not begun
      }
      next.load();
      next.resume();
      second.add(image.disk.image(random));
      next.end();
      image.disk.hook(() -> {});
      for (CrashingDisk twice : second) {
        assertThat(loaded(twice)).isEqualTo(first);
      }
      again += second.size();
      left.close();
    }
    System.out.printf(
        Locale.ROOT,
        "power loss while loading: %d images of %d starts; lost: 0%n",
        again,
        images.size());
    local.close();
  }

  /** The snapshot is the old one or the new one, and the new one after the reply to SAVE. */
  @Test
  @Tag("slow")
  void aSnapshotIsTheOldOneOrTheNewOne() throws Exception {
    System.out.println("seed " + seed);
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    digests.add(digest(client));
    disk.hook(this::maybeTakeImage);
    for (int i = 0; i < COMMANDS / 10; i++) {
      int before = sent;
      command();
      command();
      persistence.trySave();
      acknowledged = sent;
      assertThat(sent).isEqualTo(before + 2);
      maybeTakeImage();
    }
    disk.hook(() -> {});
    persistence.disableSaveAtEnd();
    persistence.end();
    for (Image image : images) {
      LocalEngine left = new LocalEngine();
      Persistence loaded = left.persistenceOn(image.disk);
      loaded.start();
      String digest = digest(left.client());
      assertThat(digests.subList(image.atLeast, Math.min(image.atMost + 1, digests.size())))
          .contains(digest);
      loaded.disableSaveAtEnd();
      loaded.end();
      left.close();
    }
    System.out.printf(
        Locale.ROOT,
        "power loss, snapshots: %d images of %d snapshots; damaged: 0%n",
        images.size(),
        COMMANDS / 10);
    local.close();
  }
}
