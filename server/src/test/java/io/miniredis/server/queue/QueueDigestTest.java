package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The digest tells queues apart that differ in one detail. A replay has the same digest. */
class QueueDigestTest extends ChangeLogTestBase {
  /** Each row builds a queue twice, with the two words in the place of the question mark. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an option        | Q.ALTER q MAXSIZE ?                                     | 5 | 6
          a pause          | Q.? q                                                   | PAUSE | RESUME
          its end          | Q.PAUSE q FOR ?                                         | 5 | 6
          a shutdown       | Q.? q                                                   | SHUTDOWN | LEN
          a payload        | Q.UPDATE q a PAYLOAD ?                                  | x | y
          a due time       | Q.UPDATE q a DELAY ?                                    | 5 | 6
          a priority       | Q.ALTER q ORDER PRIORITY; Q.UPDATE q b PRIORITY ?       | 5 | 6
          the order        | Q.UPDATE q ? DELAY 5; Q.UPDATE q ? DELAY 0              | a | b
          the last id      | Q.APPLY q LASTID ?                                      | 5 | 6
          a ready time     | Q.APPLY q PUT 1 p 5 0 0 ?; Q.APPLY q CLOCK 5            | 1800000000000 | 1800000000001
          a rate's window  | Q.ALTER q RATE ?; Q.GET q; Q.ALTER q RATE 5             | 0 | 5
          a group's window | Q.PURGE q; Q.PUT q p GROUP g; Q.ALTER q GROUPRATE ?; Q.GET q; Q.ALTER q GROUPRATE 5 | 0 | 5
          the tokens' order | Q.APPLY q TOKEN x r 4102444800000; Q.APPLY q TOKEN y r 4102444800000; Q.APPLY q TOKEN ? r 4102444800000 | x | y
          a TTL            | Q.PUT q p ID c TTL ?                                    | 5 | 6
          a header         | Q.PUT q p ID c HEADER h ?                               | x | y
          a limit          | Q.PUT q p ID c MAXDELIVERIES ?                          | 5 | 6
          a group          | Q.PUT q p ID c GROUP ?                                  | x | y
          a group's size   | Q.ALTER q GROUPSIZE ?                                   | 0 | 5
          a group's weight | Q.ALTERGROUP q g WEIGHT ?                               | 5 | 6
          a cost           | Q.PUT q p ID c COST ?                                   | 5 | 6
          the costs' window | Q.ALTER q COSTRATE ?; Q.GET q; Q.ALTER q COSTRATE 5    | 0 | 5
          an active job    | Q.PURGE q; Q.PUT q p ID c GROUP g; Q.ALTER q GROUPLEASED 0 GROUPACTIVE ?; Q.GET q; Q.FAIL q c RELEASE; Q.ALTER q GROUPACTIVE 5 | 0 | 5
          the turns        | Q.PURGE q; Q.ALTERGROUP q g WEIGHT ?; Q.PUT q p GROUP g; Q.PUT q p GROUP h; Q.GET q; Q.ALTERGROUP q g WEIGHT 5 | 2 | 3
          an id's group    | Q.ALTER q DEDUP 5000; Q.PUT q p ID c; Q.APPLY q IDGROUP c ? | x | y
          a result's group | Q.GET q; Q.DONE q a RESULT r; Q.APPLY q RESULTGROUP a ? | x | y
          a guard          | Q.APPLY q GUARD ?                                       | a | b
          a group's pause  | Q.PAUSE q GROUP g FOR ?                                 | 5 | 6
          a group's wait   | Q.APPLY q THROTTLE g ?                                  | 4102444800000 | 4102444800001
          a lease          | Q.GET q LEASE ?                                         | 5 | 6
          a revoked lease  | Q.GET q LEASE ?; Q.CANCEL q a                           | 5 | 6
          a consumer       | Q.GET q CONSUMER ?                                      | x | y
          a successor      | Q.GET q; Q.PUT q ? ID a REPLACE                         | x | y
          progress         | Q.GET q; Q.PROGRESS q a ?                               | 5 | 6
          an error         | Q.GET q; Q.FAIL q a DEAD ERROR ?                        | x | y
          a step           | Q.GET q; Q.APPLY q STEP a s ? 1                         | x | y
          its time         | Q.GET q; Q.APPLY q STEP a s x ?                         | 4102444800000 | 4102444800001
          a failed one     | Q.GET q; Q.APPLY q STEP a x v 1; Q.APPLY q STEP a y v 1; Q.FAIL q a DEAD STEP ? | x | y
          a sent value     | Q.SEND q a s ?                                          | x | y
          a timeout        | Q.GET q; Q.APPLY q AWAIT a s 1 ?                        | 4102444800000 | 4102444800001
          a sleep          | Q.GET q; Q.APPLY q SLEEP a s 5 ?                        | 4102444800000 | 4102444800001
          a finished job   | Q.GET q CONSUMER ?; Q.DONE q a                          | x | y
          a result         | Q.GET q; Q.DONE q a RESULT ?                            | x | y
          a recent id      | Q.ALTER q DEDUP ?; Q.PUT q p ID c; Q.ALTER q DEDUP 5    | 5 | 6
          a token          | Q.PUT q p ID c TOKEN ?                                  | x | y
          a schedule       | Q.REPEAT q r EVERY ? p                                  | 5 | 6
          its pending job  | Q.REPEAT q r EVERY 5 p; Q.APPLY q NEXT r 4102444800000 ? | a | b
          a removed one    | Q.REPEAT q ? EVERY 5 p; Q.UNREPEAT q ?                  | x | y
          """)
  void everyPartOfTheStateCounts(String part, String commands, String one, String other) {
    String digest = digestAfter(commands.replace("?", one));

    assertThat(digestAfter(commands.replace("?", one))).as("the same").isEqualTo(digest);
    assertThat(digestAfter(commands.replace("?", other))).as(part).isNotEqualTo(digest);
  }

  @Test
  void theLogSaysWhenTheHistoryExpires() throws Exception {
    digestAfter("Q.ALTER q RESULTS 50; Q.GET q; Q.DONE q a");
    local.advance(Duration.ofSeconds(2));

    assertThat(commands()).last().asString().startsWith("Q.APPLY q SWEEP ");
  }

  /** A replay knows only the time of the first put, from which it would count. */
  @Test
  void theLogSaysHowLongTheIdOfAReplacedJobIsADuplicate() throws Exception {
    digestAfter("Q.ALTER q DEDUP 1000");
    local.advance(Duration.ofMillis(7));

    assertThat(logged("Q.PUT q p ID a REPLACE"))
        .containsExactly("Q.APPLY q PUTID a p 1700000000000 0 0 1700000000007");
  }

