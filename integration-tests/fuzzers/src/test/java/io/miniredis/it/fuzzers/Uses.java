package io.miniredis.it.fuzzers;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Lines of a {@link Scenario} that read and change a key, whatever it holds. */
final class Uses {

  private static final String QUEUE_READS =
      "Q.INFO $, Q.INFO $ GROUP g, Q.LEN $, Q.REPEATS $, Q.INFO $ CONSUMERS, Q.GROUPS $ 0,"
          + " Q.PEEK $ CURSOR 0 WITHDETAILS, Q.PEEK $ STATE READY, Q.PEEK $ STATE DELAYED,"
          + " Q.PEEK $ STATE LEASED, Q.PEEK $ STATE SUSPENDED, Q.PEEK $ STATE DEAD,"
          + " Q.PEEK $ STATE FINISHED, Q.JOB $ 1, Q.JOB $ 2, Q.STEPS $ 1, Q.STEPS $ 2,"
          + " Q.STEPS $ 1 s 0 9, Q.CHECK $ 1 1,"
          + " MULTI, Q.RESULT $ 1, Q.FOLLOW $ 1 0, Q.JOIN $, EXEC"; // nothing blocks there

  /** Many of these remove what others need, so each input gets another selection. */
  private static final List<String> QUEUE_WRITES =
      List.of(
          "Q.PUT $ a NOWAIT, Q.MPUT $ GROUP g NOWAIT VALUES 2 a b",
          "Q.PUT $ a ID j REPLACE NOWAIT",
          "Q.GET $ NOWAIT, Q.STEP $ <id> v 1 DELIVERY <delivery>, Q.DONE $ <id> RESULT r",
          "Q.GET $ NOWAIT, Q.AWAIT $ <id> w DELIVERY <delivery> TIMEOUT 1000, Q.SEND $ 1 w yes",
          "Q.GET $ NOWAIT, Q.SLEEP $ <id> z 1000 DELIVERY <delivery>",
          "Q.GET $ NOWAIT, Q.GATHER $ <id> s DELIVERY <delivery> INTO a:c VALUES 2 x y",
          "Q.GET $ COUNT 9 NOWAIT, Q.FAIL $ <id> DEAD",
          "Q.EXTEND $ 1 1000, Q.PROGRESS $ 1 50, Q.DONE $ 1 2 3",
          "Q.FAIL $ 1, Q.FAIL $ 2 ERROR e DEAD",
          "Q.UPDATE $ 1 PAYLOAD b DELAY 5, Q.UPDATE $ 2 RESET",
          "Q.RETRY $ 1, Q.RETRY $ ALL",
          "Q.CANCEL $ 1",
          "Q.CANCEL $ 2 j",
          "Q.PAUSE $ GROUP g FOR 5, Q.RESUME $",
          "Q.ALTERGROUP $ g WEIGHT 2 GROUPACTIVE 1",
          "Q.TRIGGER $ r, Q.UNREPEAT $ r, Q.REPEAT $ r EVERY 600000 a",
          "Q.CREATE $ NX, Q.ALTER $ MAXDELIVERIES 1 GROUPLEASED 2",
          "Q.PURGE $",
          "Q.SHUTDOWN $ IMMEDIATE",
          "DEL $");

  private static final int WRITES_PER_QUEUE = 4;

  /** By type: commands that read and change the key {@code $}. */
  private static final Map<String, String> BY_TYPE =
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
          Map.entry("queue", QUEUE_READS),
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

  private Uses() {}

  /** The uses of a key with a type, as {@code TYPE} names it. */
  static List<List<String>> of(String key, String type, Random random) {
    List<String> lines = new ArrayList<>(List.of(BY_TYPE.getOrDefault(type, "")));
    if (type.equals("queue")) {
      List<String> writes = new ArrayList<>(QUEUE_WRITES);
      Collections.shuffle(writes, random);
      lines.addAll(writes.subList(0, WRITES_PER_QUEUE));
    }
    return ServerTarget.commands(String.join(", ", lines).replace(", ", "\n")).stream()
        .map(words -> words.stream().map(word -> word.equals("$") ? key : word).toList())
        .toList();
  }
}
