package io.miniredis.server.engine.tracking;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientSideCachingTest {
  @RegisterExtension final TestServer server = new TestServer();
  private TestClient reader;
  private TestClient writer;

  @BeforeEach
  void connect() {
    reader = server.client().resp3();
    writer = server.client();
  }

  private void nothingElseIsSaid() {
    assertThat(reader.send("ECHO", "nothing")).isEqualTo("nothing");
  }

  @ParameterizedTest
  @CsvSource({
    "~a:*,                 BCAST",
    "%R~a:* %W~s:*,        BCAST NOLOOP",
    "~a:* (~* +set),       BCAST",
    "~x (%R~a:* +get),     BCAST",
    "~a:*,                 BCAST PREFIX a PREFIX s:"
  })
  void aBroadcastNamesOnlyKeysThatTheUserMayRead(String rules, String options) {
    writer.send(("ACL SETUSER u on nopass +@all " + rules).split(" "));
    reader.send("AUTH", "u", "any");
    assertThat(reader.send(("CLIENT TRACKING ON " + options).split(" "))).isEqualTo("+OK");
    writer.send("SET", "s:1", "v");
    writer.send("MSET", "a:1", "v", "s:2", "v");
    assertThat(reader.read()).contains("invalidate", "a:1").doesNotContain("s:");
    nothingElseIsSaid();
  }

  @Test
  void aBroadcastFollowsChangesOfTheUserAndOfItsRights() {
    writer.send("ACL SETUSER u on nopass +@all ~a:*".split(" "));
    reader.send("CLIENT", "TRACKING", "ON", "BCAST");
    reader.send("AUTH", "u", "any");
    writer.send("MSET", "a:1", "v", "s:1", "v");
    assertThat(reader.read()).contains("a:1").doesNotContain("s:1");
    writer.send("ACL", "SETUSER", "u", "resetkeys", "~s:*");
    writer.send("MSET", "a:1", "v", "s:1", "v");
    assertThat(reader.read()).contains("s:1").doesNotContain("a:1");
  }

  @Test
  void aRedirectedBroadcastNamesOnlyKeysThatBothUsersMayRead() {
    writer.send("ACL SETUSER tracker on nopass +@all ~a:* ~b:*".split(" "));
    writer.send("ACL SETUSER receiver on nopass +@all ~a:* ~s:*".split(" "));
    reader.send("AUTH", "receiver", "any");
    TestClient tracker = server.client();
    tracker.send("AUTH", "tracker", "any");
    String id = reader.call("CLIENT", "ID").toString();
    tracker.send("CLIENT", "TRACKING", "ON", "BCAST", "REDIRECT", id);
    writer.send("MSET", "a:1", "v", "s:1", "v");
    assertThat(reader.read()).contains("a:1").doesNotContain("s:1");
    writer.send("SET", "b:1", "v");
    assertThat(reader.read()).as("all keys").contains("invalidate", "nil").doesNotContain("b:1");
    nothingElseIsSaid();
  }

  @Test
  void activeExpiryInvalidatesKeys() {
    writer.send("SET", "k", "v", "PX", "50");
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("GET", "k");
    server.advance(Duration.ofMillis(60));
    server.engine().serverCron().activeExpiry().expireDue();
    assertThat(reader.read()).contains("invalidate", "k");
    nothingElseIsSaid();
  }

  @Test
  void theTrackingTableCountsAsUsedMemory() {
    int keys = 1000;
    for (int i = 0; i < keys; i++) {
      writer.send("SET", "key:" + i, "v");
    }
    long before = used();
    reader.send("CLIENT", "TRACKING", "ON");
    for (int i = 0; i < keys; i++) {
      reader.send("GET", "key:" + i);
    }
    assertThat(used() - before).isBetween(80L * keys, 120L * keys);
    reader.send("CLIENT", "TRACKING", "OFF");
    for (int i = 0; i < keys; i++) {
      writer.send("SET", "key:" + i, "v");
    }
    assertThat(used() - before).isLessThan(keys);
  }

  private long used() {
    server.engine().memory().recount();
    return server.engine().memory().used();
  }

  @Test
  void lazyExpiryInvalidatesKeysOfBroadcastClients() {
    server.activeExpiry(false);
    writer.send("SET", "k", "v", "PX", "50");
    reader.send("CLIENT", "TRACKING", "ON", "BCAST", "NOLOOP");
    server.advance(Duration.ofMillis(60));
    assertThat(writer.send("GET", "k")).isEqualTo("nil");
    assertThat(reader.read()).contains("invalidate", "k");
    nothingElseIsSaid();
  }

  @Test
  void fieldsThatExpireAreAChangeOfTheirKey() {
    writer.send("HSET", "h", "f", "v", "g", "w");
    writer.send("HPEXPIRE", "h", "50", "FIELDS", "1", "f");
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("HGETALL", "h");
    server.advance(Duration.ofMillis(60));
    server.engine().serverCron().activeExpiry().expireDue();
    assertThat(reader.read()).contains("invalidate", "h");
    nothingElseIsSaid();
  }

  @Test
  void evictionInvalidatesKeys() {
    writer.send("CONFIG", "SET", "maxmemory-policy", "allkeys-random");
    writer.send("SET", "k", "v");
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("GET", "k");
    writer.send("CONFIG", "SET", "maxmemory", "1");
    writer.send("SET", "other", "v");
    assertThat(reader.read()).contains("invalidate", "k");
    writer.send("CONFIG", "SET", "maxmemory", "0");
    nothingElseIsSaid();
  }

  @Test
  void aTableThatIsFullForgetsKeysAndSaysSo() {
    writer.send("CONFIG", "SET", "tracking-table-max-keys", "10");
    reader.send("CLIENT", "TRACKING", "ON");
    for (int i = 0; i < 30; i++) {
      reader.write("GET", "k" + i);
    }
    int invalidated = 0;
    for (int i = 0; i < 30 + 19; i++) {
      invalidated += reader.read().contains("invalidate") ? 1 : 0;
    }
    assertThat(invalidated).isEqualTo(19); // the last key is removed before the next command
    reader.write("PING");
    assertThat(reader.read()).contains("invalidate");
    assertThat(reader.read()).isEqualTo("+PONG");
    assertThat(server.engine().clientSideCaching().keys()).isEqualTo(10);
  }

  @Test
  void disconnectedClientsLeaveTheTable() {
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("MGET", "a", "b");
    TestClient other = server.client();
    other.send("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "x");
    other.send("CLIENT", "KILL", "TYPE", "normal");
    Await.until("no client is tracked", () -> server.engine().clientSideCaching().clients() == 1);
    other.close();
    Await.until("no key is tracked", () -> server.engine().clientSideCaching().keys() == 0);
    assertThat(server.engine().clientSideCaching().clients()).isZero();
    assertThat(server.engine().clientSideCaching().prefixes()).isZero();
  }

  @Test
  void pushesComeAlsoWhereNoRepliesAreWanted() {
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("GET", "k");
    reader.write("CLIENT", "REPLY", "OFF");
    reader.write("SET", "k", "v");
    assertThat(reader.read()).contains("invalidate", "k");
  }

  @Test
  @Tag("slow")
  void everyChangeReachesEveryReaderWithSeveralEventLoops() {
    try (TestServer many = new TestServer("io-threads 4").start()) {
      TestClient one = many.client().resp3();
      TestClient two = many.client().resp3();
      TestClient changes = many.client();
      one.send("CLIENT", "TRACKING", "ON");
      two.send("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "k");
      for (int i = 0; i < 500; i++) {
        one.send("GET", "k" + i);
        changes.send("SET", "k" + i, "v");
        assertThat(one.read()).contains("invalidate", "k" + i);
        assertThat(two.read()).contains("invalidate", "k" + i);
      }
    }
  }

  @Test
  void aLowerLimitShrinksTheTableWithoutAnotherCommand() {
    reader.send("CLIENT", "TRACKING", "ON");
    reader.send("MGET", "a", "b");
    writer.send("CONFIG", "SET", "tracking-table-max-keys", "1");
    Await.until(
        "a key is evicted",
        () -> {
          server.advance(Duration.ofSeconds(1));
          server.tick();
          return server.engine().clientSideCaching().keys() == 1;
        });
    assertThat(reader.read()).contains("invalidate");
  }
}
