package io.miniredis.server.engine.changelog;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A replay of the change log has the same result as the commands, regardless of time and chance.
 */
class ChangeLogTest extends ChangeLogTestBase {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what repeats                |
          SET k v                       | SET k v
          INCR n                        | INCR n
          LPUSH l a b                   | LPUSH l a b
          ZADD z 1.5 m                  | ZADD z 1.5 m
          XGROUP CREATE x g $ MKSTREAM  | XGROUP CREATE x g $ MKSTREAM
          PFADD p a                     | PFADD p a
          # what depends on the time    |
          SETEX k 10 v                  | SET k v PXAT 1700000010000
          PSETEX k 10 v                 | SET k v PXAT 1700000000010
          SET k v EX 10 NX              | SET k v PXAT 1700000010000
          SET k v GET                   | SET k v
          GETSET k v                    | SET k v
          INCRBYFLOAT f 0.1             | SET f 0.1
          HINCRBYFLOAT h f 0.1          | HSET h f 0.1
          XADD x * f v                  | XADD x 1700000000000-0 f v
          """)
  void aCommandIsLoggedAsItsReproducibleForm(String command, String logged) throws Exception {
    assertThat(logged(command)).containsExactly("SELECT 0", logged);
  }

  @Test
  void aFieldThatIsLoggedByItsValueKeepsItsExpiry() throws Exception {
    assertThat(logged("HSET h f 1", "HEXPIRE h 100 FIELDS 1 f", "HINCRBYFLOAT h f 0.5"))
        .containsSequence("HSET h f 1.5", "HPEXPIREAT h 1700000100000 FIELDS 1 f");
  }

  @Test
  void commandsWithoutAChangeAreNotLogged() throws Exception {
    assertThat(logged("DEL k", "GET k", "EXPIRE k 1", "LPOP l", "SET k v XX", "SPOP s")).isEmpty();
  }

  @Test
  void expiriesAreLoggedAsUnixTimes() throws Exception {
    client.send("SET k v");
    assertThat(
            logged("EXPIRE k 10", "GETEX k PX 5", "PERSIST k", "GETEX k EX 1", "GETEX k PERSIST"))
        .containsExactly(
            "PEXPIREAT k 1700000010000",
            "PEXPIREAT k 1700000000005",
            "PERSIST k",
            "PEXPIREAT k 1700000001000",
            "PERSIST k");
    assertThat(logged("EXPIRE k -1")).containsExactly("DEL k");
  }

  @Test
  void expiryIsLoggedBeforeLaterChanges() throws Exception {
    logged("SET n 5 PX 10", "HSET h a 1 b 2", "HPEXPIRE h 10 FIELDS 1 a");
    local.clock.advance(Duration.ofMillis(10));
    assertThat(logged("INCR n", "HINCRBY h a 1"))
        .containsExactly(
            "MULTI", "DEL n", "INCR n", "EXEC", "MULTI", "HDEL h a", "HINCRBY h a 1", "EXEC");
  }

  @Test
  void lazyExpiryOfAFieldIsLogged() throws Exception {
    logged("HSET h a 1 b 2 c 3", "HPEXPIRE h 10 FIELDS 2 a b");
    local.clock.advance(Duration.ofMillis(10));
    assertThat(logged("HGET h a", "HMGET h a b c", "HSETNX h a 4"))
        .containsExactly("HDEL h a", "HDEL h b", "HSETNX h a 4");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HEXPIRE h 2 FIELDS 3 a none b      | HPEXPIREAT h 1700000002000 FIELDS 2 a b
          HEXPIRE h 2 NX FIELDS 2 a b        | HPEXPIREAT h 1700000002000 FIELDS 1 b
          HPEXPIREAT h 1 XX FIELDS 2 a b     | HDEL h a
          HGETEX h PX 5 FIELDS 2 a none      | HPEXPIREAT h 1700000000005 FIELDS 1 a
          HGETEX h PERSIST FIELDS 2 a none   | HPERSIST h FIELDS 1 a
          HGETEX h EXAT 1 FIELDS 2 a b       | HDEL h a b
          HGETDEL h FIELDS 2 a b             | HDEL h a b
          HPERSIST h FIELDS 1 a              | HPERSIST h FIELDS 1 a
          HSETEX h FIELDS 2 a 1 c 2          | HSET h a 1 c 2
          HSETEX h KEEPTTL FIELDS 2 a 1 c 2  | HSETEX h KEEPTTL FIELDS 2 a 1 c 2
          HSETEX h PXAT 1 FIELDS 2 a 1 c 2   | HDEL h a c
          HSETEX h PX 5 FIELDS 2 a 1 c 2     | MULTI; HSET h a 1 c 2; HPEXPIREAT h 1700000000005 FIELDS 2 a c; EXEC
          Q.UPDATE q 3 DELAY 5               | Q.APPLY q RESCHEDULE 3 1700000000005 0
          Q.DONE q 1 2 RESULT r              | MULTI; Q.APPLY q DONEAT 1700000000000 1 2; Q.APPLY q RESULT r 1700003600000 1 2; EXEC
          """)
  void anEffectRepeatsNoStoredValueAndNoArgument(String command, String logged) throws Exception {
    logged("HSET h a large b large", "HEXPIRE h 1 FIELDS 1 a");
    logged("Q.PUT q large", "Q.PUT q large", "Q.PUT q large", "Q.GET q COUNT 2");
    assertThat(String.join("; ", logged(command))).isEqualTo(logged);
  }

  @Test
  void expiriesOfMembersAreLoggedAsTimes() throws Exception {
    assertThat(logged("SADDEX s EX 1 MEMBERS 2 a b", "SEXPIRE s 2 MEMBERS 1 b", "SADD s c"))
        .containsExactly(
            "SELECT 0",
            "SADDEX s PXAT 1700000001000 MEMBERS 2 a b",
            "SADDEX s PXAT 1700000002000 MEMBERS 1 b",
            "SADD s c");
    assertThat(logged("SEXPIRE s 9 NX MEMBERS 2 a c", "SEXPIRE s 0 LT MEMBERS 2 a c"))
        .containsExactly("SADDEX s PXAT 1700000009000 MEMBERS 1 c", "SREM s a c");
    assertThat(logged("SADDEX s KEEPTTL MEMBERS 2 b d"))
        .containsExactly("SADDEX s KEEPTTL MEMBERS 2 b d");
  }

  /** A replay, in which nothing expires, would find them. */
  @Test
  void aStoredDifferenceIsLoggedAfterTheMembersThatHaveExpired() throws Exception {
    logged("SADD a x y", "SADDEX b PX 10 MEMBERS 1 x");
    local.clock.advance(Duration.ofMillis(10));
    assertThat(logged("SDIFFSTORE c a b"))
        .containsExactly("MULTI", "SREM b x", "SDIFFSTORE c a b", "EXEC");
  }

  /** A million other keys may be due, too. */
  @Test
  void aCommandRemovesOfWhatIsDueOnlyWhatItNames() throws Exception {
    logged("HSET h a 1 b 2 c 3 d 4", "HPEXPIRE h 10 FIELDS 3 a b c");
    local.clock.advance(Duration.ofMillis(10));
    assertThat(logged("HSET h d 5", "HINCRBY h b 1"))
        .containsExactly("HSET h d 5", "MULTI", "HDEL h b", "HINCRBY h b 1", "EXEC");
  }

  @Test
  void activeExpiryIsLogged() throws Exception {
    logged("SET a 1 PX 10", "HSET h f 1", "HPEXPIRE h 10 FIELDS 1 f");
    local.clock.advance(Duration.ofMillis(10));
    int before = commands().size();
    local.engine.serverCron().tick();
    List<String> logged = commands().subList(before, commands().size());
    assertThat(logged) // as one unit if they are in the same shard
        .filteredOn(command -> !command.equals("MULTI") && !command.equals("EXEC"))
        .containsExactlyInAnyOrder("DEL a", "HDEL h f");
  }

  /** A failover pauses the writes, and relies on a log that has stopped. */
  @Test
  void aPauseStopsActiveExpiryBetweenTwoSteps() throws Exception {
    String fields = IntStream.range(0, 100).mapToObj(i -> "f" + i + " v").collect(joining(" "));
    logged("HSETEX h PX 10 FIELDS 100 " + fields);
    local.clock.advance(Duration.ofMillis(10));
    local.engine.follow(
        new ChangeLog.Follower() {
          @Override
          public void append(byte[] bytes, int offset, int length) {
            local.engine.pausedCommands().begin(Long.MAX_VALUE, /* writesOnly= */ true);
          }

          @Override
          public void missed() {}
        });
    local.engine.serverCron().runSlice();
    assertThat(commands()).filteredOn("EXEC"::equals).hasSize(2); // HSETEX and one step
    client.send("CLIENT UNPAUSE");
  }

  @Test
  void randomChoicesAreLoggedExplicitly() throws Exception {
    logged("SADD s a b c d");
    List<String> logged = logged("SPOP s", "SPOP s 2", "SPOP s 5");
    assertThat(logged.get(0)).matches("SREM s [a-d]");
    assertThat(logged.get(1)).matches("SREM s [a-d] [a-d]");
    assertThat(logged.get(2)).isEqualTo("DEL s");
  }

  @Test
  void aLargePopIsLoggedInCommandsOf1024Members() throws Exception {
    logged("SADD s " + IntStream.range(0, 2000).mapToObj(i -> "m" + i).collect(joining(" ")));
    assertThat(logged("SPOP s 1025"))
        .extracting(command -> command.split(" ").length)
        .containsExactly(1, 2 + 1024, 2 + 1, 1);
  }

  /** With different scores the members are not in order, and a replay could find others. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ZREMRANGEBYLEX equal [b [c             | ZREMRANGEBYLEX equal [b [c
          ZRANGESTORE old equal [b [c BYLEX      | ZRANGESTORE old equal [b [c BYLEX
          ZREMRANGEBYLEX mixed [b [c             | ZREMRANGEBYRANK mixed 1 2
          ZRANGESTORE old mixed [b [c BYLEX      | ZRANGESTORE old mixed 1 2
          ZRANGESTORE old mixed [b - BYLEX REV   | ZRANGESTORE old mixed 0 2
          ZRANGESTORE old mixed [x + BYLEX       | DEL old
          """)
  void aRangeOfMembersIsLoggedAsRanksIfTheScoresDiffer(String command, String logged)
      throws Exception {
    logged("ZADD equal 0 a 0 c 0 b 0 d", "ZADD mixed 1 a 2 c 3 b 4 d", "SET old 1");
    assertThat(logged(command)).containsExactly(logged);
  }

  @Test
  void aTransactionIsLoggedAsOneUnit() throws Exception {
    client.send("MULTI");
    client.send("SET a 1");
    client.send("GET a");
    client.send("SETEX b 1 2");
    assertThat(logged("EXEC"))
        .containsExactly("MULTI", "SELECT 0", "SET a 1", "SET b 2 PXAT 1700000001000", "EXEC");
  }

  @Test
  void aTransactionOfOneChangeIsThatChange() throws Exception {
    client.send("MULTI");
    client.send("SET a 1");
    assertThat(logged("EXEC")).containsExactly("SELECT 0", "SET a 1");
  }

  @Test
  void databasesAreSelected() throws Exception {
    assertThat(logged("SET a 1", "SELECT 3", "SET b 2", "SET c 3", "SELECT 0", "SET d 4"))
        .containsExactly(
            "SELECT 0", "SET a 1", "SELECT 3", "SET b 2", "SET c 3", "SELECT 0", "SET d 4");
  }

  @Test
  void thePopOfABlockedClientIsLoggedAfterThePush() throws Exception {
    assertThat(local.client().send("BLPOP l 0")).isEqualTo(LocalEngine.Client.WAITS);
    assertThat(local.client().send("BLMOVE m n LEFT RIGHT 0")).isEqualTo(LocalEngine.Client.WAITS);
    assertThat(logged("RPUSH l a b", "RPUSH m c"))
        .containsExactly(
            "MULTI",
            "SELECT 0",
            "RPUSH l a b",
            "LPOP l 1",
            "EXEC",
            "MULTI",
            "RPUSH m c",
            "LMOVE m n LEFT RIGHT",
            "EXEC");
  }

  @ParameterizedTest
  @CsvSource({
    "BRPOPLPUSH l m 0, RPOPLPUSH l m",
    "BLMOVE l m RIGHT LEFT 0, LMOVE l m RIGHT LEFT",
    "GETDEL k, DEL k"
  })
  void aCommandIsLoggedInTheFormThatRedisSends(String command, String logged) throws Exception {
    logged("RPUSH l a b", "SET k v");
    assertThat(logged(command)).containsExactly(logged);
  }

  @Test
  void returnedElementsOfADisconnectedClientAreLogged() throws Exception {
    LocalEngine.Client gone = local.client();
    gone.send("BLPOP l 0");
    logged("RPUSH l a b");
    int before = commands().size();
    gone.goes();
    assertThat(commands().subList(before, commands().size())).containsExactly("LPUSH l a");
  }

  @Test
  void aScriptIsLoggedAsItsEffects() throws Exception {
    assertThat(logged("EVAL redis.call('set','a',1)redis.call('get','a')redis.call('incr','b') 0"))
        .containsExactly("MULTI", "SELECT 0", "set a 1", "incr b", "EXEC");
  }

  @Test
  void groupReadsAreLoggedAsTheDeliveredEntries() throws Exception {
    logged("XADD x 1-1 f v", "XADD x 1-2 f v", "XGROUP CREATE x g 0");
    assertThat(logged("XREADGROUP GROUP g c COUNT 1 STREAMS x >"))
        .containsExactly(
            "MULTI",
            "XGROUP CREATECONSUMER x g c",
            "XCLAIM x g c 0 1-1 TIME 1700000000000 RETRYCOUNT 1 FORCE JUSTID",
            "XGROUP SETID x g 1-1 ENTRIESREAD 1",
            "EXEC");
    assertThat(logged("XACK x g 1-1")).containsExactly("XACK x g 1-1");
  }

  @Test
  void aGroupsReaderThatGetsNothingChangesNothing() throws Exception {
    logged("XADD x 1-1 f v", "XGROUP CREATE x g $", "XGROUP CREATECONSUMER x g c");
    long changes = local.engine.changes();
    assertThat(
            logged(
                "XREADGROUP GROUP g c STREAMS x >",
                "XREADGROUP GROUP g c CLAIM 0 STREAMS x >",
                "XREADGROUP GROUP g c STREAMS x 0",
                "XAUTOCLAIM x g c 0 0",
                "XCLAIM x g c 0 1-1 LASTID 1-0"))
        .isEmpty();
    assertThat(local.engine.changes()).isEqualTo(changes);
  }

  @Test
  void theNewPositionOfAGroupIsLogged() throws Exception {
    logged(
        "XADD x 1-1 f v", "XADD x 1-2 f v", "XGROUP CREATE x g 0", "XGROUP CREATECONSUMER x g c");
    assertThat(
            logged(
                "XREADGROUP GROUP g c COUNT 1 NOACK STREAMS x >", "XCLAIM x g c 0 1-1 LASTID 1-2"))
        .containsExactly(
            "XGROUP SETID x g 1-1 ENTRIESREAD 1", "XGROUP SETID x g 1-2 ENTRIESREAD 1");
  }

  @Test
  void approximateTrimmingIsLoggedAsTheResultingLength() throws Exception {
    logged("CONFIG SET stream-node-max-entries 2", "XADD x 1-1 f v", "XADD x 1-2 f v");
    assertThat(logged("XADD x MAXLEN ~ 1 1-3 f v", "XADD x MAXLEN ~ 3 1-4 f v"))
        .containsExactly("MULTI", "XADD x 1-3 f v", "XTRIM x MAXLEN = 1", "EXEC", "XADD x 1-4 f v");
  }

  /** It leaves entries in between, so that the resulting length says too little. */
  @Test
  void trimmingOfAcknowledgedEntriesIsLoggedAsTheExaminedRange() throws Exception {
    logged("CONFIG SET stream-node-max-entries 2", "XGROUP CREATE x g 0 MKSTREAM");
    logged(
        "XADD x 1-1 f v", "XADD x 1-2 f v", "XADD x 1-3 f v", "XADD x 1-4 f v", "XADD x 1-5 f v");
    logged("XREADGROUP GROUP g c STREAMS x >", "XACK x g 1-3 1-4 1-5");
    assertThat(logged("XTRIM x MAXLEN ~ 0 LIMIT 1 ACKED")).isEmpty();
    assertThat(logged("XTRIM x MAXLEN ~ 0 LIMIT 2 ACKED"))
        .containsExactly("XTRIM x MINID = 1-5 ACKED");
  }

  @Test
  void aRepeatedMessageIsNotLogged() throws Exception {
    logged("XADD x IDMP p m * f v");
    assertThat(logged("XADD x IDMP p m * f v")).isEmpty();
  }

  /** Trimming may delete the entry of the message. */
  @Test
  void aMessageIsLoggedBeforeTheStreamIsTrimmed() throws Exception {
    assertThat(logged("XADD x IDMP p m MAXLEN 0 * f v"))
        .containsExactly(
            "MULTI",
            "SELECT 0",
            "XADD x 1700000000000-0 f v",
            "XIDMPRECORD x p m 1700000000000-0",
            "XTRIM x MAXLEN = 0",
            "EXEC");
  }

  /** The id of its first entry is in the future, so the message seems not to have expired. */
  @Test
  void aMessageThatBecomesAnotherEntryLaterIsDoneAgain() throws Exception {
    logged("XADD x 1700000100000-0 f v", "XADD x IDMP p m * f v");
    local.clock.advance(Duration.ofSeconds(101));
    assertThat(logged("XADD x IDMP p m * f v")).hasSize(4);
  }

  @Test
  void evictionIsLogged() throws Exception {
    logged("SET a 1", "CONFIG SET maxmemory-policy allkeys-lru", "CONFIG SET maxmemory 1");
    client.send("SET b 1");
    assertThat(commands()).containsExactly("SELECT 0", "SET a 1", "DEL a");
    client.send("CONFIG SET maxmemory 0");
  }

  @Test
  void partialUnitsAreNotLogged() throws Exception {
    ChangeLog log = local.engine.changeLog();
    assertThat(logged("SELECT 1", "SET a 1")).containsExactly("SELECT 1", "SET a 1");
    log.unit().begin(0, "SET").add("b").add("1").end();
    log.unit().begin(0, "SET").add("c"); // followed by an exception
    log.commit();
    assertThat(missed).isEqualTo(1);
    assertThat(logged("SET a 2")).containsExactly("SET a 2");
    assertThat(missed).isEqualTo(1);
  }

  /** The result of the script is small, but all its effects are logged. */
  @Test
  @Tag("slow")
  void aScriptCannotExceedTheRoomForItsEffects() {
    MemoryBudget memory = local.engine.memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - (64 << 20));
    String script = "for\ti=1,100\tdo\tredis.call('set','k',string.rep('x',1048576))end";
    assertThat(client.send("EVAL " + script + " 0")).startsWith("-OOM");
    assertThat(client.send("STRLEN k")).isEqualTo(":1048576");
    assertThat(missed).isZero();
  }

  @Test
  void flushesAndSwapsAreLogged() throws Exception {
    assertThat(logged("SET a 1", "SWAPDB 0 1", "FLUSHDB", "FLUSHALL"))
        .containsExactly("SELECT 0", "SET a 1", "SWAPDB 0 1", "FLUSHDB", "FLUSHALL");
  }

  @Test
  void theExpiryOfADestinationIsLoggedBeforeTheRangeThatReplacesIt() throws Exception {
    logged("ZADD z 1 a 2 b", "SET d old PX 10");
    local.clock.advance(Duration.ofMillis(10));
    assertThat(logged("ZRANGESTORE d z [a [b BYLEX"))
        .containsExactly("MULTI", "DEL d", "ZRANGESTORE d z 0 1", "EXEC");
  }

  @Test
  void aListThatMovesOntoItselfIsNeverEmptyInTheLog() throws Exception {
    logged("RPUSH l a b");
    assertThat(logged("LMOVEM l l LEFT LEFT COUNT 9 OBO"))
        .containsExactly("MULTI", "LPUSH l a b", "RPOP l 2", "EXEC");
  }
}
