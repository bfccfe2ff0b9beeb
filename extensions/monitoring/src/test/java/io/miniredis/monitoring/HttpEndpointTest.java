package io.miniredis.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.monitoring.HttpEndpoint.Reply;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies arrive whole, and no client keeps others out for long. */
@Timeout(60)
class HttpEndpointTest {
  private static final String REQUEST = "GET /page HTTP/1.1\r\n\r\n";
  private static final String LARGE = "x".repeat(1 << 20);

  @RegisterExtension final TestServer server = new TestServer();
  private final Map<String, Supplier<Reply>> pages =
      Map.of(
          "/page",
          () -> Reply.line(200, "the page"),
          "/large",
          () -> Reply.line(200, LARGE),
          "/broken",
          () -> {
            throw new IllegalStateException("this one is broken, as the test wants it");
          });

  private final CountDownLatch running = new CountDownLatch(1);

  private final CountDownLatch mayScrape = new CountDownLatch(1);
  private final AtomicInteger scrapes = new AtomicInteger();

  private Reply scrape() {
    scrapes.incrementAndGet();
    running.countDown();
    try {
      mayScrape.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Reply.line(200, "the metrics");
  }

  private HttpEndpoint endpoint(int port) throws IOException {
    return new HttpEndpoint(
        server.network().httpPorts(false), "127.0.0.1", port, pages, this::scrape);
  }

  private static Socket connect(HttpEndpoint endpoint) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** All bytes until the peer closes; those that a reset cuts off are missing. */
  private static String rest(Socket socket) {
    StringBuilder text = new StringBuilder();
    try {
      for (int b = socket.getInputStream().read(); b >= 0; b = socket.getInputStream().read()) {
        text.append((char) b);
      }
    } catch (SocketTimeoutException e) {
      text.append("<open>");
    } catch (IOException e) {
      text.append("<reset>");
    }
    return text.toString();
  }

  private static String ask(HttpEndpoint endpoint, String request) throws IOException {
    try (Socket socket = connect(endpoint)) {
      send(socket, request);
      return rest(socket);
    }
  }

  private String ask(String request) throws IOException {
    try (HttpEndpoint endpoint = endpoint(0)) {
      return ask(endpoint, request);
    }
  }

  @Test
  @Tag("slow")
  void aReplyIsWholeAndEndsTheConnection() throws IOException {
    assertThat(ask(REQUEST))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .containsIgnoringCase("\r\nContent-Length: 9\r\n")
        .contains("\r\nConnection: close\r\n")
        .endsWith("\r\n\r\nthe page\n");
    assertThat(ask("GET /large HTTP/1.1\r\n\r\n")).endsWith(LARGE + "\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /page HTTP/1.0\r\n\r\n",
        "GET /page?a=b HTTP/1.1\r\nHost: x\r\n\r\n",
        "GET /page HTTP/1.1\r\nHost: x\r\nAccept: */*\r\nContent-Length: 10\r\n\r\nand a body"
      })
  void getsThePage(String request) throws IOException {
    assertThat(ask(request)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\nthe page\n");
  }

  @Test
  void bytesMayComeOneByOne() throws IOException {
    try (HttpEndpoint endpoint = endpoint(0);
        Socket socket = connect(endpoint)) {
      socket.setTcpNoDelay(true);
      for (char c : REQUEST.toCharArray()) {
        send(socket, String.valueOf(c));
      }
      assertThat(rest(socket)).endsWith("the page\n");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/", "/other", "/page/", "/pages", "/PAGE", "/page%20", "//page", "/other?/page"})
  void otherPathsAreNotFound(String path) throws IOException {
    assertThat(ask("GET " + path + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404 ");
    assertThat(ask("POST " + path + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 404 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST", "HEAD", "PUT", "DELETE", "OPTIONS", "TRACE", "CONNECT"})
  void getIsTheOnlyMethod(String method) throws IOException {
    assertThat(ask(method + " /page HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 405 ")
        .contains("\r\nAllow: GET\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING\r\n\r\n",
        "*1\r\n$4\r\nPING\r\n\r\n",
        "GET /page\r\n\r\n",
        "GET /pa\u0000ge HTTP/1.1\r\n\r\n",
        "GET /page HTTP/1.1\r\nContent-Length: x\r\n\r\n"
      })
  void otherProtocolsAreBadRequests(String request) throws IOException {
    assertThat(ask(request)).startsWith("HTTP/1.1 400 ");
  }

  @Test
  void aHeadThatIsTooLargeEndsTheConnection() throws IOException {
    String start = "GET /page HTTP/1.1\r\nX: ";
    assertThat(ask(start + "x".repeat(8000) + "\r\n\r\n")).endsWith("the page\n");
    assertThat(ask(start + "x".repeat(10_000) + "\r\n\r\n")).endsWith("too large\n");
    assertThat(ask("G".repeat(10_000))).endsWith("too large\n");
  }

  @Test
  void aBodyIsDroppedAndDoesNotCostTheReply() throws IOException {
    String request = "POST /page HTTP/1.1\r\nContent-Length: 30000\r\n\r\n" + "x".repeat(30_000);
    assertThat(ask(request)).startsWith("HTTP/1.1 405 ");
  }

  @Test
  void aPageThatFailsIsLoggedAndItsReasonStaysInTheLog() throws IOException {
    assertThat(ask("GET /broken HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 500 ")
        .doesNotContain("broken");
    assertThat(TestLogs.takeErrors()).singleElement().asString().contains("this one is broken");
  }

  @Test
  void unfinishedRequestsAndWaitingScrapesKeepNoProbeOut() throws Exception {
    List<Socket> others = new ArrayList<>();
    try (HttpEndpoint endpoint = endpoint(0)) {
      for (int i = 0; i < 100; i++) {
        others.add(connect(endpoint));
        send(others.get(i), i % 2 == 0 ? "GET /metrics HTTP/1.1\r\n\r\n" : "GET /pa");
      }
      running.await();
      assertThat(ask(endpoint, REQUEST)).endsWith("the page\n");
      assertThat(ask(endpoint, REQUEST)).endsWith("the page\n"); // all others are read by now

      mayScrape.countDown();
      for (int i = 0; i < others.size(); i += 2) {
        assertThat(rest(others.get(i))).endsWith("the metrics\n");
      }
      assertThat(scrapes.get()).as("waiting requests share a scrape").isLessThanOrEqualTo(3);
    } finally {
      for (Socket socket : others) {
        socket.close();
      }
    }
  }

  @Test
  void closingEndsConnectionsAndFreesThePort() throws Exception {
    HttpEndpoint endpoint = endpoint(0);
    int port = endpoint.port();
    try (Socket slow = connect(endpoint)) {
      send(slow, "GET /metrics HTTP/1.1\r\n\r\n");
      running.await();
      endpoint.close();
      assertThat(rest(slow)).isIn("", "<reset>");
    }
    try (HttpEndpoint again = endpoint(port)) {
      assertThat(ask(again, REQUEST)).contains("the page");
    }
  }

  @Test
  void itsThreadsDoNotKeepTheJvmAlive() throws IOException {
    try (HttpEndpoint endpoint = endpoint(0)) {
      assertThat(ask(endpoint, REQUEST)).contains("the page");
      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> thread.getName().matches("mini-redis-http.*"))
          .isNotEmpty()
          .allMatch(Thread::isDaemon);
    }
  }

  @Test
  void aTakenPortIsNamed() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      assertThatThrownBy(() -> endpoint(port))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("127.0.0.1:" + port);
    }
  }
}
