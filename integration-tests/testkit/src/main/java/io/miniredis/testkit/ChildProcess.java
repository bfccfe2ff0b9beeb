package io.miniredis.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * A process that a {@link Launcher} has started.
 *
 * <p>Its output goes to a temporary file, so it never blocks on a full pipe and never reaches the
 * console. Every wait has a limit. A wait that fails kills the process, and throws an {@link
 * AssertionError} with the output. A process that a test has not closed is killed, with its
 * descendants, when this JVM exits.
 */
public final class ChildProcess implements AutoCloseable {
  private static final int MIN_POLL_MILLIS = 3;
  private static final int MAX_POLL_MILLIS = 30;
  private static final int MAX_SHOWN_ARGUMENT = 200;

  private final Capture output = new Capture();
  private final Capture errors = new Capture();
  private final Thread shutdownHook = new Thread(this::kill);
  private final String command;
  private final Duration timeout;
  private final Process process;
  private int consumed; // characters of the output that were returned as lines

  private ChildProcess(ProcessBuilder builder, Duration timeout) throws IOException {
    this.timeout = timeout;
    command =
        builder.command().stream()
            .map(word -> word.length() > MAX_SHOWN_ARGUMENT ? "..." : word)
            .collect(Collectors.joining(" "));
    try {
      builder.redirectOutput(output.file.toFile()).redirectError(errors.file.toFile());
      process = builder.start();
    } catch (IOException e) {
      output.finish();
      errors.finish();
      throw e;
    }
  }

  static ChildProcess start(ProcessBuilder builder, Duration timeout) {
    ChildProcess child;
    try {
      child = new ChildProcess(builder, timeout);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    try {
      Runtime.getRuntime().addShutdownHook(child.shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      child.kill();
      throw shuttingDown;
    }
    return child;
  }

  public long pid() {
    return process.pid();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** The output so far; also after the process was closed. */
  public String output() {
    return output.text();
  }

  /** Waits for the next line of the output. For one thread at a time. */
  public String nextLine() {
    await("print a line", () -> output().indexOf('\n', consumed) >= 0);
    String line = output().substring(consumed).lines().findFirst().orElseThrow();
    consumed = output().indexOf('\n', consumed) + 1;
    return line;
  }

  /** Waits for the exit, and returns the lines that {@link #nextLine} has not returned. */
  public List<String> remainingLines() {
    awaitExit();
    return output().substring(consumed).lines().toList();
  }

  /** Writes to the standard input. */
  public ChildProcess write(String text) {
    try {
      process.getOutputStream().write(text.getBytes(UTF_8));
      process.getOutputStream().flush();
      return this;
    } catch (IOException e) {
      throw failure("does not read its input: " + e.getMessage());
    }
  }

  /** Ends the standard input. */
  public void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      throw failure("does not read its input: " + e.getMessage());
    }
  }

  /** Waits until the output contains a text. */
  public ChildProcess awaitOutput(String text) {
    return await("print \"" + text + "\"", () -> output().contains(text));
  }

  /**
   * Waits for a condition, and fails at once if the process exits without it.
   *
   * @param action what the process should do, for the failure message: "accept connections"
   */
  public ChildProcess await(String action, BooleanSupplier condition) {
    long start = System.nanoTime();
    boolean hasExited = false;
    while (!condition.getAsBoolean()) {
      if (hasExited) {
        throw failure("exited with status " + process.exitValue() + " and did not " + action);
      }
      if (System.nanoTime() - start > timeout.toNanos()) {
        throw failure("did not " + action + " within " + timeout.toMillis() + " ms");
      }
      long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      hasExited = exitsWithin(Math.min(MIN_POLL_MILLIS + waitedMillis / 32, MAX_POLL_MILLIS));
    }
    return this;
  }

  /** Waits for the exit, and returns the exit status. */
  public int awaitExit() {
    if (!exitsWithin(timeout.toMillis())) {
      throw failure("did not exit within " + timeout.toMillis() + " ms");
    }
    return process.exitValue();
  }

  /** Waits for the exit, and fails unless it has this status. */
  public void awaitExit(int expected) {
    if (awaitExit() != expected) {
      throw failure("exited with status " + process.exitValue() + " instead of " + expected);
    }
  }

  /** Sends SIGTERM, and does not wait. */
  public ChildProcess terminate() {
    process.toHandle().destroy(); // Process.destroy would also end the input
    return this;
  }

  /** Sends a signal, such as {@code STOP}, with the {@code kill} of a POSIX shell. */
  public void signal(String name) {
    Launcher.of("/bin/sh", "-c", "kill -" + name + " " + pid()).run();
  }

  /** Sends SIGKILL to the process and its descendants, and waits for its exit. */
  public void kill() {
    List<ProcessHandle> descendants = isAlive() ? process.descendants().toList() : List.of();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    awaitKilled();
    output.finish();
    errors.finish();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      // the hook runs, or has run
    }
  }

  /** The same as {@link #kill}. */
  @Override
  public void close() {
    kill();
  }

  /** {@link Process#onExit} would need a thread of the common pool, which a test may block. */
  private void awaitKilled() {
    boolean isInterrupted = false;
    while (isAlive()) {
      try {
        process.waitFor();
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean exitsWithin(long millis) {
    try {
      return process.waitFor(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("was killed because the test was interrupted");
    }
  }

  private AssertionError failure(String problem) {
    kill();
    return new AssertionError("`" + command + "` " + problem + ":\n" + output() + errors.text());
  }

  /** One stream of the process: in a file until the process is closed, then in memory. */
  private static final class Capture {
    final Path file;
    private String text = "";
    private boolean isFinished;

    Capture() throws IOException {
      file = Files.createTempFile("child-process", ".log");
    }

    synchronized String text() {
      if (!isFinished) {
        try {
          text = new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return text;
    }

    synchronized void finish() {
      text = text();
      isFinished = true;
      if (!file.toFile().delete() && Files.exists(file)) {
        file.toFile().deleteOnExit(); // on Windows, a descendant may still have it open
      }
    }
  }
}
