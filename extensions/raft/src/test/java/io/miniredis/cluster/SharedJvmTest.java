package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Embedded members share their JVM with each other, and with the program. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SharedJvmTest {
  @TempDir Path directory;
  private final Set<Thread> before = Thread.getAllStackTraces().keySet();
  private final List<MiniRedis> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(MiniRedis::close);
    running.clear();
  }

  @Test
  void flightRecorderTakesSamplesBesideAMember() throws IOException {
    start(List.of(Addresses.next()));
    write("one");
    AtomicBoolean hasSample = new AtomicBoolean();

    try (RecordingStream recording = new RecordingStream()) {
      recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
      recording.onEvent("jdk.ExecutionSample", sample -> hasSample.set(true));
      recording.startAsync();

      patiently(
          "there is a sample",
          () ->
              BigInteger.probablePrime(512, ThreadLocalRandom.current()).signum() > 0
                  && hasSample.get());
    }
  }

  @Test
  void threadsEndWithTheLastMemberAndReturnWithTheNext() throws IOException {
    List<NodeAddress> group = List.of(Addresses.next(), Addresses.next(), Addresses.next());
    start(group);
    write("one");

    running.remove(0).close();
    write("two");
    stopAll();

    assertThat(threads()).noneMatch(name -> name.matches("mini-redis-(raft|cluster)(-\\d.*)?"));
    patiently(
        "only the library's static pools are left",
        () -> threads().allMatch(name -> name.matches("JRaft-(Rpc|Internal)-Closure-Executor.*")));
    start(group);
    write("three");
  }

  private Stream<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.matches("(mini-redis|JRaft|ReadOnlyService).*"));
  }

  private void start(List<NodeAddress> group) throws IOException {
    String nodes = group.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    for (NodeAddress node : group) {
      running.add(
          MiniRedis.builder()
              .port(node.port())
              .config("dir", Files.createDirectories(directory.resolve(node.id())).toString())
              .config("cluster-nodes", nodes)
              .config("cluster-election-timeout", "400")
              .start());
    }
  }

  private void write(String key) {
    patiently(key + " is written", () -> running.stream().anyMatch(node -> writes(node, key)));
  }

  private static boolean writes(MiniRedis node, String key) {
    try (RespClient client = new RespClient(node.port(), 60_000)) {
      return client.call("SET " + key + " 1").equals("OK");
    } catch (IOException e) {
      return false;
    }
  }
}
