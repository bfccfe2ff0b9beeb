package io.miniredis.server.engine;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.engine.client.ClientConnection;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.CrashingDisk;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.wiring.AllCommands;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ReplyText;
import io.miniredis.testkit.TestClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An engine without a network. Clients run their commands on the test's thread, and replies arrive
 * when the test says so: every race can be played in every order.
 */
public final class LocalEngine {
  private static final long SIMULATED_HEAP_BYTES = 64 << 20; // the same in every JVM

  public final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final AtomicInteger failures = new AtomicInteger();
  public final Engine engine;
  private final CommandDispatcher dispatcher;
  private ServerParts parts;
  private final List<Client> clients = new ArrayList<>();

  /**
   * @param settings lines as in redis.conf
   */
  public LocalEngine(String... settings) {
    this(HeapLimits.ofWholeHeap(), settings);
  }

  /** An engine with other limits than those of the JVM's heap. */
  public LocalEngine(HeapLimits limits, String... settings) {
    this(clock -> Environment.system().withClock(clock), limits, settings);
  }

  /** An engine on a simulated host, whose scheduler runs the cron, and replaces {@link #clock}. */
  public LocalEngine(SimulatedScheduler.Host host, String... settings) {
    this(unused -> host.environment(), HeapLimits.ofEmbedded(SIMULATED_HEAP_BYTES), settings);
    CronDriver.start(engine, host.newLoop("mini-redis"), () -> {});
  }

  /** An engine that reads this clock instead of {@link #clock}. */
  public static LocalEngine withClock(Clock other) {
    return new LocalEngine(
        unused -> Environment.system().withClock(other), HeapLimits.ofWholeHeap());
  }

  /** An engine whose timeouts pass only with {@link #advance}. */
  public static LocalEngine withManualTicker(HeapLimits limits, String... settings) {
    return onClock(Scheduler.system()::background, limits, settings);
  }

  /** An engine whose background work is over as soon as it has been started. */
  public static LocalEngine withInstantBackground() {
    return onClock(threadName -> Runnable::run, HeapLimits.ofWholeHeap());
  }

  private static LocalEngine onClock(
      Function<String, Executor> executors, HeapLimits limits, String... settings) {
    return new LocalEngine(
        clock -> Environment.system().withClock(clock).withScheduler(new OnClock(clock, executors)),
        limits,
        settings);
  }

  private record OnClock(Clock clock, Function<String, Executor> executors) implements Scheduler {
    @Override
    public Ticker ticker() {
      return clock::nanos;
    }

    @Override
    public OwnedLoop newLoop(String threadName) {
      return Scheduler.system().newLoop(threadName);
    }

    @Override
    public Executor background(String threadName) {
      return executors.apply(threadName);
    }
  }

  private LocalEngine(
      Function<Clock, Environment> environment, HeapLimits limits, String... settings) {
    engine = new Engine(config(settings), environment.apply(clock), 1, 16, limits, new Around());
    parts = ServerParts.around(engine, diskFor(settings));
    AllCommands.define(parts);
    dispatcher = engine.dispatchers().getFirst();
  }

  /** Without a {@code dir}, files stay in memory: other tests share the working directory. */
  private static Disk diskFor(String... settings) {
    return Arrays.stream(settings).anyMatch(line -> line.startsWith("dir "))
        ? Disk.real()
        : new CrashingDisk();
  }

  private static Config config(String... settings) {
    Config config = new Config();
    config.load(List.of(new ConfigDirective("test", "enable-debug-command", List.of("yes"))));
    for (String line : settings) {
      List<String> words = List.of(line.split(" ", -1));
      config.load(
          List.of(new ConfigDirective("test", words.getFirst(), words.subList(1, words.size()))));
    }
    return config;
  }

  public ServerParts parts() {
    return parts;
  }

  /** Replaces the persistence by one on another disk, before the first command. */
  public Persistence persistenceOn(Disk disk) {
    if (!engine.commands().builtRows().isEmpty()) {
      throw new IllegalStateException("commands have the persistence already");
    }
    parts = ServerParts.around(engine, disk);
    AllCommands.define(parts);
    return parts.persistence();
  }

  /** The number of shutdowns that failures have requested. */
  public int failures() {
    return failures.get();
  }

  public Client client() {
    Client client = new Client();
    clients.add(client);
    return client;
  }

