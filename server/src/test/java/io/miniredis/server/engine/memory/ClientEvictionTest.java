package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** maxmemory-clients: the clients that are disconnected when all together use too much memory. */
class ClientEvictionTest {
  private static final int MB = 1 << 20;

  @RegisterExtension final TestServer server = new TestServer();

  private TestClient operator() {
    TestClient client = server.client();
    assertThat(client.send("CLIENT", "NO-EVICT", "ON")).isEqualTo("+OK");
    return client;
  }

  /** Returns a client that has sent the given bytes of an incomplete command. */
  private TestClient with(int bytes) {
    long before = server.engine().memory().clients();
    TestClient client = server.client();
    tryToSend(client, "*2\r\n$4\r\nECHO\r\n$" + bytes + "\r\n" + "x".repeat(bytes));
    Await.until(
        "the bytes are there",
        () -> server.engine().memory().clients() >= before + bytes || evicted() > 0);
    return client;
  }

  private static void tryToSend(TestClient client, String bytes) {
    try {
      client.writeRaw(bytes);
    } catch (UncheckedIOException e) {
      assertThat(e).hasMessageMatching(".*(Connection reset|Broken pipe).*"); // evicted
    }
  }

  private long evicted() {
    return server.engine().stats().evictedClients.sum();
  }

  private static long info(TestClient client, String section, String field) {
    return Arrays.stream(client.send("INFO", section).split("\r\n"))
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theLargestGoesFirst() {
    TestClient operator = operator();
    TestClient small = with(2 * MB);
    TestClient large = with(5 * MB);
    assertThat(operator.send("CONFIG", "SET", "maxmemory-clients", "6mb")).isEqualTo("+OK");
    assertThat(large.readToEnd()).isEmpty();
    assertThat(info(operator, "stats", "evicted_clients")).isOne();
    assertThat(operator.send("CONFIG", "RESETSTAT")).isEqualTo("+OK");
    assertThat(info(operator, "stats", "evicted_clients")).isZero();
    small.writeRaw("\r\n");
    assertThat(small.read().length()).isEqualTo(2 * MB);
  }

  @Test
  void itIsLookedAtWheneverAClientTakesMore() {
    TestClient operator = operator();
    operator.send("CONFIG", "SET", "maxmemory-clients", "4mb");
    TestClient first = with(MB);
    TestClient second = with(5 * MB);
    assertThat(second.readToEnd()).isEmpty();
    assertThat(info(operator, "stats", "evicted_clients")).isOne();
    first.writeRaw("\r\n");
    assertThat(first.read().length()).isEqualTo(MB);
  }

  @Test
  void noEvictClientsAreSpared() {
    TestClient operator = operator();
    TestClient spared = server.client();
    spared.send("CLIENT", "NO-EVICT", "ON");
    operator.send("CONFIG", "SET", "maxmemory-clients", "1mb");
    spared.writeRaw("*2\r\n$4\r\nECHO\r\n$" + 2 * MB + "\r\n" + "x".repeat(2 * MB) + "\r\n");
    assertThat(spared.read().length()).isEqualTo(2 * MB);
    assertThat(info(operator, "stats", "evicted_clients")).isZero();
  }

  @Test
  void aQueuedTransactionCounts() {
    TestClient operator = operator();
    operator.send("CONFIG", "SET", "maxmemory-clients", "1mb");
    TestClient queues = server.client();
    queues.send("MULTI");
    String word = "x".repeat(100_000);
    for (int i = 0; i < 20; i++) {
      tryToSend(queues, "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + word + "\r\n");
    }
    assertThat(queues.readToEnd()).startsWith("+QUEUED").doesNotContain("-");
    assertThat(info(operator, "stats", "evicted_clients")).isOne();
    assertThat(operator.send("EXISTS", "k")).isEqualTo(":0");
  }

  @Test
  void aShareIsOneOfMaxmemory() {
    TestClient operator = operator();
    TestClient large = with(3 * MB);
    assertThat(operator.send("CONFIG", "SET", "maxmemory-clients", "5%")).isEqualTo("+OK");
    assertThat(info(operator, "stats", "evicted_clients")).isZero();
    operator.send("CONFIG", "SET", "maxmemory", "40mb");
    assertThat(large.readToEnd()).isEmpty();
    assertThat(info(operator, "stats", "evicted_clients")).isOne();
    assertThat(operator.send("CONFIG", "GET", "maxmemory-clients")).contains("5%");
  }

  /** Event loops change the clients and their memory during the check. */
  @Test
  @Tag("slow")
  void theMemoryOfClientsMayChangeDuringTheCheck() throws InterruptedException {
    LocalEngine local = new LocalEngine("maxmemory-clients 1mb");
    List<LocalEngine.Client> clients = Stream.generate(local::client).limit(1000).toList();
    clients.forEach(client -> client.session.noEvict(true)); // so that all stay
    local.engine.dispatchers().getFirst().state().memory().credit().buffer(2 * MB, 0);
    AtomicBoolean over = new AtomicBoolean();
    Thread loop =
        new Thread(() -> {
          for (int i = 0; !over.get(); i++) {
            clients.get(i % 1000).session.buffers().resize(4096L << (i * 31 % 8), 0);
          }
        });
    loop.start();
    try {
      for (int i = 0; i < 1000; i++) {
        local.engine.clientEviction().enforceLimit();
      }
    } finally {
      over.set(true);
      loop.join();
    }
    assertThat(local.engine.stats().evictedClients.sum()).isZero();
  }

  @Test
  void aCommandBeyondTheLimitDoesNotRun() {
    TestClient operator = operator();
    operator.send("CONFIG", "SET", "maxmemory-clients", "1mb");
    tryToSend(server.client(), TestClient.encode("SET", "k", "x".repeat(MB)));
    Await.until("it is evicted", () -> evicted() == 1);
    assertThat(operator.send("EXISTS", "k")).isEqualTo(":0");
  }

  @Test
  void clientListShowsTheMemoryThatTheLimitCounts() {
    TestClient operator = operator();
    with(MB);
    Await.until("the list has it", () -> listedBytes(operator) > MB);

    operator.send("CONFIG", "SET", "maxmemory-clients", "" + (listedBytes(operator) + MB / 4));

    assertThat(evicted()).isZero();
  }

  private static long listedBytes(TestClient operator) {
    return Pattern.compile("tot-mem=(\\d+)")
        .matcher(operator.send("CLIENT", "LIST"))
        .results()
        .mapToLong(field -> Long.parseLong(field.group(1)))
        .sum();
  }

  @Test
  void trackedPrefixesCount() {
    TestClient client = server.client();
    client.send("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "p".repeat(MB));
    assertThat(client.send("CLIENT", "INFO")).containsPattern(" tot-mem=\\d{7} ");
  }

  @Test
  void fieldsetsCountTowardTheLimit() {
    TestClient operator = operator();
    TestClient importer = server.client();
    for (int i = 0; i < 300; i++) {
      assertThat(importer.send("HIMPORT", "PREPARE", "f" + i, "x".repeat(10_000))).isEqualTo("+OK");
    }
    assertThat(operator.send("CONFIG", "SET", "maxmemory-clients", "2mb")).isEqualTo("+OK");
    assertThat(importer.readToEnd()).isEmpty();
    assertThat(evicted()).isOne();
  }
}
