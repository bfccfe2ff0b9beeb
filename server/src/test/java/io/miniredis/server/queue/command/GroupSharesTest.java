package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.ALTERGROUP, GROUPACTIVE and COSTRATE. JobGroupsModelTest has their random combinations. */
class GroupSharesTest extends FlowTestBase {
  private static final Pattern PAYLOAD = Pattern.compile("\\[\\[q (\\S+) (\\S+) .*");

  /** Puts jobs whose payload is the name of their group. */
  private void put(String group, int count, String options) {
    run("Q.MPUT q GROUP " + group + options + " VALUES " + count + (" " + group).repeat(count));
  }

  /** Completes up to this many jobs one by one, and returns their payloads. */
  private String work(int count) {
    StringBuilder payloads = new StringBuilder();
    for (int i = 0; i < count; i++) {
      Matcher job = PAYLOAD.matcher(send("Q.GET q NOWAIT"));
      if (!job.matches()) {
        break;
      }
      payloads.append(job.group(2));
      run("Q.DONE q " + job.group(1));
    }
    return payloads.toString();
  }

  private static long count(String payloads, char group) {
    return payloads.chars().filter(each -> each == group).count();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"GROUPLEASED 1", "GROUPLEASED 0", "GROUPLEASED 2 ORDER LIFO", "ORDER PRIORITY"})
  void groupsShareTheDeliveriesByWeightAndSaveNoTurnsUp(String options) {
    run(
        "Q.CREATE q "
            + options
            + "; Q.ALTERGROUP q b WEIGHT 2; Q.ALTERGROUP q c WEIGHT 4; Q.ALTERGROUP q d WEIGHT 7");
    Stream.of("a", "b", "c").forEach(group -> put(group, 100, ""));

    String first = work(33);
    reload("q");
    first += work(37);
    put("d", 100, "");
    String then = work(28);

    assertThat(List.of(count(first, 'a'), count(first, 'b'), count(first, 'c')))
        .containsExactly(10L, 20L, 40L);
    assertThat(List.of(count(then, 'a'), count(then, 'c'), count(then, 'd')))
        .containsExactly(2L, 8L, 14L);
  }

  @Test
  void urgentJobsDoNotDisturbTheSharesOfTheOthers() {
    run("Q.CREATE q ORDER PRIORITY; Q.ALTERGROUP q b WEIGHT 3");
    put("a", 50, " PRIORITY 5");
    put("b", 50, " PRIORITY 5");
    StringBuilder payloads = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      put("x", 2, "");
      put("y", 2, "");
      payloads.append(work(5));
    }

    assertThat(count(payloads.toString(), 'a')).isEqualTo(5);
  }

  @Test
  void neitherNewGroupsNorHeavyOnesStarveALightGroupOrAJobWithoutOne() {
    run("Q.CREATE q GROUPLEASED 0; Q.ALTERGROUP q h WEIGHT 10; Q.ALTERGROUP q n WEIGHT 10");
    put("a", 1, "");
    put("h", 100, "");
    run("Q.PUT q u");
    assertThat(send("Q.PEEK q 0 1")).contains("payload h ");
    StringBuilder payloads = new StringBuilder();
    for (int i = 0; i < 12; i++) {
      put("n", 1, "");
      payloads.append(work(2));
    }

    assertThat(payloads).contains("a", "u");
  }

  @Test
  void theSharesSurviveTheEndOfVirtualTime() {
    run("Q.CREATE q COSTRATE 1000000000000000; Q.ALTERGROUP q b WEIGHT 2");
    put("a", 100, " COST 2147483647");
    put("b", 200, " COST 2147483647");

    assertThat(count(work(240), 'a')).isBetween(78L, 82L);
  }

  @Test
  void withACostRateGroupsShareTheCostAndNoWindowExceedsIt() {
    run("Q.CREATE q COSTRATE 100 RATEWINDOW 1000; Q.ALTERGROUP q b WEIGHT 2");
    put("a", 100, " COST 20");
    put("b", 500, " COST 4");
    StringBuilder all = new StringBuilder();
    for (int window = 0; window < 12; window++) {
      String payloads = work(1000);
      assertThat(20 * count(payloads, 'a') + 4 * count(payloads, 'b')).isBetween(81L, 100L);
      assertThat(send("Q.INFO q")).contains("throttled :1", "waits-for cost");
      all.append(payloads);
      pass(1001);
    }

    assertThat(count(all.toString(), 'b') / (double) count(all.toString(), 'a'))
        .isBetween(9.5, 10.5);
  }

  @Test
  void aJobAboveTheWholeLimitRunsAloneInAWindowAndWakesItsWorker() {
    run("Q.CREATE q COSTRATE 10 GROUPLEASED 0; Q.PUT q X GROUP x COST 2000000000");
    put("c", 100, " COST 3");
    assertThat(work(100)).isEqualTo("ccc");
    assertThat(send("Q.JOB q 1")).contains("waits-for cost", "cost :2000000000");
    LocalEngine.Client worker = local.client();
    worker.send("Q.GET q COUNT 5");

    pass(1001);

    assertThat(worker.receive()).contains(" X ").doesNotContain(" c ");
    assertThat(work(100)).isEmpty();
    pass(1001);
    assertThat(work(100)).isEqualTo("ccc");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q.ALTER q COSTRATE 100", "Q.ALTERGROUP q a GROUPRATE 100"})
  void whatCountsForARateIsNotPrefetched(String limit) {
    run("Q.CREATE q GROUPLEASED 0; " + limit);
    put("a", 3, "");

    run("Q.GET q PREFETCH 2");

    assertThat(send("Q.LEN q")).isEqualTo(":2");
  }

  @Test
  void aCostStaysWithItsJobInTheDeadLetterQueueUntilItIsReplaced() {
    run("Q.CREATE q DEADLETTER d; Q.MPUT q COSTS 2 7 1 IDS 2 x y VALUES 2 p p");

    assertThat(send("Q.JOB q y")).doesNotContain("cost");

    run("Q.GET q; Q.FAIL q x DEAD; Q.RETRY d x; Q.UPDATE q x PAYLOAD new");
    assertThat(send("Q.JOB q x")).contains("cost :7");

    run("Q.PUT q p ID x REPLACE");
    assertThat(send("Q.JOB q x")).doesNotContain("cost");
  }

  @Test
  void eachSectionOfAGatherHasItsOwnCostsAndInheritsNone() {
    run("Q.PUT q p COST 9; Q.GET q");

    run(
        "Q.GATHER q 1 s # INTO c COSTS 2 3 4 VALUES 2 p p INTO d COST 5 VALUES 1 p INTO e VALUES 1 p");

    assertThat(send("Q.PEEK c") + send("Q.PEEK d"))
        .containsSubsequence("cost :3", "cost :4", "cost :5");
    assertThat(send("Q.PEEK e")).doesNotContain("cost");
    assertThat(
            send(
                "COMMAND GETKEYS Q.GATHER q 1 s DELIVERY 1 INTO c COSTS 1 3 VALUES 1 p INTO d VALUES 1 p"))
        .isEqualTo("[q c d]");
  }

  @Test
  void aBatchWithIdsIsPutWholeOrNotAtAllAndOnlyOnce() {
    assertThat(send("Q.MPUT q TOKEN t IDS 2 x VALUES VALUES 2 p p")).isEqualTo("[x VALUES]");
    assertThat(send("Q.MPUT q TOKEN t IDS 2 x VALUES VALUES 2 p p")).isEqualTo("[x VALUES]");
    assertThat(send("Q.MPUT q TOKEN t IDS 2 x y VALUES 2 p p")).startsWith("-ERR this TOKEN");
    assertThat(send("Q.MPUT q IDS 2 y x VALUES 2 p p")).isEqualTo(":0");
    assertThat(send("Q.LEN q")).isEqualTo(":2");
  }

  @Test
  void groupActiveCountsAFlowUntilItEndsOrDiesAndItsChildrenNever() {
    run("Q.CREATE q GROUPLEASED 0 GROUPACTIVE 1");
    put("a", 3, "");
    run("Q.GET q; Q.GATHER q 1 s # INTO q VALUES 2 x y");
    reload("q");

    assertThat(work(2)).isEqualTo("xy");
    run("Q.GET q; Q.SLEEP q 1 nap 50 #");
    assertThat(work(1)).isEmpty();
    assertThat(send("Q.GROUPS q 0 WAITSFOR ACTIVE")).contains("name a", "active :1");
    assertThat(send("Q.JOB q 2")).contains("waits-for active");

    run("pass 51; Q.GET q; Q.FAIL q 1 DEAD; Q.GET q; Q.RETRY q 1");
    assertThat(send("Q.JOB q 1")).as("it begins again").contains("waits-for active");
    run("Q.DONE q 2");
    assertThat(send("Q.GET q COUNT 5")).startsWith("[[q 1 ").doesNotContain("[q 3 ");
  }

  @Test
  void aNewGroupActiveCountsTheFlowsThatHaveBegun() {
    run("Q.CREATE q GROUPLEASED 0");
    put("a", 4, "");
    run("Q.GET q; Q.SLEEP q 1 nap 50 #; Q.GET q; Q.ALTERGROUP q a GROUPACTIVE 2");
    assertThat(work(5)).isEmpty();
    LocalEngine.Client worker = local.client();
    worker.send("Q.GET q");

    run("Q.ALTERGROUP q a GROUPACTIVE 3");

    assertThat(worker.receive()).startsWith("[[q 3 ");
  }

  @Test
  void aGroupsOwnRateAndSizeOverrideThoseOfTheQueue() {
    run(
        "Q.CREATE q GROUPRATE 1; Q.ALTERGROUP q b GROUPRATE 3; Q.ALTERGROUP q c GROUPRATE 0 GROUPSIZE 5");
    Stream.of("a", "b", "c").forEach(group -> put(group, 5, ""));
    assertThat(send("Q.MPUT q GROUP c VALUES 6 p p p p p p")).startsWith("-BATCHTOOLARGE");
    LocalEngine.Client producer = local.client();
    producer.send("Q.PUT q c GROUP c");
    assertThat(send("Q.INFO q GROUP c")).contains("full :1 groupsize :5 grouprate :0");

    run("Q.ALTERGROUP q c GROUPSIZE 0");

    assertThat(producer.receive()).isEqualTo("16");
    assertThat(work(100)).isEqualTo("abcbcbcccc");
    run("Q.ALTER q GROUPRATE 2; Q.ALTERGROUP q b GROUPRATE 4");
    assertThat(work(100)).isEqualTo("ab");
  }

  @Test
  void settingsOutlastJobsAndDeclarationsAndKeepTheQueueUntilTheyAreRemoved() {
    run(
        "Q.CREATE q IDLE 100 RESULTS 0; Q.ALTERGROUP q a WEIGHT 2; Q.ALTERGROUP q a GROUPLEASED 5; Q.PUT q p GROUP a; Q.PUT q p GROUP c");
    run("Q.ALTERGROUP q b WEIGHT 1");
    assertThat(send("Q.GROUPS q 0 ALTERED")).contains("name a", "name b").doesNotContain("name c");
    work(2);
    run("Q.CREATE q IDLE 100 RESULTS 0; Q.PURGE q; pass 101; pass 101; pass 101");
    assertThat(send("Q.INFO q GROUP a")).contains("groupleased :5 weight :2");
    assertThat(send("Q.INFO q")).contains("groups :2", "groups-altered :2");

    run("Q.ALTERGROUP q a RESET; Q.PURGE q GROUP b ERASE; pass 101; pass 101");

    assertThat(send("EXISTS q")).isEqualTo(":0");
  }

  @Test
  void aTransactionAndAScriptAlterAGroupButAFullServerAndAReaderDoNot() {
    run("Q.CREATE q; MULTI; Q.ALTERGROUP q a WEIGHT 2; Q.PUT q p GROUP a COST 3; EXEC");
    client.sendWords(
        "EVAL", "return redis.call('Q.ALTERGROUP', KEYS[1], 'a', 'GROUPSIZE', 4)", "1", "q");
    run("CONFIG SET maxmemory 1");
    assertThat(send("Q.ALTERGROUP q a WEIGHT 3")).startsWith("-OOM");
    run("CONFIG SET maxmemory 0; ACL SETUSER reader on nopass %R~q +@queue");
    LocalEngine.Client reader = local.client();
    reader.send("AUTH reader x");

    assertThat(reader.send("Q.ALTERGROUP q a WEIGHT 3")).startsWith("-NOPERM");
    assertThat(reader.send("Q.INFO q GROUP a")).contains("groupsize :4 weight :2");
  }

  @Test
  void invalidValuesAreRefusedAndChangeNothing() {
    run("Q.PUT q p; Q.GET q");
    String digest = send("DEBUG DIGEST");
    """
    Q.ALTERGROUP none a WEIGHT 2 -> NOQUEUE no such queue
    Q.ALTERGROUP q a GROUPSIZE 1 WEIGHT 0 -> ERR WEIGHT must be a number from 1 to 1000000
    Q.ALTERGROUP q a WEIGHT 1.5 -> ERR WEIGHT must be a number from 1 to 1000000
    Q.ALTERGROUP q a GROUPRATE 100001 -> ERR GROUPRATE must be a number from 0 to 100000
    Q.ALTERGROUP q a GROUPACTIVE -1 -> ERR GROUPACTIVE must be a number from 0 to 2147483647
    Q.ALTERGROUP q a WEIGHT -> ERR WEIGHT needs a value
    Q.ALTERGROUP q a MAXSIZE 1 -> ERR a group has no option MAXSIZE
    Q.ALTERGROUP q a WEIGHT 2 RESET -> ERR RESET takes no other option
    Q.ALTER q COSTRATE -1 -> ERR COSTRATE must be a number from 0 to 1000000000000000
    Q.PUT q p COST 0 -> ERR COST must be from 1 to 2147483647
    Q.PUT q p COSTS 1 1 -> ERR syntax error at COSTS
    Q.MPUT q COSTS 2 1 0 VALUES 2 p p -> ERR COST must be from 1 to 2147483647
    Q.MPUT q COSTS 1 1 VALUES 2 p p -> ERR COSTS must be followed by a count and one cost for each payload
    Q.MPUT q COSTS 9 1 VALUES 1 p -> ERR COSTS must be followed by a count and one cost for each payload
    Q.MPUT q COST 1 COSTS 1 1 VALUES 1 p -> ERR syntax error at COSTS
    Q.MPUT q IDS 1 x VALUES 2 p p -> ERR IDS must be followed by a count and one id for each payload
    Q.MPUT q IDS 2 x x VALUES 2 p p -> ERR IDS has the id x twice
    Q.MPUT q IDS 1 x IDPREFIX y VALUES 1 p -> ERR syntax error at IDPREFIX
    Q.MPUT q IDS 2 x 7 VALUES 2 p p -> ERR
    Q.GATHER q 1 s # INTO c COSTS 1 1 VALUES 2 p p -> ERR COSTS must be followed by a count
    Q.APPLY q ALTERGROUP a WEIGHT -> ERR Q.APPLY ALTERGROUP: settings is invalid
    Q.APPLY q ATTRIBUTE 1 TURN 5 -> ERR Q.APPLY ATTRIBUTE: name must be one of
    """
        .lines()
        .map(line -> line.split(" -> ", 2))
        .forEach(row -> assertThat(send(row[0])).as(row[0]).startsWith("-" + row[1]));

    assertThat(send("DEBUG DIGEST")).isEqualTo(digest);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.ALTER q GROUPACTIVE 1",
        "Q.ALTER q COSTRATE 1",
        "Q.ALTERGROUP q a WEIGHT 1",
        "Q.PUT q p COST 2",
        "Q.ALTER q COSTRATE 1; Q.GET q; Q.ALTER q COSTRATE 0"
      })
  void onlyAQueueThatUsesAnyOfThisNeedsItsFeatureVersion(String commands) {
    run("Q.PUT q p GROUP a COST 1");
    assertThat(featureVersion()).isEqualTo(FeatureVersion.FIRST);

    run(commands);
    reload("q");

    assertThat(featureVersion()).isEqualTo(FeatureVersion.GROUP_SHARES);
  }

  private int featureVersion() {
    int[] version = {0};
    local.engine.changeExclusively(() ->
        local
            .engine
            .databases()
            .forEachValue(
                0,
                Call.REPLAY_TIME,
                (key, expiry, value, text) -> version[0] = value.featureVersion()));
    return version[0];
  }

  @Test
  void followingAParentReportsEachChildThatEnds() {
    run("Q.PUT q p; Q.GET q; Q.GATHER q 1 s # INTO c VALUES 4 p p p p; Q.GET c COUNT 4");
    LocalEngine.Client follower = local.client();
    for (int ended = 1; ended <= 4; ended++) {
      assertThat(follower.send("Q.FOLLOW q 1 " + (ended - 1))).isEqualTo(LocalEngine.Client.WAITS);
      run("Q.DONE c " + ended);
      assertThat(follower.receive())
          .contains(
              "children-unfinished :" + (4 - ended),
              "progress :" + 25 * ended,
              "progress-reports :" + ended);
    }
  }

  @Test
  void infoReportsAPauseAndTheTimesFromPutToDone() {
    run("Q.MPUT q VALUES 2 p p; pass 50; Q.GET q LEASE 0; pass 4950");
    work(1);
    run("Q.PAUSE q");

    assertThat(send("INFO queues"))
        .contains(
            "paused=1,completed=2,completed_ms=5050,completed_le_100=1,completed_le_1000=1,completed_le_10000=2,");
  }
}
