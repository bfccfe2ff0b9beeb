package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.type.Transport;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.testkit.TestClient;
import io.netty.channel.ChannelException;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EventLoopsTest {
  private final Set<Thread> before = Thread.getAllStackTraces().keySet();
  private final AtomicInteger selectors = new AtomicInteger();
  private final AtomicBoolean hasDescriptors = new AtomicBoolean(true);
  private final IoHandlerFactory handlers =
      executor -> {
        if (!hasDescriptors.get()) {
          throw new ChannelException("failed to open a new selector");
        }
        selectors.incrementAndGet();
        return NioIoHandler.newFactory().newHandler(executor);
      };

  private long loopThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .filter(thread -> thread.getName().matches("mini-redis-\\d+-\\d+"))
        .count();
  }

  @Test
  void onlyASecondConnectionAddsALoopToAServer() {
    try (MiniRedis server = MiniRedis.builder().config("io-threads", "16").start()) {
      server.clock().advance(Duration.ofHours(1));
      server.reset();
      assertThat(loopThreads()).isOne();

      try (TestClient client = new TestClient(server.host(), server.port())) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
        assertThat(loopThreads()).isOne();
      }
      try (TestClient client = new TestClient(server.host(), server.port())) {
        assertThat(client.send("PING")).isEqualTo("+PONG");
        assertThat(loopThreads()).isEqualTo(2);
      }
    }
  }

  @Test
  void eachLoopOpensItsSelectorOnceForItsFirstConnection() {
    withThreeLoops(loops -> {
      assertThat(loops.next()).isSameAs(loops.first());
      assertThat(selectors).hasValue(1);
      assertThat(loops.next()).isNotSameAs(loops.first());
      assertThat(selectors).hasValue(2);
      for (int i = 0; i < 10; i++) {
        loops.next();
      }
      assertThat(selectors).hasValue(3);
    });
  }

  @Test
  void theFirstLoopStandsInWhileAnotherCannotBeCreated() {
    withThreeLoops(loops -> {
      hasDescriptors.set(false);
      assertThat(loops.get(1).executor()).isSameAs(loops.first());
      hasDescriptors.set(true);
      assertThat(loops.get(1).executor()).isNotSameAs(loops.first());
    });
  }

  @Test
  void aConnectionAfterTheEndCreatesNoLoop() {
    withThreeLoops(loops -> {
      loops.next();
      loops.close(1, TimeUnit.MINUTES);
      assertThat(loops.next().isTerminated()).isTrue();
      assertThat(selectors).hasValue(1);
    });
  }

  private void withThreeLoops(Consumer<EventLoops> test) {
    Engine engine =
        new Engine(
            new Config(),
            Environment.system().withClock(new ManualClock(0)),
            3,
            16,
            HeapLimits.ofWholeHeap(),
            new PushMessagesTest.NoLifecycle());
    NettyTransport nio = NettyTransport.of(Transport.NIO);
    EventLoops loops =
        new EventLoops(
            engine.dispatchers(),
            engine.pubsub(),
            new NettyTransport(
                nio.name(),
                handlers,
                nio.ipv4Socket(),
                nio.ipv6Socket(),
                nio.unixServerChannel(),
                nio.unixAddress()));
    try {
      test.accept(loops);
    } finally {
      assertThat(loops.close(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
