package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.ErrorReply;
import io.miniredis.testkit.TcpProxy;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A server that persists every acknowledged write, behind a {@link TcpProxy}. It can be killed at
 * any moment, and its wall clock jumps.
 */
final class ChaosServer implements AutoCloseable {
  final TcpProxy network;
  private final Path folder;
  private long wallMillis = 1_700_000_000_000L;
  private ServerProcess process;
  private TestClient client;

  ChaosServer(Path folder) {
    this.folder = folder;
    process = new ServerProcess(folder, wallMillis);
    client = new TestClient(process.port()).timeout(Duration.ZERO);
    network = new TcpProxy(process.port());
  }

  Object call(Object... words) {
    return client.call(words);
  }

  /** Lets time pass. */
  void advance(Duration time) {
    wallMillis += time.toMillis();
    process.advance(time);
  }

  /** Sets the wall clock forward, or back if {@code time} is negative. */
  void jump(Duration time) {
    wallMillis += time.toMillis();
    process.setWallClock(wallMillis);
  }

  /** Rewrites the append-only file in the background, unless that is going on already. */
  void rewrite() {
    try {
      call("BGREWRITEAOF");
    } catch (ErrorReply running) {
      assertThat(running).hasMessageContaining("in progress");
    }
  }

  /** Kills the server and starts it again with its persisted data. */
  void kill() {
    network.target(1);
    process.kill();
    client.close();
    process = new ServerProcess(folder, wallMillis);
    client = new TestClient(process.port()).timeout(Duration.ZERO);
    network.target(process.port());
  }

  @Override
  public void close() {
    network.close();
    client.close();
    process.kill();
  }
}
