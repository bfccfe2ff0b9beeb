package io.miniredis.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A random handler has the effects that it would have if it ran straight through, although each
 * delivery has a new worker and another encoder.
 */
@Tag("slow")
@Timeout(120)
class StepsModelTest {
  private enum Kind {
    STEP,
    GATHER,
    SLEEP,
    AWAIT,
    TRY,
    LOOP
  }

  /** The number counts the failures of a step, the children of a gather, or the turns of a loop. */
  private record Statement(Kind kind, int number, List<Statement> body) {}

  private record Padded(int blanks) implements Codec<String> {
    @Override
    public byte[] encode(String text) {
      return (text + " ".repeat(blanks)).getBytes(UTF_8);
    }

    @Override
    public String decode(byte[] bytes) {
      return new String(bytes, UTF_8).strip();
    }
  }

  private final MiniRedis server = MiniRedis.builder().port(0).start();
  private final MiniRedisQueues queues = MiniRedisQueues.connect(server.uri());
  private final Queue<String> parents = queues.queue("parents", Codec.string());
  private final List<String> effects = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  @Test
  void suspendingAndResumingChangesNoEffect() throws Exception {
    Random random = new Random(Long.getLong("seed", 1));
    parents.create(QueueOptions.defaults().withBackoff(Duration.ZERO).withMaxDeliveries(3));
    ResultHandler<String, String> child =
        job -> {
          effects.add("child");
          return job.payload();
        };
    try (Worker children =
        Worker.builder(queues.queue("children", Codec.string()), Codec.string(), child).start()) {
      for (int i = 0; i < 20; i++) {
        List<Statement> program = program(random, 2);
        Straight oracle = new Straight(new ArrayList<>());
        effects.clear();
        assertThat(resume(program)).as("%s", program).isEqualTo(oracle.run(program, ""));
        assertThat(effects).as("%s", program).isEqualTo(oracle.log);
      }
    }
  }

  private static List<Statement> program(Random random, int depth) {
    List<Statement> block = new ArrayList<>();
    for (int i = 2 + random.nextInt(3); i > 0; i--) {
      Kind kind = Kind.values()[random.nextInt(depth == 0 ? 4 : 6)];
      boolean hasBody = kind == Kind.TRY || kind == Kind.LOOP;
      block.add(
          new Statement(kind, random.nextInt(3), hasBody ? program(random, depth - 1) : List.of()));
    }
    return block;
  }

  private String resume(List<Statement> program) throws Exception {
    String id = parents.put("");
    for (int delivery = 0; parents.admin().info().unfinished() > 0; delivery++) {
      Codec<String> codec = new Padded(delivery);
      CompletableFuture<Worker> worker = new CompletableFuture<>();
      ResultHandler<String, String> handler =
          job -> {
            worker.join().stopAsync();
            return new Resumed(job.steps(), id, codec).run(program, "");
          };
      worker.complete(Worker.builder(parents, Codec.string(), handler).concurrency(1).start());
      worker.join().join();
    }
    return parents.result(id, Codec.string(), Duration.ofSeconds(10)).orElseThrow();
  }

  /** The oracle: its waits return at once, and it retries an uncaught failure on the spot. */
  private static class Straight {
    final List<String> log;

    Straight(List<String> log) {
      this.log = log;
    }

    final String run(List<Statement> block, String path) {
      List<Object> seen = new ArrayList<>();
      for (int i = 0; i < block.size(); i++) {
        Statement it = block.get(i);
        String name = path + "/" + i;
        seen.add(
            switch (it.kind) {
              case STEP -> step(name, it.number, false);
              case TRY -> tryStep(name, it);
              case LOOP ->
                  numbered(name, it.number).stream().map(turn -> run(it.body, turn)).toList();
              case GATHER -> gather(name, numbered(name, it.number));
              case SLEEP, AWAIT -> waitIn(name, it.kind);
            });
      }
      return seen.toString();
    }

    private String tryStep(String name, Statement statement) {
      try {
        return step(name, statement.number, true);
      } catch (RuntimeException e) {
        return e.toString().endsWith("IllegalStateException: " + name)
            + run(statement.body, name)
            + step(name + "!", 0, false);
      }
    }

    private static List<String> numbered(String name, int count) {
      return IntStream.range(0, count).mapToObj(i -> name + "." + i).toList();
    }

    final String work(String name, int failures) {
      log.add(name);
      if (Collections.frequency(log, name) <= failures) {
        throw new IllegalStateException(name);
      }
      return "effect " + log.size();
    }

    String step(String name, int failures, boolean isCaught) {
      log.addAll(Collections.nCopies(isCaught ? 0 : failures, name));
      return work(name, failures);
    }

    List<String> gather(String name, List<String> payloads) {
      payloads.forEach(payload -> log.add("child"));
      return payloads;
    }

    String waitIn(String name, Kind kind) {
      return name;
    }
  }

  private final class Resumed extends Straight {
    private final Steps steps;
    private final String id;
    private final Codec<String> codec;

    Resumed(Steps steps, String id, Codec<String> codec) {
      super(effects);
      this.codec = codec;
      this.steps = steps;
      this.id = id;
    }

    @Override
    String step(String name, int failures, boolean isCaught) {
      return steps.run(name, codec, () -> work(name, failures));
    }

    @Override
    List<String> gather(String name, List<String> payloads) {
      return steps.gather(name, queues.queue("children", codec), payloads, codec);
    }

    @Override
    String waitIn(String name, Kind kind) {
      if (kind == Kind.SLEEP) {
        steps.sleep(name, Duration.ZERO);
        return name;
      }
      parents.send(id, name, name, Codec.string());
      return steps.await(name, codec);
    }
  }
}
