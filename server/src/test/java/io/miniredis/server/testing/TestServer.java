package io.miniredis.server.testing;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.EngineInvariants;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.clock.SkippingScheduler;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A server on a free port, with one event loop. Its clock advances and its cron ticks only on
 * demand.
 *
 * <p>As an extension in a field, it starts before each test and ends after it:
 *
 * <pre>{@code
 * @RegisterExtension final TestServer server = new TestServer("maxclients 3", "timeout 10");
 * @Test
 * void storesValues() {
 * TestClient client = server.client();
 * assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
 * }
 * }</pre>
 *
 * <p>It can also be used in a try statement, after {@link #start}. At its end it closes all
 * clients, and asserts that no shard is locked and that the counts of memory and expiries are
 * correct.
 */
public final class TestServer implements BeforeEachCallback, AfterEachCallback, AutoCloseable {
  /** The initial time, in milliseconds since the epoch. */
  public static final long START = 1_700_000_000_000L;

  private final List<String> settings;
  private final List<TestClient> clients = new ArrayList<>();
  private ManualClock clock = new ManualClock(START);
  private SkippingScheduler scheduler = new SkippingScheduler(false);
  private long heapLimit; // 0 for the default
  private MiniRedis server;

  /**
   * Configures a server without starting it.
   *
   * @param settings lines as in redis.conf: {@code "databases 4"}; they follow {@code io-threads
   *     1}; {@code "tls-port free"} selects a free port
   */
  @SuppressWarnings("NullAway.Init") // set by start
  public TestServer(String... settings) {
    this.settings = List.of(settings);
  }

  /**
   * Sets the server's {@link MiniRedis.Builder#heapLimit}, before it starts. Its cron then ticks in
   * real time, since a full heap needs its accounting and eviction.
   */
  public TestServer heapLimit(long bytes) {
    heapLimit = bytes;
    scheduler = new SkippingScheduler(true);
    return this;
  }

  public TestServer start() {
    clock = new ManualClock(START);
    MiniRedis.Builder builder = MiniRedis.builder().port(0).clock(clock).config("io-threads", "1");
    EngineAccess.scheduler(builder, scheduler);
    for (String line : settings) {
      String[] words = line.split(" ");
      if (line.equals("tls-port free")) {
        builder.tlsPort(0);
        continue;
      }
      builder.config(words[0], List.of(words).subList(1, words.length).toArray(String[]::new));
    }
    server = (heapLimit == 0 ? builder : builder.heapLimit(heapLimit)).start();
    return this;
  }

  /** Connects a client, which is closed with the server. */
  public TestClient client() {
    TestClient client = new TestClient(server.port());
    clients.add(client);
    return client;
  }

  /** Connects a client with TLS, which is closed with the server. */
  public TestClient client(SSLContext tls) {
    try {
      Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", server.tlsPort());
      TestClient client = new TestClient(socket);
      clients.add(client);
      return client;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String uri() {
    return server.uri();
  }

  /** The TLS port, if {@code tls-port free} is set. */
  public int tlsPort() {
    return server.tlsPort();
  }

  /** Connects a client with a small receive buffer, which is closed with the server. */
  public TestClient clientWithSmallBuffer() {
    TestClient client = new TestClient("127.0.0.1", server.port(), 4096);
    clients.add(client);
    return client;
  }

  public int port() {
    return server.port();
  }

  public Faults faults() {
    return server.faults();
  }

  public Engine engine() {
    return EngineAccess.of(server);
  }

  public NetworkServer network() {
    return EngineAccess.network(server);
  }

  public ServerParts parts() {
    return EngineAccess.parts(server);
  }

  public ManualClock clock() {
    return clock;
  }

  /** Advances the data's clock only. Expired keys exist until they are accessed, or a tick. */
  public void advance(Duration time) {
    clock.advance(time);
  }

  /**
   * Advances the ticker of timeouts and retries, but not the data's clock. Returns when the event
   * loop has run the timers that are due then, and one tick of all periodic work.
   */
  public void skip(Duration time) {
    scheduler.skip(time);
    network().eventLoops().getFirst().execute(network().cron()::tick);
    network().awaitQuiescence();
  }

  /** Turns active expiry on or off. Without it, expired keys exist until they are accessed. */
  public void activeExpiry(boolean on) {
    engine().serverCron().activeExpiry().enable(on);
  }

  /** Runs the server's periodic work: removes expired keys, ends pauses. */
  public void tick() {
    engine().serverCron().tick();
  }

  @Override
  public void close() {
    clients.forEach(TestClient::close);
    clients.clear();
    Engine engine = engine();
    server.close();
    EngineInvariants.check(engine);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    start();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close();
  }
}
