package io.miniredis.client;

import static org.assertj.core.api.Assertions.fail;

import io.miniredis.server.Journal;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.Faults;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ManualTime;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server in this JVM, whose clock advances only on request, and a client for it. */
public final class TestServer implements AutoCloseable {
  private static final Pattern BLOCKED = Pattern.compile("blocked_clients:(\\d+)");

  public final ManualTime clock;
  private final MiniRedis server;
  private final TestClient raw;

  /** Creates a server without persistence. */
  public TestServer() {
    this(new ManualTime(1_700_000_000_000L), MiniRedis.builder().config("save", ""));
  }

  /**
   * Creates a server that persists every acknowledged write in a folder, and loads existing data.
   */
  public TestServer(ManualTime clock, Path folder) {
    this(
        clock,
        MiniRedis.builder()
            .config("dir", folder.toString())
            .config("save", "")
            .config("appendonly", "yes")
            .config("appendfsync", "always"));
  }

  /** Creates a server that records its commands. */
  static TestServer withJournal() {
    return new TestServer(new ManualTime(1_700_000_000_000L), MiniRedis.builder().journal());
  }

  private TestServer(ManualTime clock, MiniRedis.Builder builder) {
    this.clock = clock;
    server = builder.port(0).clock(clock).start();
    raw = new TestClient(server.port()).timeout(Duration.ZERO);
  }

  public int port() {
    return server.port();
  }

  public String uri() {
    return server.uri();
  }

  public MiniRedisQueues connect() {
    return MiniRedisQueues.connect(uri());
  }

  /** Sends a command on a connection of its own. */
  public Object call(Object... words) {
    synchronized (raw) {
      return raw.call(words);
    }
  }

  /** Waits until {@code clients} clients are blocked at the server. */
  public void awaitWaiting(int clients) {
    Await.until("clients that wait to be " + clients, () -> waiting() == clients);
  }

  long waiting() {
    Matcher matcher = BLOCKED.matcher((String) call("INFO", "clients"));
    return matcher.find() ? Long.parseLong(matcher.group(1)) : fail("INFO without blocked_clients");
  }

  public Faults faults() {
    return server.faults();
  }

  Journal journal() {
    return server.journal();
  }

  public void empty() {
    call("FLUSHALL");
  }

  @Override
  public void close() {
    raw.close();
    server.close();
  }
}
