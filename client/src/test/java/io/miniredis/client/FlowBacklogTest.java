package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short form of {@link FlowBacklog}: the results need twenty times the server's memory. */
@Tag("slow")
@Timeout(300)
class FlowBacklogTest {
  private final FlowBacklog backlog = new FlowBacklog(1500, 4, 10_000);

  @Test
  void aSingleServerDrainsTheBacklog() throws Exception {
    try (MiniRedis server = MiniRedis.builder().port(0).config("maxmemory", "3mb").start()) {
      assertThat(backlog.run(server.uri(), Optional.empty())).isEmpty();
    }
  }
}
