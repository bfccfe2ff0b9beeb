package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.testkit.Launcher;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Engines under a simulated scheduler depend on nothing but its seed. */
@Tag("slow")
class DeterminismTest {
  private static final long SEED = Long.getLong("seed", 1);
  private static final List<String> POLICIES = List.of("allkeys-random", "allkeys-lfu");

  @Test
  void aSeedRepeatsARunAndAnotherSeedChangesEveryPartOfIt() {
    Map<String, List<String>> first = run(SEED);

    assertThat(run(SEED)).isEqualTo(first);
    assertThat(run(SEED + 1))
        .allSatisfy((part, trace) -> assertThat(trace).as(part).isNotEqualTo(first.get(part)));
  }

  @Test
  void aSeedRepeatsARunInAnotherJvm() {
    String output = Launcher.mainClass(DeterminismTest.class, SEED).separateErrors().run();

    assertThat(output.strip()).isEqualTo(summary(SEED));
  }

  public static void main(String[] arguments) {
    System.out.println(summary(Long.parseLong(arguments[0])));
  }

  private static String summary(long seed) {
    List<String> parts = new ArrayList<>();
    run(seed).forEach((part, trace) -> parts.add(part + "=" + trace.hashCode()));
    return parts.toString();
  }

  /** The same commands for every seed. Returns what was observed, by its subject. */
  private static Map<String, List<String>> run(long seed) {
    try (SimulatedScheduler simulation = new SimulatedScheduler(seed)) {
      Map<String, List<String>> trace = new LinkedHashMap<>();
      for (String policy : POLICIES) {
        new Scenario(simulation, trace, policy).run();
      }
      return trace;
    }
  }

  private static final class Scenario {
    private final SimulatedScheduler simulation;
    private final Map<String, List<String>> trace;
    private final SimulatedScheduler.Host host;
    private final LocalEngine server;
    private final LocalEngine.Client client;

    Scenario(SimulatedScheduler simulation, Map<String, List<String>> trace, String policy) {
      this.simulation = simulation;
      this.trace = trace;
      host = simulation.newHost();
      server = new LocalEngine(host, "maxmemory-policy " + policy);
      client = server.client();
    }

    void run() {
      note("run id", server.engine.identity().runId());
      chooseAtRandom();
      expire();
      takeSnapshot();
      evict();
      server.close();
    }

    private void chooseAtRandom() {
      for (int i = 0; i < 600; i++) {
        client.send("SET key:" + i + " " + "v".repeat(100));
        client.send("SADD set member:" + i);
      }
      note("hash order", client.send("KEYS *"));
      for (String command : List.of("SPOP set 5", "SRANDMEMBER set -5", "RANDOMKEY")) {
        note(command, client.send(command));
      }
    }

    /** Notes where the slices of active expiry end. */
    private void expire() {
      long keys = keys();
      for (int i = 0; i < 3000; i++) {
        client.send("SET volatile:" + i + " v PXAT " + (SimulatedScheduler.START + deadline()));
      }
      boolean expired =
          simulation.runUntil(
              () -> {
                note("expiry", simulation.millis() + ":" + keys());
                return keys() == keys;
              },
              120_000);
      assertThat(expired).isTrue();
    }

    private long deadline() {
      return (simulation.millis() / 30_000 + 1) * 30_000;
    }

    /** A background job writes the snapshot, while keys change. */
    private void takeSnapshot() {
      GroupSnapshot snapshot =
          Objects.requireNonNull(
              GroupSnapshot.begin(
                  server.engine, server.parts().scripting(), server.parts().persistence()));
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      host.background()
          .execute(() -> {
            try (snapshot) {
              snapshot.writeTo(Channels.newChannel(file), new byte[0]);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      for (int i = 0; !simulation.runUntil(() -> file.size() > 0, 1); i++) {
        client.send("APPEND key:" + i + " more");
      }
      note("snapshot", Integer.toString(Arrays.hashCode(file.toByteArray())));
    }

    private void evict() {
      Random reads = new Random(1);
      for (int i = 0; i < 3000; i++) {
        client.send("GET key:" + reads.nextInt(600));
      }
      long keys = keys();
      client.send("CONFIG SET maxmemory " + (server.engine.memory().used() - 30_000));
      client.send("SET one more");
      simulation.runFor(1000);
      assertThat(keys()).isLessThan(keys);
      note(
          "eviction",
          Arrays.stream(client.send("KEYS *").split("[\\[ \\]]")).sorted().toList().toString());
    }

    private long keys() {
      return Long.parseLong(client.send("DBSIZE").substring(1));
    }

    private void note(String part, String observed) {
      trace.computeIfAbsent(part, first -> new ArrayList<>()).add(observed);
    }
  }
}
