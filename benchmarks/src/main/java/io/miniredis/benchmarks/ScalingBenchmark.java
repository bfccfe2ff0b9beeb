package io.miniredis.benchmarks;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.engine.CommandDispatcher;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Outcome;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.NoConnection;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.ThreadParams;

/**
 * The engine without sockets. Each thread is an event loop, whose clients send pipelines of 16
 * commands on keys of their own.
 */
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 4, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@OutputTimeUnit(TimeUnit.SECONDS)
@SuppressWarnings("NullAway.Init") // JMH sets the fields
public class ScalingBenchmark {
  private static final int KEYS = 1 << 20; // of all threads together
  private static final String SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1])";
  private static final int PIPELINE = 16;
  private static final int READS_PER_TURN = 32;
  private static final int COMMANDS_PER_TURN = PIPELINE * READS_PER_TURN;

  /** The commands, and whether the append-only file is on. */
  public enum Load {
    GET,
    SET,
    SET_WITH_AOF,
    SCRIPT
  }

  /** The engine of all threads. */
  @State(Scope.Benchmark)
  public static class Server implements ServerControl {
    @Param public Load load;
    private Path directory;
    private Engine engine;
    private Persistence persistence;

    @Setup
    public void start(BenchmarkParams benchmark) throws IOException {
      directory = Files.createTempDirectory("scaling");
      Config config = new Config();
      config.load(
          List.of(
              setting("dir", directory.toString()),
              setting("save", ""),
              setting("appendonly", load == Load.SET_WITH_AOF ? "yes" : "no"),
              setting("appendfsync", "no"))); // the speed of the disk is not the subject
      engine =
          new Engine(
              config,
              Environment.system(),
              benchmark.getThreads(),
              1,
              HeapLimits.ofWholeHeap(),
              this);
      ServerParts parts = ServerParts.around(engine, Disk.real());
      AllCommands.define(parts);
      persistence = parts.persistence();
      persistence.prepare();
      persistence.start();
      if (persistence.log().isAppending() != (load == Load.SET_WITH_AOF)) {
        throw new IllegalStateException("the append-only file does not follow its setting");
      }
    }

    private static ConfigDirective setting(String name, String value) {
      return new ConfigDirective("benchmark", name, List.of(value));
    }

    @TearDown
    public void stop() throws IOException {
      persistence.end(TimeUnit.SECONDS.toMillis(30));
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }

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
      return false;
    }

    @Override
    public void fail() {
      throw new IllegalStateException("the append-only file has failed");
    }
  }

  /** One event loop with its requests. */
  @State(Scope.Thread)
  public static class Loop {
    private final CommandDecoder decoder = new CommandDecoder();
    private CommandDispatcher dispatcher;
    private Session session;
    private byte[][] pipelines;
    private int next;

    @Setup
    public void fill(Server server, ThreadParams thread) {
      Engine engine = server.engine;
      dispatcher = engine.dispatchers().get(thread.getThreadIndex());
      session = engine.sessionRegistry().make(NoConnection.INSTANCE, engine.users(), 0);
      for (byte[] pipeline : pipelines(Load.SET, thread)) {
        read(pipeline);
      }
      pipelines = pipelines(server.load, thread);
    }

    private static byte[][] pipelines(Load load, ThreadParams thread) {
      Random random = new Random(thread.getThreadIndex());
      byte[][] all = new byte[KEYS / thread.getThreadCount() / PIPELINE][];
      for (int i = 0; i < all.length; i++) {
        StringBuilder text = new StringBuilder();
        for (int n = 0; n < PIPELINE; n++) {
          text.append(
              switch (load) {
                case GET -> "*2\r\n$3\r\nGET\r\n";
                case SET, SET_WITH_AOF -> "*3\r\n$3\r\nSET\r\n";
                case SCRIPT ->
                    "*5\r\n$4\r\nEVAL\r\n$" + SCRIPT.length() + "\r\n" + SCRIPT + "\r\n$1\r\n1\r\n";
              });
          text.append("$16\r\n").append(Long.toHexString(random.nextLong() | Long.MIN_VALUE));
          text.append(load == Load.GET ? "\r\n" : "\r\n$16\r\n0123456789abcdef\r\n");
        }
        all[i] = text.toString().getBytes(StandardCharsets.US_ASCII);
      }
      return all;
    }

    /**
     * Runs a pipeline, which may take several batches. A write that waits for the append-only file
     * is tried again.
     */
    private void read(byte[] pipeline) {
      dispatcher.beginBatch(session);
      for (int at = 0; at < pipeline.length; at = dispatcher.end(dispatcher.decoded() - 1)) {
        dispatcher.decode(session, decoder, pipeline, at, pipeline.length);
        for (int i = 0; i < dispatcher.decoded(); i++) {
          while (dispatcher.execute(session, i) == Outcome.HELD) {
            session.released();
            Thread.yield();
          }
        }
      }
      dispatcher.endBatch();
      if (dispatcher.state().reply().chunk(0)[0] == '-') {
        throw new IllegalStateException("a command has failed");
      }
      dispatcher.state().reply().clear();
    }
  }

  /** A turn of an event loop. As in the server, it writes the append-only file before replies. */
  @Benchmark
  @OperationsPerInvocation(COMMANDS_PER_TURN)
  public boolean turn(Server server, Loop loop) {
    for (int i = 0; i < READS_PER_TURN; i++) {
      loop.read(loop.pipelines[loop.next]);
      loop.next = (loop.next + 1) % loop.pipelines.length;
    }
    Durability durability = server.engine.durability();
    return server.load != Load.SET_WITH_AOF
        || durability.tryToReach(Durability.Need.WRITE, durability.position());
  }
}
