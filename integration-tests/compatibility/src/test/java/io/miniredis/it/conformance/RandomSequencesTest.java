package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestReporter;

/**
 * Compares the replies to thousands of random commands.
 *
 * <p>{@code -Dseed=N} begins with the sequence of that seed; {@code -Dsequences=N} sets the number
 * of sequences for each kind; {@code -Dkind=NAME} selects kinds by a prefix.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("external")
class RandomSequencesTest {
  private static final int SEQUENCES = Integer.getInteger("sequences", Sample.count(100));

  private ServerPair servers;
  private String version = "";

  @BeforeAll
  void start() throws IOException {
    servers = ServerPair.start();
    version = servers.real().version();
  }

  @AfterAll
  void stop() {
    if (servers != null) {
      servers.close();
    }
  }

  @TestFactory
  Stream<DynamicTest> repliesAreTheSame(TestReporter reporter) {
    long seed = Long.getLong("seed", 1);
    reporter.publishEntry("seed", Long.toString(seed));
    return RandomCommands.kinds(version).stream()
        .filter(kind -> kind.startsWith(System.getProperty("kind", "")))
        .flatMap(kind ->
            IntStream.of(2, 3)
                .boxed()
                .flatMap(protocol ->
                    Stream.of(
                        dynamicTest(
                            kind + " (RESP" + protocol + ")",
                            () -> run(kind, protocol, seed, SEQUENCES, false)),
                        dynamicTest(
                            kind + " in transactions (RESP" + protocol + ")",
                            () -> run(kind, protocol, seed, (SEQUENCES + 1) / 2, true)))));
  }

  /** Runs sequences with consecutive seeds. */
  private void run(String kind, int protocol, long first, int count, boolean transactions)
      throws IOException {
    for (long seed = first; seed < first + count; seed++) {
      String difference =
          new RandomSequence(servers, version, kind, seed, protocol, transactions).difference();
      assertThat(difference).as("%s in RESP%s, -Dseed=%s", kind, protocol, seed).isEmpty();
    }
  }
}
