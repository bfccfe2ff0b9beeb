package io.miniredis.client.internal.worker;

import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.spi.AbstractInterruptibleChannel;

/**
 * Remembers that the thread that has created it was interrupted.
 *
 * <p>The thread's own flag is not enough, since it is cleared when an {@link InterruptedException}
 * is thrown. An interruptible channel is the JDK's only notification: {@link Thread#interrupt}
 * closes it before it returns. A thread has one such channel at a time, so once it has used
 * another, only its flag remains.
 */
final class InterruptWatch extends AbstractInterruptibleChannel {
  private final Thread thread = Thread.currentThread();

  InterruptWatch() {
    begin();
  }

  boolean wasInterrupted() {
    return !isOpen() || thread.isInterrupted();
  }

  /** Stops watching for interrupts. Must be called by the watched thread. */
  void stop() {
    try {
      end(true);
    } catch (AsynchronousCloseException interrupted) {
      // The thread has received the interrupt itself.
    }
  }

  @Override
  protected void implCloseChannel() {}
}
