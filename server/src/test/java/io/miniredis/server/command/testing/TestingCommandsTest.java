package io.miniredis.server.command.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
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
          "TEST.FAULT LIST",
          "TEST.FAULT DEL 1",
          "TEST.FAULT CLEAR");

  @RegisterExtension final TestServer server = new TestServer("enable-test-commands yes");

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
        "FAULT REFUSE 0"
      })
  void badInputChangesNothing(String line) {
    TestClient client = server.client();

    assertThat(send(client, "TEST." + line)).startsWith("-ERR").doesNotContain("internal");
    assertThat(server.faults().active()).isEmpty();
    assertThat(server.engine().clock().millis()).isEqualTo(TestServer.START);
  }
}
