package io.miniredis.stack.timeseries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.ModuleEncoder;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.timeseries.value.Aggregator;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FakeMaster;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Time series in the layout of Redis. */
@Tag("slow")
class TimeSeriesExchangeTest {
  private static final int MODULE_TYPE = 7;
  private static final int FOOTER_BYTES = 10;

  /** The series "t" of Redis 8.8, with the samples (1000, 1.5) and (2000, 2.5). */
  private static final String PAYLOAD =
      "07814d20c1f9360f10090501740200023002020247d004000000000000044002020201020002000400000000"
          + "0000000002000200020102300202022902813ff80000000000000243e80247d00243e802814004000000"
          + "0000000201023205c30e300687be03f3ff0100e01e00010000000e00da4bdf24453b2f70";

  @TempDir Path directory;

  private TestServer start(String... settings) {
    Stream<String> common = Stream.of("dir " + directory, "enable-debug-command yes");
    return new TestServer(Stream.concat(common, Stream.of(settings)).toArray(String[]::new))
        .start();
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = requireNonNull(TimeSeriesExchangeTest.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    }
  }

  private TestServer startOn(String snapshot) throws IOException {
    Files.write(directory.resolve("dump.rdb"), resource(snapshot));
    return start();
  }

  private static String send(TestClient client, String line) {
    return client.send(line.split(" "));
  }

  private static double lastValue(String reply) {
    return Double.parseDouble(reply.replaceAll(".* \\+?([^ \\]]+)]+$", "$1"));
  }

  private static String restore(TestClient client, byte[] payload) {
    return client.send("RESTORE", "k", "0", new String(payload, ISO_8859_1), "REPLACE");
  }

  /** Returns a payload of fields: a number with a point is a double, a word is a string. */
  private static byte[] payload(int version, String fields) {
    RdbOutput out = new RdbOutput(false);
    out.writeByte(MODULE_TYPE);
    ModuleEncoder encoder = new ModuleEncoder(out, "TSDB-TYPE", version);
    for (String field : fields.split(" +", -1)) {
      if (field.matches("-?\\d+")) {
        encoder.writeSigned(Long.parseLong(field));
      } else if (field.contains(".")) {
        encoder.writeDouble(Double.parseDouble(field));
      } else {
        encoder.writeString(
            field.startsWith("#")
                ? HexFormat.of().parseHex(field.substring(1))
                : field.getBytes(ISO_8859_1));
      }
    }
    encoder.end();
    return DumpPayload.seal(out, 10);
  }

  @Test
  void aSnapshotOfRedisHasAllItsSamples() throws IOException {
    List<String> lines =
        new String(resource("series-of-redis-8.8.txt"), ISO_8859_1).lines().skip(1).toList();
    try (TestServer server = startOn("series-of-redis-8.8.rdb")) {
      TestClient client = server.client();
      assertThat(send(client, "DBSIZE")).isEqualTo(":" + lines.size());
      for (String line : lines) {
        String key = line.split(" ", 2)[0];
        String samples =
            send(client, "TS.RANGE " + key + " - +").replaceAll("\\[:(\\d+) \\+?", "$1=");
        assertThat((key + " " + samples.replaceAll("[\\[\\]]", "")).strip())
            .isEqualTo(line.strip());
      }
    }
  }

  @Test
  void aReplicaOfRedisHasTheSeriesOfItsSnapshot() throws IOException {
    try (TestServer loaded = startOn("series-of-redis-8.8.rdb");
        FakeMaster master = FakeMaster.of(resource("series-of-redis-8.8.rdb"), "");
        MiniRedis replica = MiniRedis.start();
        TestClient client = new TestClient(replica.port())) {
      send(client, "REPLICAOF 127.0.0.1 " + master.port());
      Await.patiently("the link", () -> send(client, "ROLE").contains("connected"));

      for (String read :
          List.of("DBSIZE", "TS.RANGE raw - +", "TS.INFO raw", "TS.GET raw:avg LATEST")) {
        assertThat(send(client, read)).isEqualTo(send(loaded.client(), read)).doesNotStartWith("-");
      }
    }
  }

