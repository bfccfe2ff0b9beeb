package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class AcceptBackpressureTest {
  @Test
  void aListenerPausesAfterEachBatchUntilTheEventLoopHasCaughtUp() {
    EmbeddedChannel listener = new EmbeddedChannel(new AcceptBackpressure(() -> 2));
    for (int batch = 0; batch < 2; batch++) {
      listener.writeInbound(new EmbeddedChannel());
      assertThat(listener.config().isAutoRead()).isTrue();

      EmbeddedChannel last = new EmbeddedChannel();
      listener.writeInbound(last);
      assertThat(listener.config().isAutoRead()).isFalse();

      last.runPendingTasks();
      listener.runPendingTasks();
      assertThat(listener.config().isAutoRead()).isTrue();
    }
    assertThat(listener.inboundMessages()).hasSize(4);
  }
}
