package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a program without Jackson and Micrometer, which are optional. */
class WithoutOptionalLibrariesTest {
  @Test
  @Tag("slow")
  void aWorkerRunsWithoutJacksonAndMicrometer() {
    String classPath = Launcher.classPathWithout("jackson", "micrometer");
    assertThat(Launcher.java("-cp", classPath, Program.class.getName()).run())
        .contains("handled a");
  }

  /** The program. */
  static final class Program {
    public static void main(String[] arguments) throws Exception {
      try (TestServer server = new TestServer();
          MiniRedisQueues queues = server.connect()) {
        Queue<String> queue = queues.queue("q", Codec.string());
        queue.put("a");
        try (Worker worker =
            Worker.builder(queue, job -> System.out.println("handled " + job.payload())).start()) {
          if (!queue.join(Duration.ofSeconds(10))) {
            throw new IllegalStateException("not handled");
          }
        }
      }
    }
  }
}
