package io.miniredis.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miniredis.backport.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pages on the JDK's HTTP server: one GET a connection. A request has a thread from its first byte
 * to the end of its reply. There are few of these threads, and each request has limited time, so
 * that slow clients harm neither the server nor each other for long.
 */
final class HttpEndpoint implements AutoCloseable {
  static final int MAX_REQUESTS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

  /** A page's content, with its status code and its type. */
  record Reply(int status, String type, String body) {
    static Reply line(int status, String line) {
      return new Reply(status, "text/plain; charset=utf-8", line + '\n');
    }
  }

  private final Map<String, Supplier<Reply>> pages;
  private final ScheduledExecutorService timer;
  private final long limitMillis;
  private final HttpServer server;
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_REQUESTS,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Threads.daemons("mini-redis-http"));

  /**
   * Listens, and replies from now on.
   *
   * @param bind an address or {@code *}
   * @param port 0 for a free one
   * @param timer ends requests that take longer than {@code limitMillis}
   * @param pages by their paths
   * @throws IOException if the address is not available; its message names the address
   */
  HttpEndpoint(
      String bind,
      int port,
      ScheduledExecutorService timer,
      long limitMillis,
      Map<String, Supplier<Reply>> pages)
      throws IOException {
    this.timer = timer;
    this.limitMillis = limitMillis;
    this.pages = pages;
    try {
      InetAddress address = bind.equals("*") ? null : InetAddress.getByName(bind);
      server = HttpServer.create(new InetSocketAddress(address, port), 0);
    } catch (IOException e) {
      throw new IOException(
          "Could not create the metrics socket " + bind + ":" + port + ": " + e.getMessage(), e);
    }
    server.createContext("/", this::handle);
    server.setExecutor(this::execute);
    CompletableFuture.runAsync(server::start, threads).join(); // daemons start daemons
  }

  /** The port that it listens on. */
  int port() {
    return server.getAddress().getPort();
  }

  /** Runs a request. One too many is rejected, and the JDK's server closes its connection. */
  private void execute(Runnable request) {
    Future<?> running = threads.submit(request);
    timer.schedule(() -> running.cancel(true), limitMillis, TimeUnit.MILLISECONDS);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String method = exchange.getRequestMethod();
      Reply reply = reply(exchange.getRequestURI().getRawPath(), method);
      Headers headers = exchange.getResponseHeaders();
      headers.set("Content-Type", reply.type());
      headers.set("Cache-Control", "no-store");
      headers.set("X-Content-Type-Options", "nosniff");
      headers.set("Connection", "close");
      if (reply.status() == 405) {
        headers.set("Allow", "GET");
      }
      byte[] body = reply.body().getBytes(UTF_8);
      if (method.equals("HEAD")) {
        exchange.sendResponseHeaders(reply.status(), -1);
      } else {
        exchange.sendResponseHeaders(reply.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  private Reply reply(String path, String method) {
    Supplier<Reply> page = pages.get(path);
    if (page == null) {
      return Reply.line(404, "not found: use /health, /live, /ready or /metrics");
    }
    if (!method.equals("GET")) {
      return Reply.line(405, "only GET is allowed");
    }
    try {
      return page.get();
    } catch (RuntimeException e) {
      LOG.error("the metrics endpoint failed", e);
      return Reply.line(500, "see the server's log");
    }
  }

  /** Stops listening and closes every connection. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
