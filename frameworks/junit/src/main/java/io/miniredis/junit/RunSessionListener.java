package io.miniredis.junit;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Starts the servers of a whole test run on the JUnit Platform, if the properties {@code
 * mini-redis.run.*} ask for any. It is public for the {@code ServiceLoader} only.
 */
public final class RunSessionListener implements LauncherSessionListener {
  /** Called by the JUnit Platform. */
  public RunSessionListener() {}

  /** An exception here fails the run, whereas that of a TestExecutionListener is only logged. */
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    RunServers.OF_THIS_JVM.beginRun();
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    RunServers.OF_THIS_JVM.endRun();
  }
}