  @Test
  void theRulesOfRedisCloseTheirOpenBuckets() throws IOException {
    try (TestServer server = startOn("series-of-redis-8.8.rdb")) {
      TestClient client = server.client();
      long last = Long.parseLong(send(client, "TS.GET raw").replaceAll("\\[:(\\d+).*", "$1"));
      long next = last + 60_000 - (last - 5) % 60_000;
      send(
          client,
          "TS.MADD raw " + (last + 1) + " 7 raw " + (last + 2) + " nan raw " + (next + 9) + " 3");
      for (Aggregator aggregator : Aggregator.values()) {
        String name = aggregator.word().toLowerCase(Locale.ROOT);
        String range = (next - 60_000) + " " + (aggregator == Aggregator.TWA ? next : next - 1);
        String expected =
            send(
                client,
                "TS.RANGE raw " + range + " COUNT 1 ALIGN 5 AGGREGATION " + name + " 60000");
        assertThat(lastValue(send(client, "TS.GET raw:" + name)))
            .as(name)
            .isCloseTo(lastValue(expected), within(1e-9));
      }
    }
  }

  @Test
  void aDumpHasTheFieldsThatRedisWrites() {
    try (TestServer server = start()) {
      TestClient client = server.client();
      assertThat(restore(client, HexFormat.of().parseHex(PAYLOAD))).isEqualTo("+OK");
      // Redis's payload has the key, and 40 more bytes of spare room.
      byte[] expected =
          payload(
              9,
              "# 0 48 2 2000 2.5 2 1 0 0 0.0 0 0 1 8 2 41 4609434218613702656 1000 2000 1000 4612811918334230528 1 50 #87be03f3ff010000");
      client.write("DUMP", "k");
      assertThat(client.readRaw(expected.length))
          .contains(new String(expected, 0, expected.length - FOOTER_BYTES, ISO_8859_1));
    }
  }

