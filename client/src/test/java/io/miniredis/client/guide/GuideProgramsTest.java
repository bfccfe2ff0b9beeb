package io.miniredis.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the whole programs of the queue's pages, each in a JVM of its own. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuideProgramsTest {

  @ParameterizedTest
  @CsvSource({"EmailProducer, guides/queue-java.md", "EmailWorker, guides/queue-production.md"})
  void thePageHasTheWholeProgram(String program, String page) throws IOException {
    Path file = Path.of("src/test/java/io/miniredis/client/guide", program + ".java");
    String source = Files.readString(file).replaceFirst("package .*;\n\n", "");
    assertThat(Files.readString(Path.of("../docs", page))).contains("```java\n" + source + "```");
  }

  @Test
  @Tag("slow")
  void theProducerEndsAndTheWorkerRunsUntilItsSignal() {
    try (MiniRedis server = MiniRedis.builder().port(0).start();
        ChildProcess worker =
            Launcher.mainClass(EmailWorker.class, server.uri()).separateErrors().start()) {
      Launcher.mainClass(EmailProducer.class, server.uri()).run();
      assertThat(worker.nextLine()).isEqualTo("sending to: you");
      assertThat(worker.isAlive()).isTrue();
      worker.terminate().awaitExit();
      assertThat(server.execute("Q.JOIN", "emails", "TIMEOUT", "1").text()).isEqualTo("OK");
    }
  }
}
