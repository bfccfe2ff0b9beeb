package io.miniredis.client;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A server in a process of its own, which a test can kill. It persists every acknowledged write in
 * a folder, and loads existing data.
 */
final class ServerProcess {
  private final ChildProcess process;
  private final int port;

  /**
   * @param millis the wall-clock time at the start
   */
  ServerProcess(Path folder, long millis) {
    process =
        Launcher.java(ManagementFactory.getRuntimeMXBean().getInputArguments(), "-Xmx256m")
            .arguments("-cp", Launcher.CLASS_PATH, ServerProcess.class.getName(), folder, millis)
            .separateErrors()
            .start();
    port = Integer.parseInt(process.nextLine());
  }

  int port() {
    return port;
  }

  /** Lets time pass. */
  void advance(Duration time) {
    process.write("advance " + time.toMillis() + "\n");
  }

  /** Sets the wall clock forward or back; the time that has passed stays the same. */
  void setWallClock(long millis) {
    process.write("set " + millis + "\n");
  }

  /** Ends the process as {@code kill -9} does. */
  void kill() {
    process.kill();
  }

  public static void main(String[] arguments) throws IOException {
    SteeredClock clock = new SteeredClock();
    clock.wall.set(Long.parseLong(arguments[1]));
    MiniRedis server =
        MiniRedis.builder()
            .config("dir", arguments[0])
            .config("save", "")
            .config("appendonly", "yes")
            .config("appendfsync", "always")
            .port(0)
            .clock(clock)
            .start();
    System.out.println(server.port());
    BufferedReader steps =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String step = steps.readLine(); step != null; step = steps.readLine()) {
      String[] words = step.split(" ", 2);
      long millis = Long.parseLong(words[1]);
      if (words[0].equals("advance")) {
        clock.wall.addAndGet(millis);
        clock.passed.addAndGet(millis);
      } else {
        clock.wall.set(millis);
      }
    }
    Runtime.getRuntime().halt(0); // the test has ended
  }

  /** A clock whose wall time may jump. */
  private static final class SteeredClock implements Clock {
    final AtomicLong wall = new AtomicLong();
    final AtomicLong passed = new AtomicLong();

    @Override
    public long millis() {
      return wall.get();
    }

    @Override
    public long nanos() {
      return passed.get() * 1_000_000;
    }
  }
}
