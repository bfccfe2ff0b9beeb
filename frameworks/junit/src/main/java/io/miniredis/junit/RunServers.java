package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The servers of a whole test run. It loads no class of JUnit, since TestNG uses it too.
 *
 * <p>A JVM that was started for the tests keeps them until it exits: shutdown hooks, such as that
 * of Spring's cached contexts, still send commands after the last test. A build tool that loads the
 * tests into its own JVM lives on, and may start forks next, so there they stop with the run.
 */
final class RunServers {
  static final RunServers OF_THIS_JVM =
      new RunServers(
          RunProperties::ofThisJvm,
          RunServers.class.getClassLoader() == ClassLoader.getSystemClassLoader());

  private final Supplier<RunProperties> properties;
  private final boolean untilExit;
  private final List<Deployment> running = new ArrayList<>();
  private final DataFiles files = new DataFiles();
  private int runs; // one may contain another: TestNG on the JUnit Platform

  RunServers(Supplier<RunProperties> properties, boolean untilExit) {
    this.properties = properties;
    this.untilExit = untilExit;
  }

  /**
   * Starts the servers, unless they run.
   *
   * @throws IllegalStateException if one does not start; none runs then
   */
  synchronized void beginRun() {
    if (running.isEmpty()) {
      try {
        properties.get().starters(files).forEach(starter -> running.add(starter.get()));
        running.forEach(RunUsage::addInjected); // they are at the application's own address
      } catch (RuntimeException e) {
        stop();
        throw new IllegalStateException(
            "Mini-Redis failed to start for the test run (mini-redis.run.*), so no test runs: "
                + e.getMessage()
                + (isPortTaken(e)
                    ? ". The tests would have reached that process. If it is another JVM of this"
                        + " build, run one fork at a time"
                    : ""),
            e);
      }
    }
    runs++;
  }

  private static boolean isPortTaken(Throwable failure) {
    return failure instanceof BindException
        || (failure.getCause() != null && isPortTaken(failure.getCause()));
  }

  synchronized void endRun() {
    runs--;
    if (runs == 0 && !untilExit) {
      stop();
    }
  }

  private void stop() {
    try (files) {
      while (!running.isEmpty()) {
        running.remove(0).close();
      }
    } catch (Exception e) {
      throw new IllegalStateException("Mini-Redis failed to stop after the test run", e);
    }
  }
}
