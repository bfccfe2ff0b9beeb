package io.miniredis.benchmarks;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.streams.Streams.openConnection;
import static io.miniredis.async.streams.Streams.startServer;

import io.miniredis.async.Async;
import io.miniredis.async.AsyncRunnable;
import io.miniredis.async.Coroutine;
import io.miniredis.async.Task;
import io.miniredis.async.streams.Connection;
import io.miniredis.async.streams.Server;
import io.miniredis.async.streams.StreamHandler;
import io.miniredis.async.streams.StreamReader;
import io.miniredis.async.streams.StreamWriter;
import io.miniredis.examples.KeyValueServerExample;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures stream connections, in operations per second. Server and clients are coroutines of one
 * loop.
 */
final class StreamBenchmark {
  private static final String HERE = "127.0.0.1";

  private StreamBenchmark() {}

  /** Returns the echoed lines per second over one connection. */
  static double echo(int lines) {
    return withServer(
        StreamBenchmark::echoLines,
        port -> exchange(port, lines, 1, "hello, world\n", "hello, world\n"),
        1,
        lines);
  }

  private static void echoLines(StreamReader reader, StreamWriter writer) throws IOException {
    try (writer) {
      for (byte[] line : reader) {
        writer.write(line);
        writer.drain();
      }
    }
  }

  /**
   * Returns the median milliseconds of an echo beside a task that computes for {@code work} between
   * yields.
   */
  static double busyEcho(int lines, Duration work) {
    long[] nanos = new long[lines];
    Client client =
        port -> {
          try (Connection connection = openConnection(HERE, port)) {
            Task<?> busy = Async.createTask(() -> computeAndYield(work));
            for (int i = 0; i < lines; i++) {
              long start = System.nanoTime();
              connection.writer().write("hello, world\n");
              connection.reader().readLine();
              nanos[i] = System.nanoTime() - start;
            }
            busy.cancel();
          }
        };
    withServer(StreamBenchmark::echoLines, client, 1, lines);
    Arrays.sort(nanos);
    return nanos[lines / 2] / 1e6;
  }

  private static void computeAndYield(Duration work) {
    while (true) {
      long start = System.nanoTime();
      while (System.nanoTime() - start < work.toNanos()) {
        Thread.onSpinWait();
      }
      Async.sleep(0);
    }
  }

  /**
   * Returns the requests per second to the key-value server of part 17, over {@code connections}
   * connections.
   *
   * @param window number of requests that a client sends before it reads the replies
   */
  static double part17(int connections, int each, int window) {
    String[] dialogue = {
      "PUT key value\n".repeat(window), "OK\n", "GET key\n".repeat(window), "OK value\n"
    };
    return withServer(
        new KeyValueServerExample()::serve,
        port -> exchange(port, each / window, window, dialogue),
        connections,
        connections * each);
  }

  /**
   * Sends the even elements of {@code dialogue}, and expects the element after each as the reply,
   * {@code answers} times.
   */
  private static void exchange(int port, int times, int answers, String... dialogue)
      throws IOException {
    try (Connection connection = openConnection(HERE, port)) {
      for (int i = 0; i < times; i++) {
        int at = i * 2 % dialogue.length;
        connection.writer().write(dialogue[at]);
        connection.writer().drain();
        for (int n = 0; n < answers; n++) {
          byte[] answer = connection.reader().readLine();
          if (answer.length != dialogue[at + 1].length()) {
            throw new AssertionError(new String(answer, StandardCharsets.UTF_8));
          }
        }
      }
    }
  }

  /** A client that connects to a port. */
  private interface Client {
    void run(int port) throws IOException;
  }

  private static double withServer(StreamHandler handler, Client client, int clients, int count) {
    return Async.<Double>run(() -> {
      Server server = startServer(handler, HERE, 0);
      int port = server.port();
      AsyncRunnable one = () -> client.run(port);
      List<Coroutine<?>> all = new ArrayList<>();
      for (int i = 0; i < clients; i++) {
        all.add(Coroutine.of(one));
      }
      long start = System.nanoTime();
      await(gather(all));
      double rate = count * 1e9 / (System.nanoTime() - start);
      server.close();
      server.waitClosed();
      return rate;
    });
  }
}