  @Test
  void aLetterThatGoesBackIsADuplicateAsLongInAReplay() throws Exception {
    digestAfter("Q.ALTER q DEDUP 1000 DEADLETTER d; Q.GET q; Q.FAIL q a DEAD");
    local.advance(Duration.ofMillis(7));

    logged("Q.RETRY d a");

    assertThatAReplayHasTheSameData();
  }

  @Test
  void aDeadJobKeepsItsAgeInALateReplay() throws Exception {
    digestAfter("Q.ALTER q DEADAGE 1000; Q.GET q");
    local.advance(Duration.ofMillis(100));
    logged("Q.FAIL q a DEAD");
    LocalEngine later = new LocalEngine();
    later.clock.advance(Duration.ofMillis(1000));
    replay(later, log.toByteArray());

    later.advance(Duration.ofMillis(99));
    assertThat(later.client().send("Q.INFO q")).contains(" dead :1 ");
    later.advance(Duration.ofMillis(1));
    assertThat(later.client().send("Q.INFO q")).contains(" dead :0 ");
    later.close();
  }

  @Test
  void theLogSaysWhenTheWindowsOfRatesHavePassed() throws Exception {
    digestAfter("Q.ALTER q RATE 9 GROUPRATE 9; Q.PUT q p GROUP g; Q.GET q COUNT 3");

    local.advance(Duration.ofSeconds(3));

    assertThat(commands()).last().asString().startsWith("Q.APPLY q LAPSE ");
  }

  @Test
  void aSnapshotKeepsTheOrderInWhichTheHistoryIsEvicted() throws Exception {
    digestAfter("Q.APPLY q TOKEN x r 4102444800001; Q.APPLY q TOKEN y r 4102444800000");

    logged("DEBUG RELOAD", "Q.APPLY q KEEPTOKENS 1");

    assertThatAReplayHasTheSameData();
  }

  /** Each server has another order in its index. */
  @Test
  void groupsThatAPurgeOpensLineUpByTheIdsOfThePurgedJobs() throws Exception {
    logged("Q.CREATE q GROUPLEASED 1");
    List<String> groups = List.of("abcdefgh".split(""));
    for (String group : groups) {
      logged("Q.PUT q p ID " + group + " GROUP " + group, "Q.PUT q " + group + " GROUP " + group);
    }

    logged("Q.GET q COUNT 8", "Q.PURGE q STATE LEASED");

    groups.forEach(group -> assertThat(client.send("Q.GET q")).contains(" " + group + " "));
  }

  private String digestAfter(String commands) {
    for (String command :
        ("FLUSHALL; Q.PUT q p ID a; Q.PUT q p ID b; " + commands).split("; ", -1)) {
      assertThat(client.send(command)).as(command).doesNotStartWith("-");
    }
    return client.send("DEBUG DIGEST");
  }
}
