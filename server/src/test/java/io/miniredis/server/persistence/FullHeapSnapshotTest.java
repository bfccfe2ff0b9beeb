package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots and serialized values of the core types, in a server that is nearly full. */
@Tag("slow")
class FullHeapSnapshotTest extends FullHeapSnapshotCases {
  private static final Shape SMALL_STRINGS =
      new Shape("small strings", "", "SET k# $", "SET k# $", 2000);

  static Stream<Shape> collections() {
    return Sample.of(
        Stream.of(
            SMALL_STRINGS,
            new Shape("large strings", "", "SET k# $", "SET k# $", 300_000),
            new Shape("hash", "", "HSET k # $", "HSET k # $", 4000),
            new Shape("hash of large fields", "", "HSET k # $", "HSET k # $", 300_000),
            new Shape("set", "", "SADD k $", "SPOP k, SADD k $", 4000),
            new Shape("sorted set", "", "ZADD k # $", "ZPOPMIN k, ZADD k 1e9 $", 1500),
            new Shape("list", "", "RPUSH k $", "LSET k # $", 2000),
            new Shape("list as a queue", "", "RPUSH k $", "LPOP k, RPUSH k $", 2000),
            new Shape("rotating list", "", "RPUSH k $", "LMOVE k k LEFT RIGHT", 100_000),
            new Shape("stream", "", "XADD k * f $", "XADD k MAXLEN 4500 * f $", 4000),
            new Shape("queue", "", "Q.PUT k $ ID j#", "Q.UPDATE k j# PAYLOAD $", 4000),
            new Shape("array", "", "ARSET k # $", "ARSET k # $", 4000)));
  }

  static Stream<Shape> largeParts() {
    int large = 7 * MB;
    String entries = "EVAL for\ti=1,2000\tdo\tredis.call('xadd','k','*','f','v')\tend 0";
    return Sample.of(
        Stream.of(
            new Shape("string", "SET k $", "", "", 14 * MB),
            new Shape("bitmap", "SETBIT k 160000000 1", "", "", 0),
            new Shape("key name", "SET $ v, HSET $ f v", "", "", large),
            new Shape("protected keys", "", "SET #%% v, BLESS SET #%% NO-EVICT", "", 0),
            new Shape("hash field", "HSET k $ v, HSET k f $", "", "", large),
            new Shape("set member", "SADD k $", "", "", large),
            new Shape("sorted set member", "ZADD k 1 $", "", "", large),
            new Shape("list element", "RPUSH k $", "", "", large),
            new Shape("stream entry", "XADD k * f $", "", "", large),
            new Shape("stream producers", "", "XADD k MAXLEN 1 IDMP p# %% * f v", "", 0),
            new Shape(
                "pending entries",
                entries,
                "XGROUP CREATE k g# 0, XREADGROUP GROUP g# c STREAMS k >",
                "",
                0),
            new Shape("job", "Q.PUT k $", "", "", large),
            new Shape("array element", "ARSET k 1 $", "", "", large)));
  }

  static Stream<Arguments> wholeCopies() {
    return Stream.of(Arguments.of("SETBIT k 160000000 1", "SETBIT k 150000000 1"));
  }

  @Test
  void heldWritesGoOnWhenTheWriterHasCaughtUp() throws IOException {
    Shape shape = SMALL_STRINGS;
    fill(shape);

    write(() -> {
      int changes = 0;
      while (send(shape, shape.change(), changes)) {
        changes++;
      }
    });

    assertThat(client.send("SET k v")).isEqualTo("+OK");
    assertThat(local.engine.snapshotLimiter().bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DUMP k", "MIGRATE 127.0.0.1 1 k 0 1"})
  void aSerializedValueThatDoesNotFitIsRefused(String command) {
    fill(new Shape("list", "", "RPUSH k $", "", 100_000));

    assertThat(client.send(command)).startsWith("-OOM");
  }

  @Test
  void aLargeDumpIsRestored() {
    send(new Shape("list", "", "", "", 2 * MB), "RPUSH k $", 0);
    String digest = client.send("DEBUG DIGEST");

    client.send("EVAL redis.call('restore','k',0,redis.call('dump','k'),'replace') 0");

    assertThat(client.send("INFO commandstats"))
        .containsPattern("restore:calls=1,.*failed_calls=0");
    assertThat(client.send("DEBUG DIGEST")).isEqualTo(digest);
  }
}
