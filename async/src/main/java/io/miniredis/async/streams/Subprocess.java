package io.miniredis.async.streams;

import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.runInExecutor;
import static io.miniredis.async.Async.shield;
import static io.miniredis.async.Async.wrapFuture;

import io.miniredis.async.Async;
import io.miniredis.async.Awaitable;
import io.miniredis.async.Event;
import io.miniredis.async.EventLoop;
import io.miniredis.async.Future;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs beside the loop, with streams for its input and output. Awaiting it returns
 * its exit code.
 *
 * <pre>{@code
 * try (Subprocess sort = Subprocess.exec("sort")) {
 *   String sorted = sort.communicate("b\na\n").stdout();
 * }
 * }</pre>
 *
 * <p>A process blocks when nobody reads its output: read both streams, use {@link #communicate}, or
 * redirect them with a {@link ProcessBuilder}.
 */
public final class Subprocess implements Awaitable<Integer>, AutoCloseable {
  private static final int BLOCK = 64 * 1024;

  /** Pipes block, so each one that is in use needs a thread. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("async-pipe-", 0).factory());

  private final Process process;
  private final EventLoop loop = EventLoop.getRunningLoop();

  private final Future<Process> exit;
  private final PipeWriter stdin;
  private final StreamReader stdout;
  private final StreamReader stderr;
  private final Event stdoutRoom = new Event();
  private final Event stderrRoom = new Event();
  private boolean closed;

  private Subprocess(Process process) {
    this.process = process;
    this.exit = wrapFuture(process.onExit());
    this.stdin = new PipeWriter(process.getOutputStream(), THREADS, "stdin of " + process.pid());
    this.stdout = reader(process.getInputStream(), stdoutRoom, "stdout of ");
    this.stderr = reader(process.getErrorStream(), stderrRoom, "stderr of ");
  }

  /** Starts {@code command}: the program and its arguments. */
  public static Subprocess exec(String... command) throws IOException {
    return start(new ProcessBuilder(command));
  }

  /** Starts {@code command} in the shell {@code /bin/sh}. */
  public static Subprocess shell(String command) throws IOException {
    return exec("/bin/sh", "-c", command);
  }

  /** Starts the program of {@code builder}, with its directory, environment and redirections. */
  public static Subprocess start(ProcessBuilder builder) throws IOException {
    EventLoop.getRunningLoop();
    return new Subprocess(builder.start());
  }

  private StreamReader reader(InputStream pipe, Event room, String name) {
    room.set();
    StreamReader reader =
        new StreamReader(
            loop,
            StreamReader.DEFAULT_LIMIT,
            on -> {
              if (on) {
                room.set();
              } else {
                room.clear();
              }
            });
    loop.createTask(() -> copy(pipe, reader, room), name + process.pid(), null);
    return reader;
  }

  /** Copies {@code pipe} to {@code reader} while that has room. */
  private void copy(InputStream pipe, StreamReader reader, Event room) {
    byte[] block = new byte[BLOCK];
    try {
      for (int size = 0; size >= 0; size = read(pipe, block)) {
        reader.feed(Arrays.copyOf(block, size));
        if (closed) {
          throw new IOException("the subprocess was closed before its output was read");
        }
        room.await();
      }
      reader.feedEof();
    } catch (IOException problem) {
      reader.fail(problem);
    }
  }

  private int read(InputStream pipe, byte[] block) throws IOException {
    return Async.await(runInExecutor(THREADS, () -> pipe.read(block)), IOException.class);
  }

  /** The process's standard input. Close it to end the input. */
  public PipeWriter stdin() {
    return stdin;
  }

  /** The process's standard output. */
  public StreamReader stdout() {
    return stdout;
  }

  /** The process's error output. */
  public StreamReader stderr() {
    return stderr;
  }

  /** Waits until the process has ended, and returns its exit code. (Python's {@code wait()}.) */
  @Override
  public Integer await() {
    return shield(exit).await().exitValue();
  }

  /** The exit code, null while the process runs. */
  public @Nullable Integer returnCode() {
    return process.isAlive() ? null : process.exitValue();
  }

  /** The process id. */
  public long pid() {
    return process.pid();
  }

  /**
   * The output of a process that has ended, in UTF-8.
   *
   * @param returnCode the exit code
   * @param stdout the standard output
   * @param stderr the error output
   */
  public record Output(int returnCode, String stdout, String stderr) {}

  /** Sends {@code input}, reads all output, and waits for the end of the process. */
  public Output communicate(String input) throws IOException {
    stdin.write(input);
    stdin.close();
    List<byte[]> outputs =
        Async.await(gather(() -> stdout.read(), () -> stderr.read()), IOException.class);
    return new Output(await(), text(outputs.get(0)), text(outputs.get(1)));
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Asks the process to end (SIGTERM). */
  public void terminate() {
    process.toHandle().destroy();
  }

  /** Ends the process at once (SIGKILL). */
  public void kill() {
    process.toHandle().destroyForcibly();
  }

  /** Kills the process if it still runs. Read its output before. */
  @Override
  public void close() {
    stdin.close();
    kill();
    closed = true;
    stdoutRoom.set();
    stderrRoom.set();
  }

  @Override
  public String toString() {
    return "<Subprocess " + pid() + (process.isAlive() ? "" : " returnCode=" + returnCode()) + ">";
  }
}
