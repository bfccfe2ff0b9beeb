package io.miniredis.console;

import io.miniredis.console.api.Api;
import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.HostCheck;
import io.miniredis.console.http.Refusal;
import io.miniredis.console.http.RequestMemory;
import io.miniredis.console.http.RequestThreads;
import io.miniredis.console.http.StaticFiles;
import io.miniredis.server.console.ConsoleMemory;
import io.miniredis.server.console.ConsoleProvider;
import io.miniredis.server.console.ConsoleServer;
import io.miniredis.server.http.HttpExchange;
import io.miniredis.server.http.HttpListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP endpoint. A path is recognized by its end, so a proxy may keep or strip a
 * prefix.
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
  private final HttpListener http;

  ConsoleEndpoint(ConsoleServer server, String bind, int port) throws IOException {
    hosts = new HostCheck(server.allowedHosts());
    this.server = server;
    api = new Api(server);
    account = server.openMemory();
    threads = new RequestThreads(server.ticker()::nanos, this::handle);
    try {
      http = server.httpPorts().listen(bind, port, threads::execute);
    } catch (IOException e) {
      threads.close();
      throw new IOException(
          "Could not create the console's socket " + bind + ":" + port + ": " + e.getMessage(), e);
    }
  }

  private void handle(HttpExchange raw) {
    try (raw;
        RequestMemory memory = new RequestMemory(account, server.ticker())) {
      InetSocketAddress browser = server.browserAddress(raw.peer(), raw.headers("X-Forwarded-For"));
      Exchange exchange =
          new Exchange(
              raw, browser, threads, memory, server.ticker(), files.contentSecurityPolicy());
      try {
        route(exchange);
      } catch (Refusal refusal) {
        exchange.refuse(refusal);
      } catch (RuntimeException e) {
        LOG.error("A console request failed", e);
        exchange.refuse(
            new Refusal(500, "The request failed. See the server log for the cause.")
                .withUnknownOutcome());
      }
    } catch (IOException e) {
      LOG.debug("A console request ended early", e);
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
    return http.port();
  }

  @Override
  public void close() {
    http.close();
    threads.close();
  }
}
