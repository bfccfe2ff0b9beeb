package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The classes in the second column of {@code docs/reference/glossary.md} exist. */
class GlossaryTest {
  private static final Pattern CLASS = Pattern.compile("`([A-Z]\\w+)`");

  @Test
  void everyClassExists() throws IOException {
    Set<String> sources =
        Repository.mainSources()
            .map(file -> file.getFileName().toString())
            .collect(Collectors.toSet());
    List<String> classes =
        Files.readAllLines(Repository.ROOT.resolve("docs/reference/glossary.md")).stream()
            .filter(line -> line.startsWith("| "))
            .map(line -> line.split("\\|")[2])
            .flatMap(cell -> CLASS.matcher(cell).results())
            .map((MatchResult found) -> found.group(1) + ".java")
            .toList();
    assertThat(classes).isNotEmpty().isSubsetOf(sources);
  }
}
