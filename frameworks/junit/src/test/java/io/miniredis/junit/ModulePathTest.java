package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.ModularProgram;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The published jar as a module, without Spring. It stays an automatic module: only that can serve
 * JUnit's launcher and Spring whether they are on the module path, on the class path, or absent.
 */
@Tag("slow")
class ModulePathTest {
  @Test
  void aPlainRequiresGivesATestItsServer(@TempDir Path directory) throws IOException {
    var program =
        new ModularProgram(
            directory,
            Path.of(System.getProperty("packaged.jar")),
            "mini-redis-(embedded|spring)-|junit-(jupiter-(api|engine)|platform-(commons|engine|launcher))-"
                + "|opentest4j|apiguardian|slf4j-");
    String main =
        """
        import io.miniredis.junit.MiniRedisTest;
        import io.miniredis.server.MiniRedis;
        import org.junit.platform.engine.discovery.DiscoverySelectors;
        import org.junit.platform.launcher.core.*;
        import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

        @MiniRedisTest(config = "databases 4")
        class Main {
          @org.junit.jupiter.api.Test
          void test(MiniRedis server) {
            System.out.println(server.execute("CONFIG", "GET", "databases").texts());
          }

          public static void main(String[] args) {
            var results = new SummaryGeneratingListener();
            var request = LauncherDiscoveryRequestBuilder.request();
            request.selectors(DiscoverySelectors.selectClass(Main.class));
            LauncherFactory.create().execute(request.build(), results);
            results.getSummary().getFailures().forEach(it -> it.getException().printStackTrace());
          }
        }
        """;
    String requires =
        "requires io.miniredis.junit; requires io.miniredis.server;"
            + " requires org.junit.jupiter.api; requires org.junit.platform.launcher;";
    assertThat(program.compile(requires, main)).isEmpty();

    assertThat(program.run()).contains("[databases, 4]").doesNotContain("Exception", "Error");
  }
}
