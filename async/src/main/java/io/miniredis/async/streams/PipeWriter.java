package io.miniredis.async.streams;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.runInExecutor;

import io.miniredis.async.EventLoop;
import io.miniredis.async.Queue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the standard input of a {@link Subprocess}. {@link #write} never waits; {@link #drain}
 * waits until the process has taken everything.
 */
public final class PipeWriter implements AutoCloseable {
  private final Queue<byte[]> blocks = new Queue<>();
  private final OutputStream pipe;
  private final Executor threads;
  private final String taskName;
  private final EventLoop loop = EventLoop.getRunningLoop();
  private boolean copying;
  private boolean closed;
  private @Nullable IOException failure;

  PipeWriter(OutputStream pipe, Executor threads, String taskName) {
    this.pipe = pipe;
    this.threads = threads;
    this.taskName = taskName;
  }

  /** Starts the task that copies. It exists only while there is work, so none is left behind. */
  private void startCopying() {
    if (!copying) {
      loop.createTask(this::copy, taskName, null);
      copying = true;
    }
  }

  private void copy() {
    try {
      while (!blocks.empty()) {
        byte[] block = blocks.getNowait();
        try {
          inThread(
              () -> {
                pipe.write(block);
                pipe.flush();
                return true;
              });
        } finally {
          blocks.taskDone();
        }
      }
    } finally {
      copying = false;
      if (closed) {
        threads.execute(this::closePipe);
      }
    }
  }

  private void closePipe() {
    try {
      pipe.close();
    } catch (IOException broken) {
      // Each block was flushed, and drain() reports the failure of that.
    }
  }

  /** Runs {@code work} in another thread, because a full pipe blocks. */
  private void inThread(Callable<Boolean> work) {
    if (failure == null) {
      try {
        await(runInExecutor(threads, work), IOException.class);
      } catch (IOException problem) {
        failure = ConnectionErrors.of(problem);
      }
    }
  }

  /**
   * Sends a copy of {@code bytes}.
   *
   * @throws io.miniredis.async.QueueShutDown after {@link #close}
   */
  public void write(byte[] bytes) {
    blocks.putNowait(bytes.clone());
    startCopying();
  }

  /** Sends {@code text} in UTF-8. */
  public void write(String text) {
    write(text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Waits until the process has taken all bytes.
   *
   * @throws IOException if it has closed its input or has ended
   */
  public void drain() throws IOException {
    blocks.join();
    IOException problem = failure;
    if (problem != null) {
      throw problem;
    }
  }

  /** Ends the input after all bytes that were written. A second call does nothing. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      blocks.shutdown();
      if (!copying) {
        threads.execute(this::closePipe);
      }
    }
  }
}
