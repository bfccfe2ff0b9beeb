package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;
import io.miniredis.server.value.table.PackedRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients cannot distinguish a flattened collection from one that is made of objects. */
class FlattenerTest {
  private static final int NAMES = 400; // of each type: many times more than stay objects
  private static final Pattern PLACEHOLDER = Pattern.compile("%.");

  /** %h, %s, %z and %l are keys of one type, %k is any key, %e an element and %n a number. */
  private static final List<String> COMMANDS =
      """
      HSET %h %e %e %e %e | HSET %h %e %e | HDEL %h %e | HGETALL %h | HINCRBY %h %n 1
      HEXPIRE h1%n 5 FIELDS 1 %e | HTTL h1%n FIELDS 1 %e | SORT %l BY nosort GET h*->1
      SADD %s %n %n | SADD %s %n | SADD %s %e | SREM %s %n | SMEMBERS %s | SMOVE %s %s %n
      SINTERCARD 2 %s %s | SDIFFSTORE %s %s %s | SINTERSTORE %s %s %s
      ZADD %z %n %e %n %e | ZINCRBY %z 1 %e | ZPOPMIN %z | ZRANGE %z 0 -1 WITHSCORES
      ZUNIONSTORE %z 2 %z %s | ZRANGESTORE %z %z 0 2
      RPUSH %l %e %n | LPUSH %l %e | RPOP %l | LSET %l 0 %e | LRANGE %l 0 -1 | LREM %l 0 %n
      LMOVE %l %l LEFT RIGHT | LINSERT %l BEFORE %n %e
      TYPE %k | OBJECT ENCODING %k | EXPIRE %k 30 | PERSIST %k | TTL %k | GET %k | MGET %k %k
      COPY %h %h REPLACE | RENAME %l %l | RENAMENX %z %z | STRLEN %k | DEL %k
      """
          .lines()
          .flatMap(Pattern.compile(" \\| ")::splitAsStream)
          .toList();

  private final LocalEngine plain = new LocalEngine();
  private final LocalEngine crowded = new LocalEngine("maxmemory 1gb");
  private final LocalEngine.Client toPlain = plain.client();
  private final LocalEngine.Client client = crowded.client();
  private final Random random = new Random(Long.getLong("seed", 20));

  FlattenerTest() {
    for (int i = 0; i < Flattener.MANY_OBJECTS * crowded.engine.shards().count() * 9 / 8; i++) {
      client.send("SADD filler:" + i + " 1");
    }
  }

  @AfterEach
  void close() {
    plain.close();
    crowded.close();
  }

  @Test
  @Tag("slow")
  void repliesEqualThoseOfAServerThatFlattensNothing() {
    for (int round = 0; round < 20; round++) {
      sendRandomCommands(3000);
      plain.advance(Duration.ofSeconds(2));
      crowded.advance(Duration.ofSeconds(2));
    }

    for (String type : List.of("h", "s", "z", "l")) {
      assertThat(names(type).stream().filter(this::isFlat)).as(type).hasSizeGreaterThan(NAMES / 8);
      names(type).forEach(name -> sendToBoth("DEBUG DIGEST-VALUE " + name));
    }
  }

  @Test
  @Tag("slow")
  void aSnapshotHasTheValuesOfItsMomentWhileTheyAreInflatedAndFlattened() throws IOException {
    sendRandomCommands(10_000);
    Snapshot<Images> expected =
        plain.engine.snapshot(SnapshotLimiter.Kind.SAVE, Images::new, () -> {});
    Snapshot<Images> snapshot =
        crowded.engine.snapshot(SnapshotLimiter.Kind.SAVE, Images::new, () -> {});

    sendRandomCommands(1000);

    assertThat(read(snapshot)).hasSizeGreaterThan(NAMES).isEqualTo(read(expected));
  }

  @Test
  void aFlattenedHashTakesLittleMoreThanItsBytes() {
    client.send("HSET user name anna city oslo");
    pushOutRecentValues();

    assertThat(client.send("MEMORY USAGE user")).isEqualTo(":32");
  }

  @Test
  void aSessionIsFlattenedAndKeepsTheEncodingThatRedisGivesIt() {
    client.send("HSET session user anna cart " + "x".repeat(3000));
    pushOutRecentValues();
    assertThat(isFlat("session")).isTrue();

    client.send("HDEL session cart");
    pushOutRecentValues();

    assertThat(isFlat("session")).isTrue();
    assertThat(client.send("OBJECT ENCODING session")).isEqualTo("hashtable");
    assertThat(client.send("HGET session user")).isEqualTo("anna");
  }

