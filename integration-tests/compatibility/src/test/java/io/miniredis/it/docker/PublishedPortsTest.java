package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Docker opens a port that is published without an address to everyone, past the firewall. */
class PublishedPortsTest {
  private static final Pattern OF_DOCKER_RUN =
      Pattern.compile("docker run\\b.*? (?:-p|--publish) (\\S+)");
  private static final Pattern OF_COMPOSE =
      Pattern.compile("ports:(?: \\[\".*|(?:\\s+(?:# )?- \".*)+)");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]+)\"");

  @Test
  void everyExamplePublishesOnTheLoopbackAddress() throws IOException {
    List<String> published = new ArrayList<>();
    for (Path file : examples()) {
      String text = Files.readString(file);
      OF_DOCKER_RUN.matcher(text).results().forEach(found -> published.add(found.group(1)));
      OF_COMPOSE
          .matcher(text)
          .results()
          .flatMap(ports -> QUOTED.matcher(ports.group()).results())
          .forEach(found -> published.add(found.group(1)));
    }

    assertThat(published).isNotEmpty().allMatch(port -> port.startsWith("127.0.0.1:"));
  }

  private static List<Path> examples() throws IOException {
    try (Stream<Path> files = Files.walk(DocPage.ROOT.resolve("docs"))) {
      return Stream.concat(
              files.filter(file -> file.toString().endsWith(".md")),
              Stream.of(
                      "README.md",
                      "Dockerfile",
                      "docker-compose.yml",
                      "distribution/standalone/docker-compose.cluster.yml",
                      "distribution/standalone/docker-compose.replication-group.yml",
                      "examples/spring-queue/compose.yml")
                  .map(DocPage.ROOT::resolve))
          .toList();
    }
  }
}
