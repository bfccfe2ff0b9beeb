package io.miniredis.server.testing;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** A transaction whose script holds the locks of all shards until it is closed. */
public final class SlowScript implements AutoCloseable {
  private final CountDownLatch released = new CountDownLatch(1);
  private final Engine engine;

  /**
   * Returns when the script runs. The reply of EXEC is left for the caller to read.
   *
   * @param then the commands that follow the script in its transaction
   */
  public SlowScript(Engine engine, TestClient client, String... then) {
    this(engine, client, List.of(), then);
  }

  /** Also runs commands before the script. */
  public SlowScript(Engine engine, TestClient client, List<String> first, String... then) {
    this.engine = engine;
    CountDownLatch running = new CountDownLatch(1);
    engine
        .busy()
        .abortWhen(() -> {
          running.countDown();
          Await.latch(released);
          return false;
        });
    client.send("MULTI");
    first.forEach(client::pipeline);
    client.send("EVAL", "for i = 1, 300000 do end return 0", "0");
    client.pipeline(then);
    client.write("EXEC");
    Await.latch(running);
  }

  /**
   * Sends a command from each client, and returns when all wait for their locks. A single event
   * loop reads them only after the script.
   */
  public void sendBehind(List<TestClient> clients, String command) {
    clients.forEach(client -> client.write(command.split(" ")));
    if (engine.dispatchers().size() > 1) {
      Await.until(
          "all wait for their locks, or have not waited",
          () ->
              threadsWaitingForShards() + clients.stream().filter(TestClient::hasInput).count()
                  >= clients.size());
    }
  }

  private static long threadsWaitingForShards() {
    return Thread.getAllStackTraces().values().stream()
        .filter(stack -> Arrays.stream(stack).anyMatch(SlowScript::waitsForShard))
        .count();
  }

  private static boolean waitsForShard(StackTraceElement frame) {
    return frame.getClassName().equals(Shard.class.getName())
        && frame.getMethodName().equals("lockUnless");
  }

  @Override
  public void close() {
    released.countDown();
  }
}
