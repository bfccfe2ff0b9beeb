package io.miniredis.server.cluster.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.testing.TestServer;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RelayBuffersTest {
  @RegisterExtension final TestServer server = new TestServer();

  @Test
  void beyondTheLimitTheClientThatHasStalledLongestIsClosed() {
    MemoryBudget memory = server.engine().memory();
    RelayBuffers buffers = new RelayBuffers(memory, server.engine().stats(), 100);
    Channel recovered = new EmbeddedChannel();
    Channel stalled = new EmbeddedChannel();
    Channel newest = new EmbeddedChannel();

    buffers.update(recovered, 30);
    buffers.update(stalled, 30);
    buffers.update(recovered, 0);
    buffers.update(recovered, 30);
    buffers.update(stalled, 40);
    buffers.update(newest, 50);

    assertThat(List.of(recovered, stalled, newest))
        .filteredOn(Channel::isOpen)
        .containsExactly(recovered, newest);
    assertThat(memory.unread()).isEqualTo(80);
  }
}
