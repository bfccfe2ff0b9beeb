package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.testing.TestServer;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleChannelTest {
  @RegisterExtension final TestServer server = new TestServer();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyRequestsThatTheServerDoesNotReadCloseTheChannel(boolean reads) throws Exception {
    EventLoop loop = new DefaultEventLoop();
    try {
      MemoryBudget memory = server.engine().memory();
      long room = memory.room(MemoryPurpose.WORKING);
      var channel =
          new ConsoleChannel(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
              memory.open(MemoryPurpose.WORKING));
      channel.config().setAutoRead(reads);
      loop.register(channel).sync();
      ConsoleConnection console = channel.peer();

      for (int i = 0; i < 3; i++) {
        console.send(new byte[7 << 20]);
      }
      loop.submit(() -> {}).sync(); // after the sends, which may have queued the closing

      assertThat(loop.submit(channel::isOpen).get()).isEqualTo(reads);
      assertThat(memory.room(MemoryPurpose.WORKING))
          .as("room after the requests")
          .isGreaterThan(room - (1 << 20));
    } finally {
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
    }
  }
}
