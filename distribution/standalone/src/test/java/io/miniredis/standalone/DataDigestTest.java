package io.miniredis.standalone;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.digest.DataDigest;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the digest of a consistency check notices, for the types of all extensions. */
class DataDigestTest {
  /** Makes a value large enough to be hashed in steps, or without a lock. */
  private static final String LARGE = "x".repeat(300_000);

  /** Each row builds the data twice: with its first word for {@code ?}, and with its second. */
  private static final String TABLE =
      """
      SET k ? | a | b
      SET ? v | a | b
      SELECT ?; SET k v | 0 | 1
      SET k v PXAT ? | 33177117420000 | 33177117420001
      SET k LARGE; SETRANGE k 299999 ? | a | b
      ? k v | SADD | RPUSH
      PFADD k ? | a | b
      RPUSH k a ? | a | b
      RPUSH k a; ? k b | LPUSH | RPUSH
      RPUSH k LARGE ? | a | b
      SADD k a ? | b | c
      SADD k LARGE ? | a | b
      ZADD k 1 ? | a | b
      ZADD k ? a | 1 | 1.0000001
      ZADD k 1 a ? LARGE | 1 | 2
      HSET k ? v | a | b
      HSET k f ? | a | b
      HSET k f v; HPEXPIRE k ? FIELDS 1 f | 5000 | 5001
      HSET k f v ? LARGE | a | b
      HSET k f v g LARGE; HPEXPIRE k ? FIELDS 1 g | 5000 | 5001
      ARSET k 5 ? | a | b
      ARSET k ? v | 5 | 6
      ARSET k 5 v; ARSEEK k ? | 1 | 2
      XADD k 1-1 f ? | a | b
      XADD k ? f v | 1-1 | 1-2
      XADD k 1-1 f v; XSETID k ? | 2-1 | 3-1
      XADD k 1-1 f LARGE; XGROUP CREATE k ? 0 | a | b
      XADD k 1-1 f v; XGROUP CREATE k g ? | 0 | 1-1
      XGROUP CREATE k g 0 MKSTREAM; XGROUP CREATECONSUMER k g ? | a | b
      XADD k 1-1 f v; XGROUP CREATE k g 0; XREADGROUP GROUP g c STREAMS k >; XACK k g ? | 1-1 | 1-2
      XADD k 1-1 f v; XGROUP CREATE k g 0; XCLAIM k g c 0 1-1 FORCE RETRYCOUNT ? | 1 | 2
      Q.CREATE k LEASE ? | 1000 | 2000
      Q.CREATE k; ? k | Q.PAUSE | Q.RESUME
      Q.PUT k ? ID j | a | b
      Q.PUT k v ID ? | a | b
      Q.PUT k LARGE ID j; Q.PUT k ? ID i | a | b
      Q.PUT k v ID j DELAY ? | 5000 | 6000
      Q.PUT k v ID j HEADER h ? | a | b
      Q.PUT k v ID j GROUP ? | a | b
      Q.PUT k v ID j; Q.PUT k v ID i; Q.CANCEL k ? | i | j
      Q.REPEAT k r EVERY ? v | 50000 | 60000
      JSON.SET k $ {"a":[?]} | 1 | 2
      JSON.SET k $ ["LARGE",?] | 1 | 2
      TS.ADD k 1 ? | 1 | 2
      TS.ADD k ? 1 | 1 | 2
      TS.CREATE k LABELS l ? | a | b
      TS.CREATE k RETENTION ? | 1 | 2
      TS.CREATE k; TS.CREATE d; TS.CREATERULE k d AGGREGATION ? 10 | min | max
      BF.ADD k ? | a | b
      BF.RESERVE k 0.01 300000; BF.ADD k ? | a | b
      CF.ADD k ? | a | b
      CMS.INITBYDIM k 99 2; CMS.INCRBY k a ? | 1 | 2
      TOPK.RESERVE k 2; TOPK.ADD k ? | a | b
      TDIGEST.CREATE k; TDIGEST.ADD k 1 ? 9 | 2 | 3
      VADD k VALUES 2 1 ? e | 1 | 2
      VADD k VALUES 2 1 1 ? | a | b
      VADD k VALUES 2 1 1 e SETATTR {"a":?} | 1 | 2
      FT.SUGADD k ? 1 | a | b
      FT.SUGADD k a ? | 1 | 2
      FT.CREATE i SCHEMA f ? | TEXT | TAG
      FT.CREATE i SCHEMA f TEXT; FT.ALIASADD ? i | a | b
      FT.CREATE i SCHEMA f TEXT; FT.SYNUPDATE i g x ? | a | b
      FT.DICTADD d ? | a | b
      FUNCTION LOAD #!lua~name=l\\nredis.register_function('f',function()return(?)end) | 1 | 2
      """;

  @Test
  @Tag("slow")
  void theDigestChangesWithTheContentButNotByASnapshot(@TempDir Path directory) throws IOException {
    try (MiniRedis server =
        MiniRedis.builder()
            .config("dir", directory.toString())
            .config("enable-debug-command", "yes")
            .start()) {
      server.clock().freeze();
      for (String row : TABLE.lines().toList()) {
        String[] cells = row.split(" \\| ");
        String one = cells[0].replace("?", cells[1]);
        DataDigest first = digestAfter(server, one);
        DataDigest second = digestAfter(server, cells[0].replace("?", cells[2]));
        assertThat(second).as(row).isNotEqualTo(first);

        server.execute("DEBUG", "RELOAD");
        assertThat(digest(server)).as("%s, from a snapshot", row).isEqualTo(second);
        assertThat(digestAfter(server, one)).as("%s, once more", row).isEqualTo(first);
      }
    }
  }

  private static DataDigest digestAfter(MiniRedis server, String commands) throws IOException {
    try (TestClient client = new TestClient(server.port())) {
      client.pipeline("FLUSHALL", "FUNCTION FLUSH", "FT.DICTDEL d a b");
      for (String command : commands.split("; ")) {
        String[] words =
            Arrays.stream(command.split(" "))
                .map(word -> word.replace("LARGE", LARGE).replace('~', ' ').replace("\\n", "\n"))
                .toArray(String[]::new);
        assertThat(client.send(words)).as(command).doesNotStartWith("-");
      }
    }
    return digest(server);
  }

  private static DataDigest digest(MiniRedis server) throws IOException {
    ServerParts parts = EngineAccess.parts(server);
    try (DigestSnapshot snapshot =
        GroupSnapshot.beginDigest(parts.engine(), parts.scripting(), parts.persistence())) {
      return requireNonNull(snapshot).compute();
    }
  }
}
