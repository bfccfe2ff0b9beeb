package io.miniredis.junit.guide;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the Java examples of the guides are parts of tests. */
class GuideTest {
  private static final Pattern EXAMPLE =
      Pattern.compile("```(?:java|kotlin)\\n(.*?)```", Pattern.DOTALL);
  private static final Pattern JAVADOC_EXAMPLE =
      Pattern.compile("<pre>[{]@code\\s(.*?)\\n ?[}]</pre>", Pattern.DOTALL);
  private static final List<Path> SOURCES =
      List.of(
          Path.of("src/test/java"),
          Path.of("src/test/kotlin"),
          Path.of("../../client/src/test/java"),
          Path.of("../../integration-tests/applications"),
          Path.of("../../examples/src/main/java"),
          Path.of("../../examples/spring-queue/src/main/java"),
          Path.of("../../integration-tests/spring-boot-boms/src/test/java"),
          Path.of("../../integration-tests/orders/src/test/java"),
          Path.of("../spring-boot/src/test/java"),
          Path.of("../queue-spring-boot-starter/src/test"),
          Path.of("../../integration-tests/frameworks/src/test/java"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/README.md",
        "docs/guides/clock.md",
        "docs/guides/embedded.md",
        "docs/guides/fault-sweep.md",
        "docs/guides/faults.md",
        "docs/guides/journal.md",
        "docs/guides/junit.md",
        "docs/guides/test-runners.md",
        "docs/guides/micronaut.md",
        "docs/guides/quarkus.md",
        "docs/guides/queue-java.md",
        "docs/guides/queue-production.md",
        "docs/guides/queue-spring.md",
        "docs/guides/queue-steps.md",
        "docs/guides/queue-tenants.md",
        "docs/guides/spring.md",
        "docs/getting-started/switching.md",
        "docs/guides/test-options.md",
        "docs/guides/docker.md"
      })
  void everyExampleIsPartOfATest(String page) throws IOException {
    assertTested(EXAMPLE, Files.readString(Path.of("../..", page)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "distribution/site/overview.html",
        "server/src/main/java/io/miniredis/server/package-info.java"
      })
  void everyExampleOfTheJavadocsFrontPagesIsPartOfATest(String page) throws IOException {
    String text = Files.readString(Path.of("../..", page));
    assertTested(JAVADOC_EXAMPLE, text.replaceAll("(?m)^ [*]", ""));
  }

  private static void assertTested(Pattern code, String page) {
    List<String> sources = SOURCES.stream().flatMap(GuideTest::files).toList();
    List<String> examples =
        code.matcher(page).results().map(found -> withoutIndentation(found.group(1))).toList();
    assertThat(examples).isNotEmpty();
    for (String example : examples) {
      assertThat(sources)
          .as("a test with the example %s", example)
          .anyMatch(source -> source.contains(example));
    }
  }

  private static Stream<String> files(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.toString().matches(".*\\.(java|kt)"))
          .map(GuideTest::read)
          .toList()
          .stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return withoutIndentation(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String withoutIndentation(String text) {
    return text.lines().map(String::strip).collect(joining("\n"));
  }
}
