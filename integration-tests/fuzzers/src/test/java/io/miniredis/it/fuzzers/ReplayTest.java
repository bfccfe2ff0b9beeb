package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Replays what the fuzzers have found, and enough seeds to show that each target still works. */
class ReplayTest {

  private static final Path FINDINGS = Target.RESOURCES.resolve("findings");
  private static final int MAX_SEEDS = Sample.count(80);

  static Set<String> targets() {
    return new TreeSet<>(Target.BY_NAME.keySet());
  }

  @ParameterizedTest
  @MethodSource("targets")
  @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void seedsAndPastFindingsDoNoHarm(String name) throws IOException {
    SoftAssertions softly = new SoftAssertions();
    try (Target target = Target.BY_NAME.get(name).get()) {
      assertThat(target.seeds()).isNotEmpty();
      for (String seed : target.seeds().stream().limit(MAX_SEEDS).toList()) {
        softly
            .assertThatCode(() -> target.check(seed.getBytes(ISO_8859_1)))
            .as("%.200s", seed)
            .doesNotThrowAnyException();
      }
      for (Path file : Target.files(FINDINGS, "")) {
        if (file.startsWith(FINDINGS.resolve(name))) {
          softly
              .assertThatCode(() -> target.check(Files.readAllBytes(file)))
              .as("%s", file)
              .doesNotThrowAnyException();
        }
      }
    }
    softly.assertAll();
  }

  @Test
  void everyFindingHasATarget() throws IOException {
    assertThat(Target.files(FINDINGS, ""))
        .allMatch(file -> targets().contains(file.getParent().getFileName().toString()));
  }

  @Test
  void theScriptAndTheNightlyWorkflowNameAllTargets() {
    assertThat(Target.read(Path.of("run"))).contains(String.join(" ", targets()));
    assertThat(Target.read(Path.of("../../.github/workflows/nightly.yml")))
        .contains(String.join(", ", targets()));
  }

  @Test
  void anErrorInTheLogIsAFinding() throws IOException {
    try (Target target = new LuaTarget()) {
      LoggerFactory.getLogger(ReplayTest.class).error("expected by this test");
      assertThatThrownBy(() -> target.check(new byte[0])).hasMessageContaining("expected by");
    }
  }
}
