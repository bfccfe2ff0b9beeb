package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ModularProgram;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The published jar as a module. It needs the phase {@code package}, as the full run has it. */
@Tag("slow")
class ModulePathTest {
  @Test
  void aPlainRequiresGivesAQueue(@TempDir Path directory) throws IOException {
    var program =
        new ModularProgram(
            directory,
            Path.of(System.getProperty("packaged.jar")),
            "lettuce|authx|netty-(?!transport-classes)|reactor-core|reactive-streams|slf4j-");
    String main =
        """
        import io.miniredis.client.*;

        class Main {
          public static void main(String[] args) throws Exception {
            try (var queues = MiniRedisQueues.connect(args[0])) {
              Queue<String> emails = queues.queue("emails", Codec.string());
              emails.put("to: you");
              System.out.println(emails.get().payload());
            }
          }
        }
        """;
    assertThat(program.compile("requires io.miniredis.client;", main)).isEmpty();

    try (MiniRedis server = MiniRedis.start()) {
      assertThat(program.run(server.uri())).contains("to: you");
    }
  }
}
