package io.miniredis.it.memory;

import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Many connections that send something and do not read. The server may close them. */
final class Crowd implements AutoCloseable {
  private static final int RECEIVE_BUFFER = 4096;
  private static final int TRICKLE_BYTES = 20_000;

  private final List<TestClient> members = new ArrayList<>();

  Crowd(int port, int size) {
    for (int i = 0; i < size; i++) {
      members.add(new TestClient("127.0.0.1", port, RECEIVE_BUFFER).timeout(Duration.ofMillis(20)));
    }
  }

  /** Sends bytes on each connection. They must fit the buffers of its sockets. */
  Crowd send(String bytes) {
    members.forEach(member -> unlessClosed(() -> member.writeRaw(bytes)));
    return this;
  }

  /** Stays for up to three seconds, while single members read a little. */
  void linger(Random random) {
    for (int steps = random.nextInt(30); steps >= 0; steps--) {
      TestClient member = members.get(random.nextInt(members.size()));
      unlessClosed(() -> member.readRaw(TRICKLE_BYTES));
      pause(80);
    }
  }

  static void pause(long millis) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static void unlessClosed(Runnable action) {
    try {
      action.run();
    } catch (UncheckedIOException e) {
      // the server has evicted it, or has nothing for it
    }
  }

  @Override
  public void close() {
    members.forEach(TestClient::close);
  }
}