  @Test
  void aStringOfTheSameLengthReplacesAFlattenedValue() {
    client.send("HSET key f v");
    pushOutRecentValues();
    assertThat(isFlat("key")).isTrue();

    client.send("SET key text");

    assertThat(client.send("GET key")).isEqualTo("text");
  }

  @Test
  void aCommandOnManyKeysFlattensNoneOfThemBeforeItsEnd() {
    client.send("MULTI");
    names("h").forEach(name -> client.send("SADD " + name + " " + name));
    names("s").forEach(name -> client.send("SADD " + name + " " + name));
    client.send("SUNIONSTORE all " + String.join(" ", names("h")));
    client.send("SMOVE s0 h0 s0");
    client.send("EXEC");

    assertThat(isFlat("h0")).isTrue();
    assertThat(client.send("SCARD all")).isEqualTo(":" + NAMES);
    assertThat(client.send("SCARD h0")).isEqualTo(":2");
  }

  @Test
  void aLoadThatKeepsAllShardsLockedFlattensOnItsWay() {
    Dataset.KeyLoader loader = crowded.engine.dataset().loader();
    EngineInvariants.whileLocked(
        crowded.engine,
        () -> {
          for (int i = 0; i < 2 * NAMES; i++) {
            ListValue list = new ListValue(crowded.engine.limits());
            list.push(ListEnd.LEFT, Slice.of("element"));
            loader.add(0, Slice.of("l" + i), list, new Slice(), PackedRecord.NO_EXPIRY, -1, -1);
          }
          crowded.engine.memory().recount();

          assertThat(isFlat("l0")).isTrue();
        });
  }

  @Test
  void aFlattenedKeyKeepsItsExpiryAndItsProtection() {
    client.send("RPUSH key a");
    client.send("EXPIRE key 10");
    client.send("BLESS SET key NO-EVICT");
    String protection = client.send("BLESS GET key");
    pushOutRecentValues();

    assertThat(isFlat("key")).isTrue();
    assertThat(client.send("LLEN key")).isEqualTo(":1");
    assertThat(client.send("BLESS GET key")).isEqualTo(protection).contains("NO-EVICT");
    crowded.advance(Duration.ofSeconds(11));
    assertThat(client.send("EXISTS key")).isEqualTo(":0");
  }

  private void pushOutRecentValues() {
    for (int i = 0; i < 2 * Flattener.RECENT * crowded.engine.shards().count(); i++) {
      client.send("SADD newer:" + i + " 1");
    }
  }

  private boolean isFlat(String name) {
    Slice key = Slice.of(name);
    long hash = Hashing.hash(key);
    DatabaseShard keys = crowded.engine.shards().of(hash).database(0);
    int address = keys.table.find(key.array(), 0, key.length(), hash);
    return address >= 0 && keys.records.isFlat(address);
  }

  private static List<String> names(String type) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < NAMES; i++) {
      names.add(type + i);
    }
    return names;
  }

  private void sendRandomCommands(int count) {
    for (int i = 0; i < count; i++) {
      String template = COMMANDS.get(random.nextInt(COMMANDS.size()));
      sendToBoth(PLACEHOLDER.matcher(template).replaceAll(found -> word(found.group().charAt(1))));
    }
  }

  private String word(char kind) {
    return switch (kind) {
      case 'k' -> word("hszl".charAt(random.nextInt(4)));
      case 'e' -> random.nextInt(50) == 0 ? "x".repeat(200) : "e" + random.nextInt(8);
      case 'n' -> Long.toString(random.nextInt(6) + (random.nextInt(20) == 0 ? 1L << 40 : 0));
      default -> String.valueOf(kind) + random.nextInt(NAMES);
    };
  }

  private void sendToBoth(String command) {
    assertThat(client.send(command)).as(command).isEqualTo(toPlain.send(command));
  }

  private static List<String> read(Snapshot<Images> snapshot) throws IOException {
    List<String> keys = new ArrayList<>();
    snapshot.write((database, images) -> {
      keys.addAll(images.keys);
      images.keys.clear();
    });
    snapshot.close();
    return keys.stream().filter(key -> !key.startsWith("filler:")).sorted().toList();
  }

  /** Keys with their expiries, encodings and contents, as text. */
  private static final class Images implements Snapshot.Images {
    final List<String> keys = new ArrayList<>();

    @Override
    public void add(SavedKey key) {
      Slice flat = new Slice();
      Value value = key.value;
      String form = value == null ? "string" : value.encoding() + value.flatten(flat);
      keys.add(
          key.name
              + " "
              + key.expiry
              + " "
              + form
              + key.text
              + HexFormat.of().formatHex(flat.toBytes()));
    }

    @Override
    public long size() {
      return keys.size() * 100L;
    }
  }
}
