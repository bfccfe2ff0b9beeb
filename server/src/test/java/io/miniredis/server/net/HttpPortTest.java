package io.miniredis.server.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.http.HttpExchange;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init") // set by listen
@Tag("slow")
class HttpPortTest {
  private static final String CHUNKED = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

  @RegisterExtension final TestServer server = new TestServer();
  private final AtomicInteger requests = new AtomicInteger();
  private HttpListener listener;

  @BeforeEach
  void listen() throws IOException {
    listener =
        server
            .network()
            .httpPorts(false)
            .listen("127.0.0.1", 0, exchange -> Thread.ofVirtual().start(() -> echo(exchange)));
  }

  @AfterEach
  void close() {
    listener.close();
  }

  private void echo(HttpExchange exchange) {
    requests.incrementAndGet();
    try (exchange) {
      if (!exchange.path().equals("/anonymous")) {
        exchange.authenticated();
      }
      if (exchange.path().equals("/user")) {
        byte[] body = exchange.body().readAllBytes();
        exchange.stream().write(body);
      } else {
        String body = new String(exchange.body().readAllBytes(), ISO_8859_1);
        exchange.send(200, (exchange.headers("x") + body).getBytes(ISO_8859_1));
      }
    } catch (IOException e) {
      // the test has closed the connection
    }
  }

  private String ask(String bytes) {
    try (TestClient client = new TestClient(listener.port())) {
      client.writeRaw(bytes);
      client.endOutput();
      return client.readToEnd();
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() {
    assertThat(
            ask(
                "POST / HTTP/1.1\r\nX: 1\r\nx:2 \r\nXy: 3\r\nContent-Length: 2\r\n\r\nab"
                    + CHUNKED
                    + "1;x=y\r\nc\r\n2\r\nde\r\n0\r\nTrailer: t\r\n\r\n"
                    + "HEAD / HTTP/1.1\r\nConnection: close\r\n\r\n"
                    + "GET / HTTP/1.1\r\n\r\n"))
        .isEqualTo(
            "HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\n[1, 2]ab"
                + "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n[]cde"
                + "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n");
  }

  @Test
  void onlyTheFirstRequestOfAnUnauthenticatedPipelineIsAnswered() {
    assertThat(ask("GET /anonymous HTTP/1.1\r\n\r\n".repeat(3))).containsOnlyOnce("HTTP/1.1 200");
  }

  @Test
  void aRequestThatFollowsAResponseAtOnceIsNoPipeline() throws Exception {
    BlockingQueue<HttpExchange> exchanges = new LinkedBlockingQueue<>();
    try (HttpListener port =
            server.network().httpPorts(false).listen("127.0.0.1", 0, exchanges::add);
        TestClient client = new TestClient(port.port())) {
      client.writeRaw("GET /first HTTP/1.1\r\n\r\n");
      try (HttpExchange first = exchanges.take()) {
        first.send(200, new byte[0]);
        awaitTurn(port);
        client.writeRaw("GET /second HTTP/1.1\r\n\r\n");
        awaitTurn(port);
      }
      Await.until("the second request is served", () -> !exchanges.isEmpty());
    }
  }

  /** Waits until the port's thread has done its tasks, and read its connections. */
  private static void awaitTurn(HttpListener port) {
    try (TestClient other = new TestClient(port.port())) {
      other.writeRaw("?");
      assertThat(other.readToEnd()).startsWith("HTTP/1.1 400 ");
    }
  }

  @Test
  void aRequestWithoutCarriageReturnsIsRefusedAtOnce() {
    try (TestClient client = new TestClient(listener.port())) {
      client.writeRaw("GET / HTTP/1.0\n\n");
      assertThat(client.readToEnd()).startsWith("HTTP/1.1 400 ").endsWith("CR LF\n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\26\3\1",
        "GET / HTTP/2.0\r\n\r\n",
        "GET /% HTTP/1.1\r\n\r\n",
        "GET / HTTP/1.1\r\nA: b\nContent-Length: 1\r\n\r\nx",
        "GET / HTTP/1.1\r\nHost: a\r\nhost: b\r\n\r\n",
        "GET / HTTP/1.1\r\nA: b\r\n folded\r\n\r\n",
        "GET / HTTP/1.1\r\nContent-Length : 1\r\n\r\nx",
        "GET / HTTP/1.1\r\nContent-Length: +1\r\n\r\nx",
        "GET / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 0\r\n\r\nx",
        "GET / HTTP/1.1\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "GET / HTTP/1.1\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        CHUNKED + "-1\r\n",
        CHUNKED + "1\nx\r\n0\r\n\r\n",
        CHUNKED + "1\r\nxx\r\n0\r\n\r\n",
        CHUNKED + "ffffffffffffffffff\r\n"
      })
  void whatAProxyCouldReadDifferentlyEndsTheConnection(String request) {
    assertThat(ask(request + "GET / HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ")
        .containsOnlyOnce("HTTP/1.1");
    assertThat(requests).hasValue(0);
  }

  @Test
  void anUnfinishedRequestHasNoThreadAndGivesWay() {
    try (TestClient slow = new TestClient(listener.port())) {
      slow.writeRaw("POST / HTTP/1.1\r\nContent-Length: 9\r\n\r\n{");
      Await.until("it counts", () -> server.engine().preAuthBudget().size() == 1);
      server.engine().preAuthBudget().limitConnections(() -> 0);
      assertThat(slow.read()).isEqualTo("closed");
      assertThat(requests).hasValue(0);
    }
  }

  @Test
  void theLimitsEndForAnAuthenticatedRequestAndReturnAfterIt() throws Exception {
    String body = "0123456789".repeat(300_000);
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + listener.port() + "/user"))
            .expectContinue(true)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (int i = 0; i < 2; i++) {
        assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
            .isEqualTo(body);
        Await.until("it counts again", () -> server.engine().preAuthBudget().size() == 1);
      }
    }
    Await.until("it has left", () -> server.engine().preAuthBudget().size() == 0);
  }
}
