package io.miniredis.failover;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.NodeProject;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the settings of {@code docs/guides/high-availability-clients.md}. Only the kernel can drop
 * packets so that TCP keepalive and {@code TCP_USER_TIMEOUT} notice, so the {@link Experiment} gets
 * a network namespace with a firewall of its own.
 *
 * <p>The script {@code run} of this module chooses other deployments and faults.
 */
class ClientFailoverTest {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root"));
  private static final Pattern EXAMPLE =
      Pattern.compile("```(?:java|js|properties)\\n(.*?)```", Pattern.DOTALL);
  private static final String CHOSEN = System.getProperty("failover", "");

  static List<String> experiments() {
    return List.of((CHOSEN.isEmpty() ? "group silence settings" : CHOSEN).split(",", -1));
  }

  @ParameterizedTest
  @MethodSource("experiments")
  @Tag("external")
  @Timeout(600)
  void allClientsContinueWhenTheMachineOfTheLeaderFails(
      String experiment, @TempDir Path directory) {
    Stream.of("ip", "iptables", "mount").forEach(Programs::require);
    List<Object> isolated =
        List.of(Programs.require("unshare"), "--map-root-user", "--net", "--mount");
    TestRequirements.that(
        Launcher.of(isolated, "true").tryRun().status() == 0,
        "this user may not create namespaces: run the test as root");
    List<String> java =
        Launcher.java("-Xmx512m", "--enable-native-access=ALL-UNNAMED", "-cp", Launcher.CLASS_PATH)
            .arguments(Experiment.class.getName(), ROOT, directory)
            .arguments(experiment.split(" ", -1), !CHOSEN.isEmpty())
            .command();

    String output =
        Launcher.of(isolated, java)
            .environment(Map.of("NODE_PATH", NodeProject.of("bullmq").packages().toString()))
            .timeout(Duration.ofMinutes(9))
            .run();

    System.out.println(experiment);
    output.lines().filter(line -> line.startsWith("| ")).forEach(System.out::println);
  }

  @Test
  void everyExampleOfThePageIsPartOfTheExperiment() throws IOException {
    List<String> sources = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve("integration-tests/client-failover/src"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.add(withoutIndentation(Files.readString(file)));
      }
    }
    String page = Files.readString(ROOT.resolve("docs/guides/high-availability-clients.md"));

    assertThat(EXAMPLE.matcher(page).results().map(found -> withoutIndentation(found.group(1))))
        .isNotEmpty()
        .allMatch(example -> sources.stream().anyMatch(source -> source.contains(example)));
  }

  private static String withoutIndentation(String text) {
    return text.lines().map(String::strip).collect(joining("\n"));
  }
}