  /** Advances the clock, and runs the due work. */
  public void advance(Duration time) {
    clock.advance(time);
    while (engine.timerQueue().untilNext(clock.nanos()) == 0) {
      engine.timerQueue().runDue(clock.nanos());
    }
  }

  /** Disconnects all clients and checks the engine. */
  public void close() {
    clients.forEach(Client::goes);
    EngineInvariants.check(engine);
  }

  private final class Around implements ServerControl {
    @Override
    public int port() {
      return 0;
    }

    @Override
    public String transport() {
      return "none";
    }

    @Override
    public boolean shutDown(Collection<String> options) {
      return true;
    }

    @Override
    public void fail() {
      failures.incrementAndGet();
    }
  }

  private record Answer(byte[] reply, Runnable undelivered) {}

  /** A client with its connection. */
  public final class Client implements ClientConnection {
    public static final String WAITS = "(waits)";
    public static final String HELD = "(held)";

    public final Session session =
        engine.sessionRegistry().make(this, engine.users(), engine.clock().millis());
    private final CommandDecoder decoder = new CommandDecoder();
    private final Deque<Answer> onTheWay = new ArrayDeque<>();
    private boolean gone;
    public boolean loopHasEnded;

    private Client() {
      engine.sessionRegistry().opened(session);
    }

    /**
     * Runs a command of words without blanks. Returns its reply, {@link #WAITS} or {@link #HELD}.
     */
    public String send(String command) {
      return sendWords(command.split(" "));
    }

    /** As {@link #send}, but waits for work that the command has given to another thread. */
    public String sendAndResume(String command) {
      String reply = send(command);
      for (var work = session.slowWork(); work != null; work = session.slowWork()) {
        Await.until("the work of " + command + " is done", work::isDone);
        reply = send(command);
      }
      return reply;
    }

    /** As {@link #send}, for words that may contain blanks. */
    public String sendWords(String... words) {
      byte[] bytes = TestClient.encode(words).getBytes(StandardCharsets.ISO_8859_1);
      dispatcher.beginBatch(session);
      dispatcher.decode(session, decoder, bytes, 0, bytes.length);
      Outcome outcome = dispatcher.execute(session, 0);
      String reply =
          switch (outcome) {
            case BLOCKED -> WAITS;
            case HELD -> HELD;
            default -> text(dispatcher.state().reply().toBytes());
          };
      dispatcher.state().reply().clear();
      dispatcher.endBatch();
      return reply;
    }

    /** Whether a reply to its blocked command is on its way. */
    public boolean hasAnswer() {
      return !onTheWay.isEmpty();
    }

    boolean isGone() {
      return gone;
    }

    boolean isWaiting() {
      return session.isBlocked();
    }

    /** Delivers the reply to its blocked command; null if there is none. */
    public @Nullable String receive() {
      Answer answer = onTheWay.poll();
      if (answer == null) {
        return null;
      }
      dispatcher.answered(session);
      return text(answer.reply);
    }

    /** Disconnects the client before the replies on their way arrive. */
    public void goes() {
      if (gone) {
        return;
      }
      gone = true;
      engine.ended(session);
      for (Answer answer = onTheWay.poll(); answer != null; answer = onTheWay.poll()) {
        dispatcher.answered(session);
        answer.undelivered.run();
      }
    }

    private static String text(byte[] reply) {
      return ReplyText.of(reply);
    }

    // ---- Link

    @Override
    public boolean answer(DetachedReply reply, Runnable undelivered) {
      if (loopHasEnded) {
        return false;
      }
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(reply.size()));
      reply.chunks().forEach(bytes::put);
      reply.drop();
      onTheWay.add(new Answer(bytes.array(), undelivered));
      return true;
    }

    @Override
    public boolean isOnThisLoop() {
      return true;
    }

    @Override
    public void push(byte[] frame) {}

    @Override
    public String remoteAddress() {
      return "local:" + session.id();
    }

    @Override
    public String localAddress() {
      return "local:0";
    }

    @Override
    public boolean isLocal() {
      return true;
    }

    @Override
    public int fileDescriptor() {
      return -1;
    }

    /** Does nothing: the test decides when the client {@linkplain #goes}. */
    @Override
    public void close() {}

    @Override
    public void resume() {}

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public long bytesReceived() {
      return 0;
    }

    @Override
    public long bytesSent() {
      return 0;
    }

    @Override
    public long inputBytes() {
      return 0;
    }

    @Override
    public long inputCapacity() {
      return 0;
    }

    @Override
    public long outputBytes() {
      return 0;
    }
  }
}
