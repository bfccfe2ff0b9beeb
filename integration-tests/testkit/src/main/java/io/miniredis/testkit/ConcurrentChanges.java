package io.miniredis.testkit;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Changes one user many times, from many clients on different nodes at once. */
public final class ConcurrentChanges {
  /** The number of changes: a thousand, or a {@link Sample} of them. */
  public static final int COUNT = Sample.count(1000);

  private static final int CLIENTS = 50;

  private ConcurrentChanges() {}

  /**
   * Gives the user {@code app} the key patterns {@code ~k0}, {@code ~k1} and so on; returns the
   * replies.
   */
  public static List<String> send(List<Integer> ports) {
    List<TestClient> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(
                i -> new TestClient(ports.get(i % ports.size())).timeout(Duration.ofMinutes(2)))
            .toList();
    try {
      for (int i = 0; i < COUNT; i++) {
        clients.get(i % CLIENTS).write("ACL", "SETUSER", "app", "~k" + i);
      }
      return IntStream.range(0, COUNT).mapToObj(i -> clients.get(i % CLIENTS).read()).toList();
    } finally {
      clients.forEach(TestClient::close);
    }
  }
}
