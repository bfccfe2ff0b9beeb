package io.miniredis.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.ModularProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published jar as a module. */
@Tag("slow")
class ModulePathTest {
  private static final String REQUIRES = "requires io.miniredis.server;";

  @TempDir Path directory;

  @Test
  void aPlainRequiresGivesAllCommandsAndTheConsole() throws IOException {
    var program = new ModularProgram(directory, ChildJvm.JAR, "slf4j-|webjars|mini-redis-console");
    String stack =
        Files.readString(Path.of("src/test/java/io/miniredis/embedded/StackProgram.java"))
            .replaceFirst("package .*", "");
    String main =
        """
        class Main {
          public static void main(String[] args) throws Exception {
            StackProgram.main(args);
            try (MiniRedis server = MiniRedis.builder().console().start()) {
              System.out.println(server.execute("INFO", "everything").text());
              var script = java.net.URI.create(server.consoleUri() + "static/lib/preact.js");
              script.toURL().openStream().close();
              System.out.println("a script of a WebJar");
            }
          }
        }
        """;
    assertThat(program.compile(REQUIRES, stack + main)).isEmpty();

    assertThat(program.run())
        .contains("vector 1")
        .contains("types ReJSON-RL TSDB-TYPE MBbloom-- vectorset", "a script of a WebJar")
        .containsPattern("mini_redis_version:\\d")
        .doesNotContain("WARNING", "ERROR");
  }

  @Test
  void aCompilerSeesNeitherInternalNorRelocatedClasses() throws IOException {
    String main =
        """
        class Main {
          io.miniredis.server.config.Config config;
          io.miniredis.shaded.netty.channel.Channel channel;
        }
        """;
    assertThat(new ModularProgram(directory, ChildJvm.JAR, "slf4j-api").compile(REQUIRES, main))
        .contains(
            "io.miniredis.server.config is not visible",
            "io.miniredis.shaded.netty.channel is not visible");
  }
}
