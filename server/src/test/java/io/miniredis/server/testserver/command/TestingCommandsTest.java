package io.miniredis.server.testserver.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TestingCommandsTest {
  private static final List<String> ALL =
      List.of(
          "TEST.CLOCK ADVANCE 1",
          "TEST.CLOCK FREEZE",
          "TEST.CLOCK UNFREEZE",
          "TEST.FAULT ADD GET LOADING",
          "TEST.FAULT REFUSE 1",
          "TEST.FAULT ASSERTFIRED",
          "TEST.FAULT HITS 1",
          "TEST.FAULT LIST",
          "TEST.FAULT DEL 1",
          "TEST.FAULT CLEAR",
          "TEST.FAULT CUT",
          "TEST.CLOCK SET 1",
          "TEST.JOURNAL LIST",
          "TEST.JOURNAL ASSERTCOUNT 0 GET",
          "TEST.JOURNAL ASSERTORDER 1 GET",
          "TEST.JOURNAL DROPPED",
          "TEST.JOURNAL WARNINGS",
          "TEST.JOURNAL CLEAR",
          "TEST.OUTAGE START 1",
          "TEST.OUTAGE STOP",
          "TEST.ASSERTUSED",
          "TEST.AWAITIDLE 0",
          "TEST.CHANGES",
          "TEST.REPORT",
          "TEST.RESET",
          "TEST.SNAPSHOT SAVE a",
          "TEST.SNAPSHOT RESTORE a",
          "TEST.SNAPSHOT BASELINE a",
          "TEST.SNAPSHOT DEL a");

  @RegisterExtension
  final TestServer server = new TestServer("enable-test-commands yes", "journal-max-len 100");

  private static String send(TestClient client, String line) {
    return client.send(line.split(" "));
  }

  @Test
  void areOffByDefaultAndStaySo() {
    try (TestServer plain = new TestServer().start()) {
      TestClient client = plain.client();
      assertThat(send(client, "CONFIG SET enable-test-commands yes")).contains("immutable");
      assertThat(ALL).allMatch(line -> send(client, line).contains("enable-test-commands option"));
    }
  }

  @Test
  void theHelpNamesEachSubcommand() {
    TestClient client = server.client();
    for (String line : ALL) {
      String[] words = line.split(" ");
      if (words.length > 1 && !words[0].equals("TEST.AWAITIDLE")) {
        assertThat(client.send(words[0], "HELP")).contains("+" + words[1]);
      }
    }
  }

  @Test
  void areForAdministratorsAndNotForTransactionsOrScripts() {
    TestClient client = server.client();
    for (String line : ALL) {
      assertThat(client.pipeline("MULTI", line, "DISCARD").get(1)).contains("not allowed inside");
      assertThat(send(client, "EVAL return(redis.call(unpack(ARGV))) 0 " + line))
          .contains("not allowed from script");
    }
    client.pipeline("ACL SETUSER app on nopass ~* +@all -@admin", "AUTH app any");
    assertThat(ALL).allMatch(line -> send(client, line).startsWith("-NOPERM"));
  }

  @Test
  void advancingExpiresKeysAndEndsWaitsBeforeTheNextCommand() {
    TestClient waiter = server.client();
    waiter.write("BLPOP", "jobs", "30");
    Await.until("it waits", () -> server.engine().blockedClients().waiting() == 1);

    assertThat(server.client().pipeline("SETEX k 60 v", "TEST.CLOCK ADVANCE 61000", "DBSIZE"))
        .containsExactly("+OK", ":" + (TestServer.START + 61_000), ":0");
    assertThat(waiter.read()).startsWith("nil");
  }

  @Test
  void onlyChangesOfTheStateAreCounted() {
    TestClient client = server.client();
    for (String change :
        List.of("SET k v", "XGROUP CREATE s g $ MKSTREAM", "CONFIG SET hz 11", "ACL SETUSER app")) {
      List<String> replies =
          client.pipeline("TEST.CHANGES", "GET k", "TEST.CHANGES", change, "TEST.CHANGES");

      assertThat(replies.get(0)).as(change).isEqualTo(replies.get(2)).isNotEqualTo(replies.get(4));
    }
  }

  @Test
  void aFrozenClockStandsStill() {
    TestClient client = server.client();
    client.pipeline("SETEX k 60 v", "TEST.CLOCK FREEZE");
    server.advance(Duration.ofSeconds(10));
    assertThat(client.pipeline("TTL k", "TEST.CLOCK UNFREEZE")).containsExactly(":60", "+OK");
    server.advance(Duration.ofSeconds(10));
    assertThat(send(client, "TTL k")).isEqualTo(":50");
  }

  @ParameterizedTest
  @CsvSource({
    "ADD GET LOADING, PING, -ASSERTION The fault on 'GET",
    "ADD GET LOADING, TEST.FAULT DEL 1, -ASSERTION",
    "ADD GET LOADING, TEST.FAULT CLEAR, -ASSERTION",
    "REFUSE 1, PING, -ASSERTION",
    "ADD GET LOADING, GET k, +OK",
    "ADD GET LOADING, TEST.FAULT HITS 1, +OK",
    "ADD GET LOADING, TEST.FAULT LIST, +OK",
    "ADD GET LOADING, TEST.RESET, +OK",
    "ADD GET OPTIONAL LOADING, PING, +OK",
    "ADD GET PROBABILITY 0.5 LOADING, PING, +OK",
    "REFUSE 1 OPTIONAL, PING, +OK"
  })
  void aFaultMustFireAndIsReportedOnce(String fault, String command, String verdict) {
    TestClient client = server.client();
    assertThat(send(client, "TEST.FAULT " + fault)).isEqualTo(":1");
    send(client, command);

    assertThat(send(client, "TEST.FAULT ASSERTFIRED")).startsWith(verdict);
    assertThat(send(client, "TEST.FAULT ASSERTFIRED")).isEqualTo("+OK");
  }

  @Test
  void aDeletedFaultKeepsItsHitsUntilTheReset() {
    TestClient client = server.client();
    for (String line : List.of("TEST.FAULT ADD GET LOADING", "GET k", "TEST.FAULT DEL 1")) {
      send(client, line);
    }
    assertThat(client.pipeline("TEST.FAULT HITS 1", "TEST.RESET", "TEST.FAULT HITS 1"))
        .containsExactly(":1", "+OK", "-ERR no such fault since the last TEST.RESET");
  }

  @ParameterizedTest
  @CsvSource({
    "INCR ERROR BUSY, -BUSY, nil",
    "INCR LOADING, -LOADING, nil",
    "INCR READONLY, -READONLY, nil",
    "INCR MASTERDOWN, -MASTERDOWN, nil",
    "'DEL,INCR CUTBEFORE', closed, nil",
    "INCR CUTAFTER, closed, 1",
    "INCR CUTREPLY 1, closed, 1",
    "INCR SLOWREPLY 1 0, :1, 1",
    "INCR KEY other CUTBEFORE, :1, 1",
    "INCR CLIENT other CUTBEFORE, :1, 1",
    "INCR USER other CUTBEFORE, :1, 1",
    "INCR CUTBEFORE AFTER 1, :1, 1",
    "INCR PROBABILITY 0.000001 SEED 5 CUTBEFORE, :1, 1",
    "* KEY n* USER default PROBABILITY 1 TIMES 1 CUTBEFORE, closed, nil"
  })
  void aFaultMeetsTheNextCommand(String fault, String reply, String value) {
    TestClient admin = server.client();
    assertThat(send(admin, "TEST.FAULT ADD " + fault)).isEqualTo(":1");

    assertThat(send(server.client(), "INCR n")).startsWith(reply);
    assertThat(send(admin, "GET n")).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"DROPCOMMAND, nil", "DROPREPLY, 1"})
  void aSilentConnectionIsClosedWithItsFault(String action, String value) {
    TestClient admin = server.client();
    TestClient client = server.client();
    send(admin, "TEST.FAULT ADD INCR " + action);
    client.write("INCR", "n");
    Await.until("it hits", () -> send(admin, "TEST.FAULT LIST").startsWith("[[id :1 hits :1"));

    assertThat(admin.pipeline("TEST.FAULT DEL 1", "TEST.FAULT DEL 1", "GET n"))
        .containsExactly(":1", ":0", value);
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void aFaultOfAllCommandsSparesTheseAndADelayEndsByTheClock() {
    TestClient admin = server.client();
    TestClient client = server.client();
    send(admin, "TEST.FAULT ADD * DELAY 5000");
    client.write("PING");
    Await.until("it hits", () -> send(admin, "TEST.FAULT LIST").contains("hits :1"));
    assertThat(client.hasInput()).isFalse();
    send(admin, "TEST.CLOCK ADVANCE 5000");

    assertThat(client.read()).isEqualTo("+PONG");
    assertThat(admin.pipeline("TEST.FAULT CLEAR", "TEST.FAULT LIST", "PING"))
        .containsExactly("+OK", "[]", "+PONG");
  }

  @Test
  void refusesSoManyConnections() {
    TestClient admin = server.client();
    send(admin, "TEST.FAULT REFUSE 1");
    try (Socket refused = new Socket("127.0.0.1", server.port())) {
      assertThat(refused.getInputStream().read()).isEqualTo(-1);
    } catch (IOException e) {
      assertThat(e).hasMessageContaining("reset");
    }
    assertThat(send(server.client(), "PING")).isEqualTo("+PONG");
    assertThat(send(admin, "TEST.FAULT LIST")).contains("hits :1");
  }

  @Test
  void theClockCanBeSetBothWaysAndInfoShowsIt() {
    TestClient client = server.client();
    assertThat(send(client, "INFO server")).doesNotContain("test_clock");
    long past = TestServer.START - 3_600_000;

    assertThat(client.pipeline("SETEX old 60 v", "TEST.CLOCK SET " + past, "TTL old"))
        .containsExactly("+OK", ":" + past, ":3660");
    assertThat(send(client, "INFO server"))
        .contains("test_clock:shifted", "test_clock_offset_ms:-3600000", "uptime_in_seconds:0");
    client.pipeline("SETEX new 60 v", "Q.PUT jobs a DELAY 60000", "TEST.CLOCK FREEZE");
    assertThat(client.pipeline("TEST.CLOCK SET " + (past + 61_000), "DBSIZE", "EXISTS new"))
        .containsExactly(":" + (past + 61_000), ":2", ":0");
    assertThat(send(client, "Q.INFO jobs")).contains("ready :1");
    assertThat(send(client, "INFO server")).contains("test_clock:frozen");
  }

  @ParameterizedTest
  @CsvSource({"'', other", "KEEP, other", "RESET, nil", "CLOSE, closed"})
  void aResetUndoesATestAndSparesItsOwnConnection(String option, String name) {
    TestClient admin = server.client();
    TestClient other = server.client();
    send(other, "CLIENT SETNAME other");
    admin.pipeline(
        "CLIENT SETNAME admin",
        "SET k v",
        "CONFIG SET maxmemory-policy allkeys-lru",
        "TEST.CLOCK ADVANCE 1860000",
        "CLIENT PAUSE 60000 ALL",
        "TEST.FAULT ADD * ERROR ERR",
        "TEST.CLOCK FREEZE");

    assertThat(
            admin.pipeline(
                ("TEST.RESET " + option).strip(), "TEST.JOURNAL LIST", "DBSIZE", "CLIENT GETNAME"))
        .containsExactly("+OK", "[]", ":0", "admin");
    assertThat(send(admin, "INFO")).contains("noeviction").doesNotContain("test_clock");
    assertThat(send(other, "CLIENT GETNAME")).isEqualTo(name);
  }

  @Test
  void aResetEndsAnEndlessScript() {
    TestClient admin = server.client();
    send(admin, "CONFIG SET busy-reply-threshold 1");
    server.client().write("EVAL", "while true do end", "0");
    Await.until("the script is busy", this::isBusyAfterAMoment);

    assertThat(admin.pipeline("TEST.RESET", "PING")).containsExactly("+OK", "+PONG");
  }

  private boolean isBusyAfterAMoment() {
    server.advance(Duration.ofMillis(10));
    return server.engine().busy().isOn();
  }

  @Test
  void aSnapshotCanBeRestoredOrBecomeTheBaseline() {
    TestClient client = server.client();
    client.pipeline("SET k 1", "TEST.SNAPSHOT SAVE one", "SET k 2");

    assertThat(client.pipeline("TEST.SNAPSHOT RESTORE one", "GET k", "TEST.RESET", "GET k"))
        .containsExactly("+OK", "1", "+OK", "nil");
    assertThat(
            client.pipeline(
                "TEST.SNAPSHOT BASELINE one",
                "TEST.SNAPSHOT DEL one",
                "TEST.SNAPSHOT DEL one",
                "TEST.RESET",
                "GET k"))
        .containsExactly("+OK", ":1", ":0", "+OK", "1");
  }

  @Test
  void theJournalHasTheCommandsOfClientsButNotThese() {
    TestClient admin = server.client();
    server.client().pipeline("CLIENT SETNAME shop", "SET k v", "GET k");

    assertThat(send(admin, "TEST.JOURNAL LIST MATCH GET CLIENT sh*"))
        .startsWith("[[command GET arguments [k] reply \"v\" client-id :")
        .endsWith("client-name shop db :0 origin client]]");
    assertThat(
            admin.pipeline(
                "TEST.JOURNAL ASSERTCOUNT 2 *",
                "TEST.JOURNAL ASSERTORDER 2 SET GET CLIENT shop",
                "TEST.JOURNAL DROPPED"))
        .containsExactly("+OK", "+OK", ":0");
    assertThat(send(admin, "TEST.JOURNAL ASSERTCOUNT 0 SET"))
        .isEqualTo("-ASSERTION Expected 'SET' never, but found it once:\t  [shop] SET k v -> OK");
    assertThat(send(admin, "TEST.JOURNAL ASSERTORDER 2 GET SET")).startsWith("-ASSERTION");
    assertThat(send(admin, "TEST.REPORT")).contains("k (string", "[shop] GET k");
    assertThat(admin.pipeline("TEST.JOURNAL CLEAR", "TEST.JOURNAL LIST"))
        .containsExactly("+OK", "[]");
  }

  @ParameterizedTest
  @CsvSource({"'', v", "DISCARD, nil"})
  void anOutageRefusesConnectionsForARealTime(String option, String value) {
    TestClient admin = server.client();
    TestClient other = server.client();
    send(other, "SET k v");

    assertThat(send(admin, ("TEST.OUTAGE START 3600000 " + option).strip())).isEqualTo("+OK");
    assertThatThrownBy(() -> new Socket("127.0.0.1", server.port()).close())
        .isInstanceOf(ConnectException.class);
    assertThat(List.of(admin.read(), other.read())).containsOnly("closed");
    server.skip(Duration.ofHours(1));
    Await.until("the outage is over", () -> !server.network().isSuspended());
    assertThat(send(server.client(), "GET k")).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({"TEST.OUTAGE STOP, :1", "TEST.RESET, +OK"})
  void theConnectionThatAnOutageSkipsCanEndIt(String end, String reply) {
    TestClient admin = server.client();
    send(admin, "TEST.OUTAGE START 3600000 SKIPME");
    assertThat(admin.pipeline("TEST.OUTAGE START 1", "TEST.SNAPSHOT SAVE a"))
        .allMatch(refusal -> refusal.contains("send TEST.OUTAGE STOP"));

    assertThat(admin.pipeline(end, "TEST.OUTAGE STOP")).containsExactly(reply, ":0");
    assertThat(send(server.client(), "PING")).isEqualTo("+PONG");
  }

  @Test
  void cutsTheOtherConnections() {
    TestClient admin = server.client();
    TestClient other = server.client();
    send(other, "PING");

    assertThat(admin.pipeline("TEST.FAULT CUT", "PING")).containsExactly(":1", "+PONG");
    assertThat(other.read()).isEqualTo("closed");
  }

  @Test
  void whatANodeCannotDoIsRefused() {
    try (var group = MiniRedis.replicationGroup(1).config("enable-test-commands yes").start();
        TestClient client = new TestClient(group.nodes().get(0).port())) {
      assertThat(client.pipeline("TEST.RESET", "TEST.SNAPSHOT SAVE a", "TEST.OUTAGE START 1"))
          .allMatch(reply -> reply.endsWith("use a single server"));
      assertThat(send(client, "TEST.JOURNAL LIST")).contains("--journal-max-len");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CLOCK ADVANCE -1",
        "CLOCK ADVANCE soon",
        "CLOCK ADVANCE 9223372036854775807",
        "FAULT ADD NOSUCH LOADING",
        "FAULT ADD GET TIMES 1",
        "FAULT ADD GET DELAY",
        "FAULT ADD GET DELAY 9223372036854775807",
        "FAULT ADD GET LOADING READONLY",
        "FAULT ADD GET TIMES 0 LOADING",
        "FAULT ADD GET PROBABILITY 2 LOADING",
        "FAULT ADD GET SLOWREPLY 0 1",
        "FAULT REFUSE 0",
        "FAULT REFUSE 1 PROBABILITY 2",
        "FAULT REFUSE 1 TIMES 2",
        "FAULT CUT",
        "FAULT CUT CLIENT",
        "CLOCK SET -1",
        "CLOCK SET 9223372036854775807",
        "RESET ALL",
        "SNAPSHOT RESTORE unknown",
        "SNAPSHOT BASELINE unknown",
        "OUTAGE START 0",
        "OUTAGE START 1 KEEP",
        "JOURNAL LIST MATCH",
        "JOURNAL ASSERTCOUNT 0 session:*",
        "JOURNAL ASSERTORDER 2 GET"
      })
  void badInputChangesNothing(String line) {
    TestClient client = server.client();

    assertThat(send(client, "TEST." + line)).startsWith("-ERR").doesNotContain("internal");
    assertThat(server.faults().active()).isEmpty();
    assertThat(server.engine().clock().millis()).isEqualTo(TestServer.START);
  }

  @Test
  void theJournalFindsKeysThatAreNotText() {
    try (MiniRedis own =
            MiniRedis.builder().config("enable-test-commands", "yes").journal().start();
        TestClient application = new TestClient(own.port());
        TestClient test = new TestClient(own.port())) {
      application.send("SET", "\377\0", "1");

      assertThat(test.send("TEST.JOURNAL", "ASSERTCOUNT", "1", "*", "KEY", "\377\0"))
          .isEqualTo("+OK");
      assertThat(test.send("TEST.JOURNAL", "ASSERTCOUNT", "1", "SET \377*")).isEqualTo("+OK");
    }
  }
}
