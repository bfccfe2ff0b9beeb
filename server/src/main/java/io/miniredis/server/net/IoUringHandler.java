package io.miniredis.server.net;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.util.concurrent.ThreadAwareExecutor;

/**
 * Netty's handler for io_uring, with a workaround for its end (as of Netty 4.2.21).
 *
 * <p>Netty frees the buffer of its eventfd while the kernel may still read into it, which corrupts
 * the native heap after about one shutdown in a thousand. It waits for that read only if another
 * thread has woken the loop. So this class wakes the loop in the name of another thread.
 */
final class IoUringHandler implements IoHandler, ThreadAwareExecutor {
  private final ThreadAwareExecutor loop;
  private final IoHandler ring;
  private boolean posesAsOtherThread; // of the loop's thread

  IoUringHandler(ThreadAwareExecutor loop, IoHandlerFactory rings) {
    this.loop = loop;
    ring = rings.newHandler(this);
  }

  @Override
  public void destroy() {
    posesAsOtherThread = true;
    try {
      ring.wakeup();
    } finally {
      posesAsOtherThread = false;
      ring.destroy();
    }
  }

  @Override
  public boolean isExecutorThread(Thread thread) {
    return loop.isExecutorThread(thread) && !posesAsOtherThread;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void initialize() {
    ring.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return ring.run(context);
  }

  @Override
  public void prepareToDestroy() {
    ring.prepareToDestroy();
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return ring.register(handle);
  }

  @Override
  public void wakeup() {
    ring.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return ring.isCompatible(type);
  }
}
