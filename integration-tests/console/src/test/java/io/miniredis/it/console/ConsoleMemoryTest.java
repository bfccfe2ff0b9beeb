package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.LiveHeap;
import io.miniredis.testkit.TestClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's requests count in the server's memory account. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set by start
class ConsoleMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int BROWSERS = 6;

  /** JSON escapes these bytes, so that a response is larger than the buffers of its socket. */
  private static final String FIELD = "\1".repeat(400_000);

  private static final String READ = "{'commands':[['HGETALL','hash']]}";

  private final List<TestClient> browsers = new ArrayList<>();
  private MiniRedis server;
  private String token = "";

  @AfterEach
  void close() {
    browsers.forEach(TestClient::close);
    server.close();
  }

  @Test
  void theAccountCoversResponsesThatAreNotRead() {
    start(200 * MIB);
    post("run", READ); // loads the classes
    long heapBefore = LiveHeap.bytes();
    long roomBefore = room();

    for (int i = 0; i < BROWSERS; i++) {
      assertThat(send("run", READ).readRaw(12)).isEqualTo("HTTP/1.1 200");
    }

    long heap = LiveHeap.bytes() - heapBefore;
    assertThat(heap).as("live heap of the requests").isGreaterThan(BROWSERS * 3L * MIB);
    assertThat(roomBefore - room()).as("their account").isBetween(heap * 9 / 10, 2 * heap);
    browsers.forEach(TestClient::close);
    Await.until("the memory is released", () -> room() > roomBefore - MIB / 4);
  }

  @Test
  void aFullServerRefusesALargeRequestAndServesSmallOnes() {
    start(16 * MIB);
    fill();

    assertThat(post("run", READ)).contains("not enough free memory", "raise MiniRedis.Builder");
    // More than the sockets' buffers hold: the refusal arrives while the browser still sends.
    assertThat(post("run", "{'commands':[['DEL','" + "k".repeat(16 * MIB) + "']]}"))
        .contains("not enough free memory");
    assertThat(post("overview", "{}")).startsWith("HTTP/1.1 200");
    assertThat(post("run", "{'commands':[['DEL','hash']]}")).contains("[1]");
  }

  @Test
  void aFullServerRefusesAPageOfABulkActionBeforeItChangesAnything() {
    start(6 * MIB);
    fill();
    int names = 400;
    String response;
    do {
      names += 100;
      response = post("delete-keys", "{'names':[" + "'user:12:3456',".repeat(names) + "'a']}");
    } while (response.contains("\"complete\":true") && names < 10_000);

    assertThat(names).isGreaterThan(500);
    assertThat(response).contains("not enough free memory", "\"mayHaveRun\":false");
  }

  private void fill() {
    try (TestClient client = new TestClient(server.port())) {
      String value = "v".repeat(50_000);
      assertThat(IntStream.range(0, 1000).mapToObj(i -> client.send("SET", "k" + i, value)))
          .anyMatch(reply -> reply.startsWith("-OOM"));
    }
  }

  private void start(long heapLimit) {
    server = MiniRedis.builder().heapLimit(heapLimit).console().start();
    for (int i = 0; i < 12; i++) {
      server.execute("HSET", "hash", "field" + i, FIELD);
    }
    token = post("sign-in", "{}").replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1");
  }

  private long room() {
    try (TestClient client = new TestClient(server.port())) {
      return Long.parseLong(
          client.send("INFO", "memory").replaceAll("(?s).*jvm_heap_room:(-?\\d+).*", "$1"));
    }
  }

  private String post(String name, String json) {
    try (TestClient browser = send(name, json)) {
      return browser.readToEnd();
    }
  }

  private TestClient send(String name, String json) {
    var browser = new TestClient("127.0.0.1", URI.create(server.consoleUri()).getPort(), 4096);
    browsers.add(browser);
    browser.writeRaw(
        String.join(
            "\r\n",
            "POST /api/" + name + " HTTP/1.1",
            "Host: localhost",
            "Connection: close",
            "Content-Type: application/json",
            "X-Console-Token: " + token,
            "Content-Length: " + json.length(),
            "",
            json.replace('\'', '"')));
    return browser;
  }
}
