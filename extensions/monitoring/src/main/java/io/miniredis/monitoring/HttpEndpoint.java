package io.miniredis.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.http.HttpExchange;
import io.miniredis.server.http.HttpListener;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pages of {@code metrics-port}: one GET per connection. Probes are answered on the port's
 * thread. A scrape takes milliseconds, so it runs on another thread, once for all requests that
 * wait for it: no number of them delays a probe, or another scrape by more than one.
 */
final class HttpEndpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
  private static final String METRICS = "/metrics";

  /** A page's content, with its status code and its type. */
  record Reply(int status, String type, String body) {
    static Reply line(int status, String line) {
      return new Reply(status, "text/plain; charset=utf-8", line + '\n');
    }
  }

  private final Map<String, Supplier<Reply>> probes;
  private final Supplier<Reply> metrics;
  private final Set<HttpExchange> scrapers = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean scrapeDue = new AtomicBoolean();
  private final ExecutorService scrapeThread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("mini-redis-metrics").factory());
  private final HttpListener listener;

  /**
   * Listens, and replies from now on.
   *
   * @param bind an address or {@code *}
   * @param port 0 for a free one
   * @param probes by their paths; they must not block
   * @throws IOException if the address is not available; its message names the address
   */
  HttpEndpoint(
      HttpListener.Factory ports,
      String bind,
      int port,
      Map<String, Supplier<Reply>> probes,
      Supplier<Reply> metrics)
      throws IOException {
    this.probes = probes;
    this.metrics = metrics;
    try {
      listener = ports.listen(bind, port, this::handle);
    } catch (IOException e) {
      throw new IOException(
          "Could not create the metrics socket " + bind + ":" + port + ": " + e.getMessage(), e);
    }
  }

  /** The port that it listens on. */
  int port() {
    return listener.port();
  }

  private void handle(HttpExchange exchange) {
    Supplier<Reply> probe = probes.get(exchange.path());
    if (probe == null && !exchange.path().equals(METRICS)) {
      send(Reply.line(404, "not found: use /health, /live, /ready or /metrics"), List.of(exchange));
    } else if (!exchange.method().equals("GET")) {
      exchange.setHeader("Allow", "GET");
      send(Reply.line(405, "only GET is allowed"), List.of(exchange));
    } else if (probe != null) {
      send(render(probe), List.of(exchange));
    } else {
      exchange.onDisconnect(() -> scrapers.remove(exchange));
      scrapers.add(exchange);
      if (!scrapeDue.getAndSet(true)) {
        scrapeThread.execute(this::scrape);
      }
    }
  }

  private void scrape() {
    scrapeDue.set(false);
    List<HttpExchange> waiting = List.copyOf(scrapers);
    waiting.forEach(scrapers::remove);
    if (!waiting.isEmpty()) {
      send(render(metrics), waiting);
    }
  }

  private static Reply render(Supplier<Reply> page) {
    try {
      return page.get();
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("the metrics endpoint failed", e);
      return Reply.line(500, "see the server's log");
    }
  }

  private static void send(Reply reply, List<HttpExchange> exchanges) {
    byte[] body = reply.body().getBytes(UTF_8);
    for (HttpExchange exchange : exchanges) {
      try (exchange) {
        exchange.setHeader("Content-Type", reply.type());
        exchange.setHeader("Cache-Control", "no-store");
        exchange.setHeader("X-Content-Type-Options", "nosniff");
        exchange.setHeader("Connection", "close");
        exchange.send(reply.status(), body);
      }
    }
  }

  /** Stops listening and closes every connection. */
  @Override
  public void close() {
    listener.close();
    scrapeThread.shutdownNow();
  }
}
