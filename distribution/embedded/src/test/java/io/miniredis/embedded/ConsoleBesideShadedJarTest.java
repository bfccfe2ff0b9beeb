package io.miniredis.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console needs only the published jar and its WebJars. */
class ConsoleBesideShadedJarTest {
  @Test
  @Tag("slow")
  void oneMoreDependencyServesTheConsole() throws Exception {
    String console = "slf4j-|webjars|extensions.console|mini-redis-console";
    assertThat(ChildJvm.runWith(console, List.of(), ConsoleProgram.class))
        .contains(
            "The console is at http://127.0.0.1:",
            "app.js 200",
            "lib/preact.js 200",
            "lib/uplot.js 200",
            "\"name\":\"cart:\"")
        .doesNotContain("ERROR");
  }

  @Test
  @Tag("slow")
  void itsOwnJacksonIsLoadedByTheFirstCallOfItsApi() throws Exception {
    String console = "slf4j-|webjars|extensions.console|mini-redis-console";
    String log = ChildJvm.runWith(console, List.of("-verbose:class"), ConsoleProgram.class);

    assertThat(log.indexOf("io.miniredis.console.shaded.jackson."))
        .isGreaterThan(log.indexOf("lib/uplot.js 200"));
  }

  @Test
  @Tag("slow")
  void withoutItTheErrorNamesTheArtifact() throws Exception {
    assertThat(ChildJvm.run(List.of(), ConsoleProgram.class))
        .contains("needs io.miniredis:mini-redis-console");
  }
}
