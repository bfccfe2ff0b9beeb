package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A snapshot, an append-only file, or else a payload of RESTORE. What the server accepts must work
 * with the commands of its type, and survive a snapshot. The seeds have no checksums.
 */
final class DataTarget extends ServerTarget {

  private static final String NO_CHECKSUM = "\0".repeat(Long.BYTES);
  private static final int MAX_SEED_BYTES = 2000;

  /** By type: commands that read and change the key {@code $}. */
  private static final Map<String, String> USES =
      Map.ofEntries(
          Map.entry("string", "PFCOUNT $, PFADD $ a, INCR $, APPEND $ a"),
          Map.entry("list", "LRANGE $ 0 -1, LINSERT $ AFTER a b, LREM $ 0 a, RPOP $ 2"),
          Map.entry("set", "SMEMBERS $, SADD $ 7 z, SPOP $ 2"),
          Map.entry("hash", "HGETALL $, HTTL $ FIELDS 1 name, HSET $ z 1, HDEL $ name"),
          Map.entry("zset", "ZRANGE $ 0 -1 WITHSCORES, ZADD $ 1 z, ZRANK $ a, ZPOPMIN $ 2"),
          Map.entry("array", "ARSCAN $ 0 2000000, ARINSERT $ a, ARDEL $ 1"),
          Map.entry(
              "stream",
              "XINFO STREAM $ FULL, XREVRANGE $ + -, XADD $ * a 1, XAUTOCLAIM $ readers c 0 0,"
                  + " XREADGROUP GROUP readers c STREAMS $ >, XTRIM $ MAXLEN 1"),
          Map.entry(
              "queue",
              "Q.INFO $, Q.REPEATS $, Q.PEEK $ STATE READY, Q.PEEK $ STATE DELAYED,"
                  + " Q.PEEK $ STATE LEASED, Q.PEEK $ STATE DEAD, Q.PEEK $ STATE FINISHED,"
                  + " Q.GET $ NOWAIT, Q.PUT $ a NOWAIT"),
          Map.entry("ReJSON-RL", "JSON.GET $, JSON.DEL $ ..name"),
          Map.entry(
              "TSDB-TYPE",
              "TS.INFO $ DEBUG, TS.RANGE $ - + AGGREGATION avg 10, TS.ADD $ * 1, TS.DEL $ 0 2000"),
          Map.entry("MBbloom--", "BF.INFO $, BF.MADD $ a b c"),
          Map.entry("MBbloomCF", "CF.INFO $, CF.ADD $ a, CF.DEL $ a"),
          Map.entry("CMSk-TYPE", "CMS.INFO $, CMS.INCRBY $ a 1"),
          Map.entry("TopK-TYPE", "TOPK.LIST $ WITHCOUNT, TOPK.ADD $ a z"),
          Map.entry("TDIS-TYPE", "TDIGEST.QUANTILE $ 0 0.5 1, TDIGEST.ADD $ 1, TDIGEST.CDF $ 1"),
          Map.entry(
              "vectorset", "VINFO $, VSIM $ ELE a, VEMB $ a, VADD $ VALUES 3 1 2 3 z, VREM $ a"),
          Map.entry("trietype0", "FT.SUGGET $ he FUZZY, FT.SUGADD $ a 1"));

  private final Path file;

  DataTarget() {
    this(temporaryFile());
  }

  /** The server loads the file at each reset. */
  private DataTarget(Path file) {
    super(MiniRedis.builder().load(file));
    this.file = file;
  }

  private static Path temporaryFile() {
    try {
      return Files.createTempFile("mini-redis-fuzzer", ".data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  boolean isText() {
    return false;
  }

  @Override
  List<String> seeds() throws IOException {
    List<String> seeds = new ArrayList<>();
    for (Path payloads : files(FIXTURES, "payloads.redis")) {
      commands(read(payloads)).stream()
          .filter(words -> words.get(0).equals("RESTORE"))
          .map(words -> cutChecksum(words.get(3)))
          .filter(payload -> payload.length() < MAX_SEED_BYTES)
          .forEach(seeds::add);
    }
    for (String paragraph : paragraphs("commands.txt")) {
      StringBuilder log = new StringBuilder();
      commands(paragraph)
          .forEach(words -> log.append(TestClient.encode(words.toArray(String[]::new))));
      seeds.add(log.toString());
    }
    for (Path directory : List.of(FIXTURES, Path.of("../../server/src/test/resources"))) {
      files(directory, ".rdb").forEach(each -> seeds.add(cutChecksum(read(each))));
    }
    return seeds.stream().distinct().toList();
  }

  private static String cutChecksum(String bytes) {
    return bytes.substring(0, bytes.length() - Long.BYTES);
  }

  @Override
  void run(String input) throws IOException {
    boolean isSnapshot = input.startsWith("REDIS") || input.startsWith("VALKEY");
    boolean isLog = input.startsWith("*");
    Files.writeString(file, isSnapshot ? input + NO_CHECKSUM : isLog ? input : "", ISO_8859_1);
    try {
      server.reset();
    } catch (UncheckedIOException refused) {
      return;
    }
    if (!isSnapshot
        && !isLog
        && send(List.of(List.of("RESTORE", "k", "0", input + NO_CHECKSUM)))
            .get(0)
            .startsWith("-")) {
      return;
    }
    reload();
    List<List<String>> uses = new ArrayList<>();
    for (Reply reply : server.execute("KEYS", "*").list()) {
      String type = server.execute("TYPE".getBytes(ISO_8859_1), reply.bytes()).text();
      String key = new String(reply.bytes(), ISO_8859_1);
      for (List<String> words : commands(USES.getOrDefault(type, "").replace(", ", "\n"))) {
        uses.add(words.stream().map(word -> word.equals("$") ? key : word).toList());
      }
    }
    send(uses);
    server.clock().advance(Duration.ofHours(1)); // for the timers of values
    reload();
  }

  @Override
  public void close() throws IOException {
    super.close();
    Files.delete(file);
  }
}
