package io.miniredis.junit;

import org.testng.IExecutionListener;

/**
 * Starts the servers of a whole test run with TestNG, if the properties {@code mini-redis.run.*}
 * ask for any. It is public for the {@code ServiceLoader} only.
 */
public final class RunExecutionListener implements IExecutionListener {
  /** Called by TestNG. */
  public RunExecutionListener() {}

  @Override
  public void onExecutionStart() {
    RunServers.OF_THIS_JVM.beginRun();
  }

  @Override
  public void onExecutionFinish() {
    RunServers.OF_THIS_JVM.endRun();
  }
}
