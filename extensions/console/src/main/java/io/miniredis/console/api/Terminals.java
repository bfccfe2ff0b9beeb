package io.miniredis.console.api;

import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.Parameters;
import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The open command lines. Each has a connection of its own, whose replies go unfiltered to one
 * stream. So transactions, blocking commands and subscriptions work as in redis-cli.
 */
final class Terminals {
  private static final long POLL_MILLIS = 1100;

  /** The token is part of the address, so only its owner can type into a terminal. */
  private record Address(String token, long id) {}

  private final SignInThrottle throttle;
  private final Map<Address, UserClient> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  Terminals(SignInThrottle throttle) {
    this.throttle = throttle;
  }

  /**
   * Streams the terminal's {@code id} and {@code node}, and then each {@code reply}, until either
   * side closes.
   */
  void serve(Exchange exchange, String token, UserClient client) throws IOException {
    Address address = new Address(token, lastId.incrementAndGet());
    open.put(address, client);
    try {
      exchange.emit(Map.of("id", address.id, "node", client.node()));
      while (true) {
        RespValue reply = client.poll(POLL_MILLIS);
        if (reply == null) {
          exchange.keepAlive();
        } else {
          exchange.emit(Map.of("reply", reply.typed()));
        }
      }
    } finally {
      open.remove(address);
    }
  }

  /** Sends {@code command} on the connection of the terminal {@code id}. */
  void type(Exchange exchange, String token, Parameters parameters) throws IOException {
    UserClient client = open.get(new Address(token, parameters.number("id")));
    if (client == null) {
      throw new Refusal(410, "The connection of this command line was closed.");
    }
    List<String> command = parameters.command("command");
    String user = SignInThrottle.userTriedBy(command);
    if (user != null) {
      throttle.attempt(exchange.peer().getAddress(), user, "");
    }
    client.send(List.of(command));
    exchange.reply(Map.of());
  }

  /** Closes the terminals of a token. */
  void close(String token) {
    open.entrySet().stream()
        .filter(terminal -> terminal.getKey().token.equals(token))
        .forEach(terminal -> terminal.getValue().close());
  }
}
