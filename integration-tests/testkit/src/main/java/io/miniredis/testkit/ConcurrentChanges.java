package io.miniredis.testkit;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Changes one user a thousand times, from many clients on different nodes at once. */
public final class ConcurrentChanges {
  private static final int CLIENTS = 50;
  private static final int CHANGES_PER_CLIENT = 20;

  private ConcurrentChanges() {}

  /**
   * Gives the user {@code app} the key patterns {@code ~k0} to {@code ~k999}; returns the replies.
   */
  public static List<String> send(List<Integer> ports) {
    List<TestClient> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(
                i -> new TestClient(ports.get(i % ports.size())).timeout(Duration.ofMinutes(2)))
            .toList();
    try {
      int changes = CLIENTS * CHANGES_PER_CLIENT;
      for (int i = 0; i < changes; i++) {
        clients.get(i % CLIENTS).write("ACL", "SETUSER", "app", "~k" + i);
      }
      return IntStream.range(0, changes).mapToObj(i -> clients.get(i % CLIENTS).read()).toList();
    } finally {
      clients.forEach(TestClient::close);
    }
  }
}
