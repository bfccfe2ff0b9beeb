package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.protocol.Docs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A user has no {@code docs} folder, so a message names a page by an address on the web. */
class DocsAddressTest {
  private static final Pattern COMMENT =
      Pattern.compile("(?s)/\\*\\*.*?\\*/|(?m:^\"\"\").*?\"\"\"|(?m:^ *(//|#)[^\\n]*)");

  /** A page, and what stands directly before it if that is the address. */
  private static final Pattern PAGE =
      Pattern.compile(
          "(Docs\\.URL\\s+\\+ \"|\\{DOCS_URL}|"
              + Pattern.quote(Docs.URL)
              + ")?(docs/[\\w/-]+\\.md)");

  @Test
  void eachLanguageHasTheAddressOfThePom() {
    String repository = Docs.URL.replace("/blob/main/", "");
    assertThat(read("pom.xml")).contains("<repository.url>" + repository + "<");
    assertThat(read("client-python/src/mini_redis/_errors.py")).contains('"' + Docs.URL + '"');
    assertThat(read("distribution/npm/lib/docs.js")).contains("'" + Docs.URL + "'");
  }

  @Test
  void eachPageInAMessageHasThatAddressAndExists() throws IOException {
    List<MatchResult> pages =
        Stream.of(
                Repository.mainSources(),
                files("client-python/src/mini_redis"),
                files("distribution/pypi/mini_redis_server"),
                files("distribution/npm/lib"),
                Stream.of(Repository.ROOT.resolve("distribution/standalone/monitoring/alerts.yml")))
            .flatMap(files -> files)
            .map(Repository::read)
            .filter(source -> source.contains("docs/"))
            .flatMap(source -> PAGE.matcher(COMMENT.matcher(source).replaceAll("")).results())
            .toList();

    assertThat(pages).hasSizeGreaterThan(50);
    for (MatchResult page : pages) {
      assertThat(page.group(1)).as("the address before " + page.group(2)).isNotNull();
      assertThat(Repository.ROOT.resolve(page.group(2))).exists();
    }
  }

  private static Stream<Path> files(String directory) throws IOException {
    try (Stream<Path> files = Files.list(Repository.ROOT.resolve(directory))) {
      return files.filter(Files::isRegularFile).toList().stream();
    }
  }

  private static String read(String file) {
    return Repository.read(Repository.ROOT.resolve(file));
  }
}
