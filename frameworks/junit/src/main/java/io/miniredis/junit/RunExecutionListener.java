package io.miniredis.junit;

import io.miniredis.protocol.Docs;
import org.testng.IExecutionListener;
import org.testng.ISuite;
import org.testng.ISuiteListener;
import org.testng.ITestNGMethod;

/**
 * Starts the servers of a whole test run with TestNG, if the properties {@code mini-redis.run.*}
 * ask for any, and refuses the annotations, which TestNG would ignore. It is public for the {@code
 * ServiceLoader} only.
 */
public final class RunExecutionListener implements IExecutionListener, ISuiteListener {
  /** Called by TestNG. */
  public RunExecutionListener() {}

  @Override
  public void onExecutionStart() {
    RunServers.OF_THIS_JVM.beginRun();
  }

  @Override
  public void onStart(ISuite suite) {
    for (ITestNGMethod test : suite.getAllMethods()) {
      ServerAnnotations.refuse(
          test.getRealClass(),
          "Remove it, and start a server with MiniRedis.start(): see "
              + Docs.URL
              + "docs/guides/test-runners.md");
    }
  }

  @Override
  public void onExecutionFinish() {
    RunServers.OF_THIS_JVM.endRun();
  }
}
