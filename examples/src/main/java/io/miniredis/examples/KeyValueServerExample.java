package io.miniredis.examples;

import static io.miniredis.async.streams.Streams.startServer;

import io.miniredis.async.Async;
import io.miniredis.async.CancelledError;
import io.miniredis.async.streams.Server;
import io.miniredis.async.streams.StreamReader;
import io.miniredis.async.streams.StreamWriter;
import java.io.IOException;
import java.io.PrintStream;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Part 17: a small key-value server on streams, for use with netcat. Each request is one line:
 * {@code PUT k v} replies {@code OK}, {@code GET k} replies {@code OK v} or {@code NONE}, {@code
 * DEL k} replies {@code OK}, {@code QUIT} closes the connection, anything else is an {@code ERROR}.
 * Commands are case-insensitive, and the value is the rest of the line: it may contain spaces, or
 * be empty.
 *
 * <p>All connections share one map without a lock, because only one coroutine runs at a time.
 */
public final class KeyValueServerExample implements Example {
  /** The default port. */
  private static final int PORT = 1337;

  private final Map<String, String> store = new HashMap<>();

  @Override
  public void run(PrintStream out, Arguments arguments) {
    try {
      Async.run(() -> {
        Server server = listen(arguments.port(PORT));
        out.println("listening on port " + server.port() + "; try: nc 127.0.0.1 " + server.port());
        server.serveForever();
      });
    } catch (CancelledError interrupted) {
      out.println("closed");
    }
  }

  private Server listen(int port) throws IOException {
    try {
      return startServer(this::serve, "127.0.0.1", port);
    } catch (BindException e) {
      throw new IllegalArgumentException(
          "cannot listen on port " + port + " (" + e.getMessage() + "): choose another with --port",
          e);
    }
  }

  /** Serves one connection. */
  public void serve(StreamReader reader, StreamWriter writer) throws IOException {
    try (writer) {
      for (byte[] line : reader) {
        String answer = answer(withoutLineEnd(line));
        if (answer.isEmpty()) {
          return;
        }
        writer.write(answer);
        writer.drain();
      }
    }
  }

  private static String withoutLineEnd(byte[] line) {
    int length = line.length;
    if (length > 0 && line[length - 1] == '\n') {
      length--;
    }
    if (length > 0 && line[length - 1] == '\r') {
      length--;
    }
    return new String(line, 0, length, StandardCharsets.UTF_8);
  }

  /** Returns the reply to a request, with its newline; empty to close the connection. */
  private String answer(String request) {
    String[] words = request.split(" ", 3);
    switch (words[0].toUpperCase(Locale.ROOT)) {
      case "PUT":
        if (words.length == 3) {
          store.put(words[1], words[2]);
          return "OK\n";
        }
        break;
      case "GET":
        if (words.length == 2) {
          String value = store.get(words[1]);
          return value == null ? "NONE\n" : "OK " + value + "\n";
        }
        break;
      case "DEL":
        if (words.length == 2) {
          store.remove(words[1]);
          return "OK\n";
        }
        break;
      case "QUIT":
        if (words.length == 1) {
          return "";
        }
        break;
      default:
        break;
    }
    return "ERROR use PUT key value, GET key, DEL key or QUIT\n";
  }
}
