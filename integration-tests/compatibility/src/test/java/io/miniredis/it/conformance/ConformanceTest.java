package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/** Runs every case in both protocols, and compares the replies with the recorded ones of Redis. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConformanceTest {
  /** A case whose replies depend on the date fails at once, not some days after its recording. */
  private static final Duration AHEAD = Duration.ofDays(2000);

  private final Map<String, List<Case>> cases = CaseFiles.all();
  private final Recordings recordings = new Recordings();
  private TestServer ours;
  private CaseRunner runner;

  @BeforeAll
  void start() throws IOException {
    ours =
        ServerPair.startOurs(
            MiniRedis.builder().clock(InstantSource.offset(InstantSource.system(), AHEAD)));
    runner = new CaseRunner(ours);
  }

  @AfterAll
  void stop() throws IOException {
    runner.close();
    ours.close();
  }

  @TestFactory
  Stream<DynamicNode> repliesAreTheSameBytes() {
    return tests(protocols -> protocols.limit(1));
  }

  @TestFactory
  @Tag("slow")
  Stream<DynamicNode> soAreThoseInTheOtherProtocol() {
    return tests(protocols -> protocols.skip(1));
  }

  @Test
  @Tag("slow")
  void soAreThoseOfQueuesWithAllJobsOnDisk() throws IOException {
    try (TestServer server = OurServer.start(MiniRedis.builder());
        CaseRunner onDisk = new CaseRunner(server);
        RawConnection admin = new RawConnection(server.port())) {
      assertThat(admin.call("DEBUG", "JOBS-TO-DISK", "1").reply().string()).isEqualTo("OK");
      List<Case> ofQueues =
          cases.entrySet().stream()
              .filter(file -> file.getKey().startsWith("queue/"))
              .flatMap(file -> file.getValue().stream())
              .toList();
      assertThat(ofQueues).isNotEmpty();
      for (Case test : ofQueues) {
        for (int protocol : test.protocols()) {
          Difference.assertNone(
              onDisk.differences(test, protocol, recordings.replies(test, protocol)));
        }
      }
    }
  }

  @Test
  void everyRecordingHasItsCase() throws IOException {
    for (String file : recordings.files()) {
      assertThat(recordings.in(file))
          .as("the recordings for %s.case; run %s", file, Recordings.SCRIPT)
          .map(Recording::name)
          .isEqualTo(
              cases.getOrDefault(file, List.of()).stream()
                  .filter(Case::isCompared)
                  .map(Case::name)
                  .toList());
    }
  }

  private Stream<DynamicNode> tests(UnaryOperator<Stream<Integer>> choice) {
    return cases.entrySet().stream()
        .map(file ->
            dynamicContainer(
                file.getKey(), file.getValue().stream().flatMap(test -> tests(test, choice))));
  }

  private Stream<DynamicNode> tests(Case test, UnaryOperator<Stream<Integer>> choice) {
    return choice
        .apply(test.protocols().stream().sorted())
        .map(protocol ->
            dynamicTest(test.name() + " (RESP" + protocol + ")", () -> check(test, protocol)));
  }

  private void check(Case test, int protocol) throws IOException {
    Difference.assertNone(runner.differences(test, protocol, recordings.replies(test, protocol)));
  }
}
