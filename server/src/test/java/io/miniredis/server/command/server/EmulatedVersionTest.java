package io.miniredis.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.type.RedisRelease;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EmulatedVersionTest {
  /** The first version that takes a command, the command, and the error of earlier versions. */
  private static final String FIRST_VERSIONS =
      """
      5.0 | SET GET KEEPTTL | -
      5.0 | ZADD z 1 GT 2 LT | -
      5.0 | ZRANGE REV 0 1 WITHSCORES | -
      5.0 | ZUNIONSTORE d 2 AGGREGATE COUNT | -
      5.0 | XADD s MAXLEN ~ 5 * LIMIT 1-* | -
      5.0 | XREAD COUNT 1 STREAMS MAXCOUNT 0 | -
      5.0 | HSCAN h 0 MATCH NOVALUES | -
      5.0 | BITOP AND DIFF ONE | -
      5.0 | Q.PUT q job | -
      6.0 | SET k v KEEPTTL | ERR syntax error
      6.0 | SCAN 0 TYPE string | ERR syntax error
      6.0 | ACL WHOAMI | ERR unknown command `ACL`, with args beginning with: `WHOAMI`,
      6.0 | AUTH default any | ERR wrong number of arguments for 'auth' command
      6.0 | BLPOP list 0.5 | ERR timeout is not an integer
      6.0 | LPOS list a | ERR unknown command
      6.0 | XINFO STREAM s FULL | ERR Unknown subcommand or wrong number
      6.0 | MIGRATE h 1 none 0 1 AUTH2 u p | ERR syntax error
      6.2 | GETDEL k | ERR unknown command `GETDEL`
      6.2 | SET k v ex 5 get | ERR syntax error
      6.2 | LPOP list 2 | ERR wrong number of arguments for 'lpop' command
      6.2 | ZADD z CH GT 1 a | ERR syntax error
      6.2 | ZRANGE z 0 1 WITHSCORES BYSCORE | ERR syntax error
      6.2 | GEOADD g NX 1 1 a | ERR syntax error
      6.2 | GEORADIUS g 1 1 1 km ASC COUNT 1 ANY | ERR syntax error
      6.2 | FLUSHDB SYNC | ERR syntax error
      6.2 | SCRIPT FLUSH SYNC | ERR
      6.2 | CLIENT INFO | ERR Unknown subcommand or wrong number of arguments for 'INFO'. Try CLIENT HELP.
      6.2 | CLIENT LIST ID 1 | ERR syntax error
      6.2 | CLIENT KILL LADDR a:1 | ERR syntax error
      6.2 | XADD s NOMKSTREAM * f v | ERR Invalid stream ID
      6.2 | XADD s MAXLEN ~ 5 LIMIT 5 * f v | ERR Invalid stream ID
      6.2 | XTRIM s MINID 0 | ERR syntax error
      6.2 | XRANGE s (0 + | ERR Invalid stream ID
      6.2 | XPENDING s g IDLE 1 - + 1 | ERR
      6.2 | ACL SETUSER u &news | ERR
      6.2 | HELLO | ERR
      7.0 | EXPIRE k 5 NX | ERR wrong number of arguments for 'expire' command
      7.0 | SET k v NX GET | ERR syntax error
      7.0 | BITCOUNT k 0 1 BIT | ERR syntax error
      7.0 | BITPOS k 1 0 1 BYTE | ERR syntax error
      7.0 | FUNCTION LIST | ERR unknown command `FUNCTION`
      7.0 | CONFIG GET hz port | ERR Unknown subcommand or wrong number
      7.0 | CONFIG SET hz 10 timeout 0 | ERR Unknown subcommand or wrong number
      7.0 | INFO server clients | ERR syntax error
      7.0 | XADD t MAXLEN 5 1-* f v | ERR Invalid stream ID
      7.0 | XGROUP SETID s g 0 ENTRIESREAD 0 | ERR Unknown subcommand or wrong number
      7.0 | GEORADIUS g 1 1 1 KM | ERR unsupported unit
      7.0 | ACL SETUSER u %R~a | ERR
      7.2 | ZRANK z a WITHSCORE | ERR wrong number of arguments for 'zrank' command
      7.2 | CLIENT SETINFO LIB-NAME x | ERR
      7.4 | HTTL h FIELDS 1 f | ERR unknown command
      7.4 | HSCAN h 0 NOVALUES | ERR syntax error
      7.4 | CLIENT KILL MAXAGE 99999 | ERR syntax error
      8.0 | HGETDEL h FIELDS 1 f | ERR unknown command
      8.2 | BITOP DIFF d a b | ERR syntax error
      8.2 | XTRIM s MAXLEN 5 ACKED | ERR syntax error
      8.4 | SET k v IFEQ v | ERR syntax error
      8.4 | XREADGROUP GROUP g c CLAIM 5 STREAMS s > | ERR syntax error
      8.6 | XADD s IDMPAUTO p * f v | ERR Invalid stream ID
      8.8 | ZUNIONSTORE d 2 a b WEIGHTS 1 0.5 AGGREGATE COUNT | ERR syntax error
      8.10 | XREAD MAXCOUNT 1 STREAMS s 0 | ERR syntax error
      """;

  private static TestServer server(String version) {
    return new TestServer("emulated-version " + version).start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"5.0", "6.0", "6.2", "7.0", "7.2", "7.4", "8.0", "8.4", "8.8", "8.12"})
  void refusesExactlyWhatCameLater(String version) {
    try (TestServer server = server(version)) {
      TestClient client = server.client();
      for (String line : FIRST_VERSIONS.lines().toList()) {
        String[] cells = line.split(" \\| ");
        client.pipeline("FLUSHALL", "RPUSH list a", "HSET h f v", "XGROUP CREATE s g 0 MKSTREAM");
        String reply = client.send(cells[1].split(" "));
        if (RedisRelease.includes(version, cells[0])) {
          assertThat(reply).as(line).doesNotStartWith("-");
        } else {
          assertThat(reply).as(line).startsWith("-" + cells[2]);
        }
      }
    }
  }

  @Test
  void reportsTheVersion() {
    try (TestServer old = server("6.2");
        TestServer exact = server("7.0.15")) {
      String lua = "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}";
      assertThat(old.client().send("INFO", "server")).contains("redis_version:6.2.0");
      assertThat(old.client().send("HELLO", "2")).contains("version 6.2.0");
      assertThat(old.client().send("LOLWUT")).contains("6.2.0");
      assertThat(old.client().send("EVAL", lua, "0")).isEqualTo("[]");
      assertThat(exact.client().send("EVAL", lua, "0")).isEqualTo("[7.0.15 :" + 0x07000f + "]");
    }
  }

  @Test
  void namesAndArityAbortATransactionButOptionsFailInIt() {
    try (TestServer six = server("6.2");
        TestServer seven = server("7.0")) {
      assertThat(exec(six, "EXPIRETIME k")).startsWith("-EXECABORT");
      assertThat(exec(six, "EXPIRE k 1 NX")).startsWith("-EXECABORT");
      assertThat(exec(six, "SET k v NX GET")).startsWith("[-ERR syntax error");
      assertThat(exec(six, "CLIENT NO-TOUCH ON")).startsWith("[-ERR Unknown subcommand");
      assertThat(exec(seven, "CLIENT NO-TOUCH ON")).startsWith("-EXECABORT");
    }
  }

  private static String exec(TestServer server, String command) {
    return server.client().pipeline("MULTI", command, "EXEC").get(2);
  }

  @Test
  void scriptsAreRefusedToo() {
    try (TestServer server = server("6.0")) {
      TestClient client = server.client();
      String call = "return redis.call(unpack(ARGV))";
      assertThat(client.send("EVAL", call, "0", "GETDEL", "k")).contains("Unknown Redis command");
      assertThat(client.send("EVAL", call, "0", "SET", "k", "v", "GET")).contains("syntax error");
      assertThat(client.send("EVAL", call, "0", "LPOP", "k", "1")).contains("wrong number");
      assertThat(client.send("EXISTS", "k")).isEqualTo(":0");
    }
  }

  @Test
  void commandListsOnlyWhatTheVersionHas() {
    try (TestServer server = server("7.0")) {
      TestClient client = server.client();
      for (String line : List.of("COMMAND", "COMMAND LIST", "COMMAND DOCS", "ACL CAT slow")) {
        assertThat(client.send(line.split(" ")))
            .as(line)
            .contains("client|no-evict")
            .doesNotContain("client|setinfo", "waitaof");
      }
      assertThat(client.send("COMMAND", "INFO", "hexpire")).isEqualTo("[nil]");
      assertThat(client.send("COMMAND", "GETKEYS", "DIGEST", "k")).startsWith("-ERR Invalid");
      long count = Long.parseLong(client.send("COMMAND", "COUNT").substring(1));
      assertThat(client.send("COMMAND", "LIST").split(" "))
          .filteredOn(name -> !name.contains("|"))
          .hasSize((int) count);
    }
  }

  @Test
  void everyDatedOptionIsAnArgumentThatTheMatcherKnows() {
    try (TestServer server = server("5.0")) {
      for (CommandTable.Row row : server.engine().commands().allRows()) {
        List<String> names = names(UsageParser.arguments(row.spec()));
        CommandHistory.of(row.spec().fullName())
            .forEach(
                change -> assertThat(names).as(row.spec().name()).containsAll(change.arguments()));
      }
    }
  }

  private static List<String> names(List<CommandArgument> arguments) {
    List<String> names = new ArrayList<>();
    for (CommandArgument argument : arguments) {
      names.add(argument.token() == null ? argument.name() : argument.token());
      names.addAll(names(argument.arguments()));
    }
    return names;
  }

  @Test
  void replicasApplyEffectsInLaterSyntax() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(1).version("5.0").start()) {
      cluster.execute("SETEX", "k", "1000", "v"); // SET PXAT in the log
      cluster.failover(cluster.masterOf("k"));

      assertThat(cluster.execute("TTL", "k").number()).isPositive();
      assertThatThrownBy(() -> cluster.execute("GETDEL", "k")).hasMessageContaining("unknown");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"6.3", "4", "4.0", "latest", "6.2.x", "99.0"})
  void anUnknownVersionNamesTheKnownOnes(String version) {
    assertThatThrownBy(() -> MiniRedis.builder().version(version))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("unknown version of Redis '" + version + "'")
        .hasMessageContaining("6.2, 7.0");
  }
}
