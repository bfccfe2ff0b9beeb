package io.miniredis.async.streams;

import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.waitFor;
import static io.miniredis.async.streams.Streams.openConnection;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.async.Async;
import io.miniredis.async.Task;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sockets beside a task that computes. The tests count its turns, and measure no time. */
@Timeout(60)
class BusyTaskTest {
  private interface Body {
    void run(StreamReader reader, Socket peer) throws Exception;
  }

  private static void connected(Body body) {
    Async.run(() -> {
      try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
          Connection connection = openConnection("127.0.0.1", listener.getLocalPort());
          Socket peer = listener.accept()) {
        peer.setTcpNoDelay(true);
        body.run(connection.reader(), peer);
      }
    });
  }

  private static void compute(Duration time) {
    long start = System.nanoTime();
    while (System.nanoTime() - start < time.toNanos()) {
      Thread.onSpinWait();
    }
  }

  @Test
  void aLineIsReadWithinAFewTurnsOfATaskThatComputesAndYields() {
    connected((reader, peer) -> {
      int turns = 0;
      for (int i = 0; i < 10; i++) {
        Task<byte[]> read = createTask(() -> reader.readLine());
        peer.getOutputStream().write("line\n".getBytes(UTF_8));
        for (; !read.done(); turns++) {
          compute(Duration.ofMillis(1));
          sleep(0);
        }
      }
      assertThat(turns).isLessThan(100);
    });
  }

  @Test
  void aTimeoutDoesNotFireForAReplyThatArrivedWhileAnotherTaskComputed() {
    connected((reader, peer) -> {
      Duration limit = Duration.ofMillis(20);
      peer.getOutputStream().write("reply\n".getBytes(UTF_8));
      createTask(() -> {
        compute(limit.multipliedBy(2));
        sleep(0);
      });
      byte[] reply = waitFor(() -> reader.readLine(), limit);
      assertThat(reply).asString(UTF_8).isEqualTo("reply\n");
    });
  }
}
