package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IoUringHandlerTest {
  private final List<String> calls = new ArrayList<>();

  @Test
  void onlyTheWakeupBeforeTheEndSeemsToComeFromAnotherThread() {
    IoHandler handler = new IoUringHandler(ImmediateEventExecutor.INSTANCE, Ring::new);
    handler.wakeup();
    handler.destroy();
    assertThat(calls)
        .containsExactly("wakeup by the loop", "wakeup by another thread", "destroy by the loop");
  }

  private final class Ring implements IoHandler {
    private final ThreadAwareExecutor loop;

    Ring(ThreadAwareExecutor loop) {
      this.loop = loop;
    }

    @Override
    public void wakeup() {
      record("wakeup");
    }

    @Override
    public void destroy() {
      record("destroy");
    }

    private void record(String call) {
      boolean isLoop = loop.isExecutorThread(Thread.currentThread());
      calls.add(call + " by " + (isLoop ? "the loop" : "another thread"));
    }

    @Override
    public int run(IoHandlerContext context) {
      throw new UnsupportedOperationException();
    }

    @Override
    public IoRegistration register(IoHandle handle) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
      throw new UnsupportedOperationException();
    }
  }
}
