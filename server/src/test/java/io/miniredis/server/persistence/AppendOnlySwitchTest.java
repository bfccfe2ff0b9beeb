package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * CONFIG SET of appendonly and appendfsync while commands run. After the first rewrite, a power
 * failure loses nothing that was acknowledged with {@code always}; and the disk always has the
 * state of one moment.
 */
class AppendOnlySwitchTest {
  private static final int STEPS = Integer.getInteger("switching.steps", 1500);

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private final CrashingDisk disk = new CrashingDisk();
  private final LocalEngine local = new LocalEngine("save 100000 100000");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);
  private final List<String> digests = new ArrayList<>();
  private boolean on;
  private boolean complete; // all data from before the switch is on the disk
  private String fsync = "everysec";
  private int atLeast;
  private int images;
  private int strict;

  private boolean isAlways() {
    return fsync.equals("always");
  }

  private void change() {
    String key = "k" + random.nextInt(10);
    String command =
        switch (random.nextInt(4)) {
          case 0 -> "SET " + key + " " + random.nextInt(1000);
          case 1 -> "RPUSH l" + key + " a b";
          case 2 -> "EVAL redis.call('incr','a')redis.call('incr','b') 0";
          default -> "DEL " + key;
        };
    Await.until("it is not held back", () -> !client.send(command).equals(LocalEngine.Client.HELD));
    digests.add(digest(client));
    if (on && complete && isAlways()) {
      assertThat(Replies.await(local.engine, Need.WRITE)).isTrue();
      atLeast = digests.size() - 1;
    }
  }

  private static String digest(LocalEngine.Client client) {
    return client.send("DEBUG DIGEST");
  }

  private void set(String name, String value) {
    assertThat(client.send("CONFIG SET " + name + " " + value)).isEqualTo("+OK");
  }

  private void step() {
    switch (random.nextInt(30)) {
      case 0 -> {
        set("appendonly", "yes");
        complete &= on;
        on = true;
      }
      case 1 -> {
        set("appendonly", "no");
        on = false;
        complete = false;
      }
      case 2 -> {
        String policy = List.of("always", "everysec", "no").get(random.nextInt(3));
        set("appendfsync", policy);
        fsync = policy;
      }
      case 3 -> client.send("BGREWRITEAOF");
      case 4 -> client.sendAndResume("BGSAVE");
      case 5, 6 -> settle();
      case 7, 8, 9 -> {
        if (on && complete) {
          checkImage();
        }
      }
      default -> change();
    }
    local.advance(Duration.ofMillis(random.nextInt(100)));
    if (random.nextInt(3) == 0) {
      local.engine.serverCron().tick();
    }
  }

  private void settle() {
    Await.until(
        "nothing is done in the background",
        () -> {
          local.engine.serverCron().tick();
          PersistenceInfo info = persistence.info();
          return !info.isRewriting()
              && !info.isSaving()
              && !info.isRewriteScheduled()
              && info.isAppending() == on;
        });
    complete = on;
    if (complete && !fsync.equals("no")) {
      local.advance(Duration.ofSeconds(2));
      Await.until(
          "what came before is durable",
          () -> {
            local.engine.serverCron().tick();
            return persistence.log().isDurable();
          });
    }
  }

  /** Simulates a power failure. */
  private void checkImage() {
    try {
      LocalEngine left = new LocalEngine("appendonly yes", "save 100000 100000");
      Persistence loaded = left.persistenceOn(disk.image(random));
      loaded.start();
      int from = isAlways() ? atLeast : 0;
      assertThat(digests.subList(from, digests.size())).contains(digest(left.client()));
      loaded.disableSaveAtEnd();
      loaded.end();
      left.close();
      images++;
      strict += isAlways() ? 1 : 0;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  @Tag("slow")
  void switchingLosesNoData() throws Exception {
    System.out.println("seed " + seed);
    persistence.start();
    digests.add(digest(client));
    for (int i = 0; i < STEPS; i++) {
      step();
    }
    set("appendonly", "yes");
    set("appendfsync", "always");
    on = true;
    fsync = "always";
    settle();
    change();
    checkImage();
    System.out.printf(
        Locale.ROOT,
        "%d changes while settings changed: %d images, %d of them with 'always'; lost: 0%n",
        digests.size() - 1,
        images,
        strict);
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  /** There is no other trigger: neither a changing command nor a tick. */
  @ParameterizedTest
  @ValueSource(strings = {"everysec", "no"})
  void switchingToAlwaysSyncsEarlierWrites(String before) throws Exception {
    persistence.start();
    set("appendonly", "yes");
    on = true;
    settle();
    set("appendfsync", before);
    client.send("SET k 1");
    persistence.log().flush();
    set("appendfsync", "always");
    Await.until("it is acknowledged", () -> Replies.mayLeave(local.engine, Need.NONE));
    fsync = "always";
    digests.add(digest(client));
    checkImage();
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  @Test
  void aTickDuringTheSwitchStartsNoSecondRewrite() throws Exception {
    // This listener precedes that of the persistence, and the setting has its new value by then.
    local.engine.config().onChange(Settings.APPENDONLY, value -> local.engine.serverCron().tick());
    persistence.start();

    set("appendonly", "yes");
    on = true;
    settle();

    assertThat(persistence.info().rewrites()).isEqualTo(1);
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  @Test
  void theirDirectoryIsFixedAtTheStart() {
    assertThat(client.send("CONFIG SET appenddirname other"))
        .startsWith("-ERR CONFIG SET failed (possibly related to argument 'appenddirname')")
        .endsWith("can't set immutable config");
    assertThat(client.send("CONFIG SET appendfilename other")).endsWith("immutable config");
    local.close();
  }
}
