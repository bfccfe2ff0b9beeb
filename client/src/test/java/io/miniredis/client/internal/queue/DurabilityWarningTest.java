package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.TestServer;
import io.miniredis.client.internal.Utf8;
import io.miniredis.testkit.ManualTime;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** A producer learns whether a crash would lose its jobs. */
@Timeout(120)
class DurabilityWarningTest {

  @ParameterizedTest
  @CsvSource({
    "save, '', 1",
    "save, 3600 1, 1",
    "appendfsync, everysec, 0",
    "appendfsync, always, 0"
  })
  void aProducerIsWarnedOnceIfItsJobsAreNotDurable(
      String setting, String value, int warnings, @TempDir Path folder) throws Exception {
    try (TestServer server = new TestServer(new ManualTime(1), folder);
        MiniRedisQueues queues = server.connect()) {
      Queue<String> queue = queues.queue("q", Codec.string());
      server.call("CONFIG", "SET", setting, value, "appendonly", warnings == 0 ? "yes" : "no");
      BlockingQueue<SubstituteLoggingEvent> log = new LinkedBlockingQueue<>();
      DurabilityWarning warning = new DurabilityWarning(new SubstituteLogger("log", log, false));
      for (int i = 0; i < 2; i++) {
        queue.put("a");
        warning.afterPut(
            DefaultAsyncQueue.of(queue).client().connections().router(), Utf8.bytes("q"));
        assertThat(queue.admin().info().durable()).isEqualTo(warnings == 0);
      }
      assertThat(log).hasSize(warnings);
    }
  }
}
