package io.miniredis.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miniredis.console.api.Api;
import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.HostCheck;
import io.miniredis.console.http.Refusal;
import io.miniredis.console.http.RequestMemory;
import io.miniredis.console.http.RequestThreads;
import io.miniredis.console.http.ServerTls;
import io.miniredis.console.http.StaticFiles;
import io.miniredis.server.console.ConsoleMemory;
import io.miniredis.server.console.ConsoleProvider;
import io.miniredis.server.console.ConsoleServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console on the JDK's HTTP server. A path is recognized by its end, so a proxy may keep or
 * strip a prefix.
 */
final class ConsoleEndpoint implements ConsoleProvider.Running {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleEndpoint.class);
  private static final Pattern API = Pattern.compile(".*/api/([a-z-]+)");

  private final StaticFiles files = new StaticFiles();
  private final RequestThreads threads;
  private final HostCheck hosts;
  private final ConsoleServer server;
  private final Api api;
  private final ConsoleMemory account;
  private final HttpServer http;

  ConsoleEndpoint(ConsoleServer server, String bind, int port) throws IOException {
    hosts = new HostCheck(server.allowedHosts());
    this.server = server;
    api = new Api(server);
    account = server.openMemory();
    try {
      var address =
          new InetSocketAddress(bind.equals("*") ? null : InetAddress.getByName(bind), port);
      http =
          server.acceptTls() == null
              ? HttpServer.create(address, 0)
              : ServerTls.listen(address, server::acceptTls);
    } catch (IOException e) {
      throw new IOException(
          "Could not create the console's socket " + bind + ":" + port + ": " + e.getMessage(), e);
    }
    threads = new RequestThreads(System::nanoTime);
    http.createContext("/", this::handle);
    http.setExecutor(threads);
    CompletableFuture.runAsync(http::start, threads).join(); // daemons start daemons
  }

  private void handle(HttpExchange raw) throws IOException {
    try (raw;
        RequestMemory memory = new RequestMemory(account)) {
      InetSocketAddress browser =
          server.browserAddress(
              raw.getRemoteAddress(),
              raw.getRequestHeaders().getOrDefault("X-Forwarded-For", List.of()));
      Exchange exchange =
          new Exchange(raw, browser, threads, memory, files.contentSecurityPolicy());
      try {
        route(exchange);
      } catch (Refusal refusal) {
        exchange.refuse(refusal);
      } catch (RuntimeException e) {
        LOG.error("A console request failed", e);
        exchange.refuse(new Refusal(500, "The request failed. See the server log for the cause."));
      }
    }
  }

  private void route(Exchange exchange) throws IOException {
    hosts.check(exchange.header("Host"), exchange.header("Origin"));
    Matcher call = API.matcher(exchange.path());
    if (call.matches()) {
      exchange.requireMethod("POST");
      api.handle(call.group(1), exchange);
    } else {
      exchange.requireMethod("GET");
      files.serve(exchange);
    }
  }

  @Override
  public int port() {
    return http.getAddress().getPort();
  }

  @Override
  public void close() {
    threads.close(); // first, since a TLS connection cannot close during a blocked write
    http.stop(0);
  }
}
