package io.miniredis.it.docs;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Clients that write to a replication group or a cluster, and remember what was acknowledged. */
final class CountedWrites implements AutoCloseable {
  /** One in each half of the slots. */
  private static final List<String> KEYS = List.of("{a}", "{b}");

  private static final Duration PAUSE = Duration.ofMillis(20);

  private final List<Integer> ports;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final List<CompletableFuture<Void>> writers;
  private volatile boolean stopped;

  CountedWrites(List<Integer> ports) {
    this.ports = ports;
    writers =
        KEYS.stream()
            .map(key ->
                CompletableFuture.runAsync(() -> write(key), Thread.ofPlatform().daemon()::start))
            .toList();
  }

  private void write(String key) {
    int token = 0;
    for (int attempt = 0; !stopped; attempt++) {
      try (TestClient client = new TestClient(ports.get(attempt % ports.size()))) {
        while (!stopped && client.send("APPEND", key, key + ++token + ",").startsWith(":")) {
          acknowledged.add(key + token);
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      } catch (UncheckedIOException e) {
        // the node restarts, so the next one is asked
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Runs a step, and checks that writes go on after it. */
  void during(Runnable step) {
    step.run();
    int goal = acknowledged.size() + 10;
    Await.patiently("writes go on", () -> acknowledged.size() >= goal);
  }

  /** The reply of the leader that serves a command. */
  String send(String... words) {
    AtomicReference<String> reply = new AtomicReference<>("");
    Await.patiently(
        "a node serves " + words[0],
        () ->
            ports.stream()
                .anyMatch(port -> {
                  try (TestClient client = new TestClient(port)) {
                    reply.set(client.send(words));
                  } catch (UncheckedIOException down) {
                    return false;
                  }
                  return !reply
                      .get()
                      .matches(
                          "-(MOVED|READONLY|\\w+DOWN|LOADING|.*Script attempted|.*READONLY).*");
                }));
    return reply.get();
  }

  /** The acknowledged writes that the data lacks. */
  Set<String> stopAndFindLost() {
    close();
    Set<String> lost = new HashSet<>(acknowledged);
    KEYS.forEach(key -> List.of(send("GET", key).split("[,']")).forEach(lost::remove));
    System.out.println(acknowledged.size() + " writes acknowledged, " + lost.size() + " lost");
    return lost;
  }

  @Override
  public void close() {
    stopped = true;
    writers.forEach(CompletableFuture::join);
  }
}