  @Test
  void aSnapshotNamesTheKeyInsideTheSeries() throws IOException {
    try (TestServer server = start()) {
      server.client().pipeline("TS.ADD old 1 1", "RENAME old renamed", "SAVE");
    }
    assertThat(Files.readString(directory.resolve("dump.rdb"), ISO_8859_1))
        .containsPattern("(?s)renamed.{11}renamed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"COMPRESSED", "UNCOMPRESSED"})
  void aReloadAfterEveryFewWritesChangesNothing(String encoding) {
    Random random = new Random(Long.getLong("seed", 1));
    try (TestServer reloaded = start();
        TestServer untouched = new TestServer("enable-debug-command yes").start()) {
      List<TestClient> clients = List.of(reloaded.client(), untouched.client());
      for (TestClient client : clients) {
        send(
            client,
            "TS.CREATE raw RETENTION 90 CHUNK_SIZE 64 DUPLICATE_POLICY last ENCODING " + encoding);
        send(client, "TS.ADD raw 4 1"); // is in the first bucket, but older than the rules
        for (Aggregator aggregator : Aggregator.values()) {
          send(client, "TS.CREATE " + aggregator + " LABELS a b");
          send(
              client,
              "TS.CREATERULE raw " + aggregator + " AGGREGATION " + aggregator.word() + " 100 3");
        }
      }
      long time = 4;
      for (int step = 0; step < 200; step++) {
        time += step % 70 == 69 ? 1L << (step / 4) : random.nextInt(40);
        String value = random.nextInt(4) == 0 ? "nan" : Double.toString(random.nextGaussian());
        String[] commands = {
          "TS.ADD raw " + time + " " + value, "TS.MRANGE - + LATEST FILTER a=b", "TS.RANGE raw - +"
        };
        assertThat(clients.get(0).pipeline(commands)).isEqualTo(clients.get(1).pipeline(commands));
        if (step % 13 == 0) {
          assertThat(send(clients.get(0), "DEBUG RELOAD")).isEqualTo("+OK");
        }
      }
      assertThat(send(clients.get(0), "DEBUG DIGEST"))
          .isEqualTo(send(clients.get(1), "DEBUG DIGEST"));
    }
  }

  /** Each series has the sample (5, 2), one label, and a rule for the maximum with its figures. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          0, k 0 360                        1 a b 1 d 10   2 0   2.0 2.0 x 1 5 2.0
          1, k 0 360  1                     1 a b 1 d 10   2 0   2.0 2.0 x 1 5 2.0
          2, k 0 50   1 5 2.0 1   0         1 a b 1 d 10   2 0   2.0 2.0 x 1 SAMPLES
          4, k 0 4096 1 5 2.0 1 0 0         1 a b 1 d 10   2 0   2.0 2.0 x 1 SAMPLES
          6, k 0 4096 1 5 2.0 1 0 0         1 a b 1 d 10 0 3 0   2.0 0     1 SAMPLES
          7, k 0 4096 1 5 2.0 1 0 0         1 a b 1 d 10 0 3 0   2.0       1 SAMPLES
          8, k 0 4096 1 5 2.0 1 0 0 0 0.0   1 a b 1 d 10 0 2 0   2.0 2.0   1 SAMPLES
          """)
  void aSeriesOfRedisStackFollowsTheDuplicatePolicyOfTheServer(int version, String fields) {
    try (TestServer server = start("ts-duplicate-policy sum")) {
      TestClient client = server.client();
      String chunk = "5 1 16 #05000000000000000000000000000040";
      assertThat(restore(client, payload(version, fields.replace("SAMPLES", chunk))))
          .isEqualTo("+OK");
      assertThat(client.pipeline("TS.ALTER k RETENTION 9", "DEBUG RELOAD", "TS.ADD k 5 1"))
          .containsExactly("+OK", "+OK", ":5");
      assertThat(send(client, "TS.MGET FILTER a=b")).endsWith("[:5 +3]]]");
    }
  }

  @Test
  void aChunkOfRedisMayHaveMoreSamplesThanOurs() {
    // After one change of the interval, each sample repeats interval and value in two bits.
    String bits = "#05" + "00".repeat(2500);
    try (TestServer server = start()) {
      TestClient client = server.client();
      assertThat(
              restore(
                  client,
                  payload(
                      9,
                      "k 0 4096 2 0 0.0 0 1 0 0 0.0 0 0 1 2501 10000 20004 0 0 0 0 0 0 0 " + bits)))
          .isEqualTo("+OK");
      assertThat(send(client, "TS.RANGE k - + AGGREGATION count 99999")).isEqualTo("[[:0 +10000]]");
      assertThat(send(client, "TS.GET k")).isEqualTo("[:9999 +0]");
    }
  }

  @Test
  void aDamagedPayloadIsRefusedOrUsable() {
    Slice intact = DumpPayload.withoutChecksum(Slice.of(HexFormat.of().parseHex(PAYLOAD)));
    try (TestServer server = start()) {
      TestClient client = server.client();
      for (int at = 0; at < intact.length() - FOOTER_BYTES; at++) {
        for (int value : new int[] {0, 0x3f, 0x81, 0xff}) {
          byte[] damaged = intact.toBytes();
          damaged[at] = (byte) value;
          assertThat(restore(client, damaged)).matches("\\+OK|-ERR Bad data format.*");
          assertThat(client.pipeline("TS.ADD k 1500 1", "TS.RANGE k - +", "DUMP k").toString())
              .doesNotContain("internal error");
        }
      }
      String endless =
          "k 0 48 2 0 0.0 0 1 0 0 0.0 0 0 1 8 4000000000 64 0 0 0 0 0 0 0 #0500000000000000";
      assertThat(restore(client, payload(9, endless))).isEqualTo("-ERR Bad data format");
    }
  }

  @Test
  void theCommandsThatRedisPropagatesReplay() throws IOException {
    StringBuilder log = new StringBuilder();
    for (String command :
        List.of(
            "TS.ADD k 1 1", // creates the rule of the policy
            "TS.ADD k 1 9", // Redis has refused these two, and the second item
            "TS.ADD k 2 x",
            "BF.RESERVE b 0.0001 1 NONSCALING",
            "BF.ADD b first",
            "BF.ADD b second",
            "TS.MADD k 2 2 missing 1 1",
            "TS.INCRBY k 1 LABELS a b TIMESTAMP 1000",
            "CF.ADD c first",
            "CF.COMPACT c")) {
      log.append(TestClient.encode(command.split(" ")));
    }
    Files.writeString(directory.resolve("appendonly.aof"), log, ISO_8859_1);
    try (TestServer server = start("appendonly yes", "ts-compaction-policy sum:1s:0:0")) {
      assertThat(server.client().pipeline("TS.RANGE k - +", "TS.GET k_SUM_1000", "BF.CARD b"))
          .containsExactly("[[:1 +1] [:2 +2] [:1000 +3]]", "[:0 +3]", ":1");
    }
  }
}
