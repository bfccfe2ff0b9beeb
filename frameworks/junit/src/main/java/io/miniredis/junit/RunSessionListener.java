package io.miniredis.junit;

import io.miniredis.protocol.Docs;
import io.miniredis.server.testserver.usage.ClientUsage;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Starts the servers of a whole test run on the JUnit Platform, if the properties {@code
 * mini-redis.run.*} ask for any, and judges at the end of the run whether its servers were used. It
 * is public for the {@code ServiceLoader} only.
 */
public final class RunSessionListener implements LauncherSessionListener {
  private static final AtomicInteger OPEN_SESSIONS = new AtomicInteger(); // a test may launch tests
  private static final Outcomes OUTCOMES = new Outcomes();

  private static final class Outcomes implements TestExecutionListener {
    volatile boolean haveAllPassed = true;
    volatile boolean awaitVerdict;

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
      haveAllPassed = false;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      awaitVerdict = true;
      if (result.getStatus() != TestExecutionResult.Status.SUCCESSFUL) {
        haveAllPassed = false;
      }
    }
  }

  /** Called by the JUnit Platform. */
  public RunSessionListener() {}

  /** An exception here fails the run, whereas that of a TestExecutionListener is only logged. */
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    RunServers.OF_THIS_JVM.beginRun();
    OPEN_SESSIONS.incrementAndGet();
    session.getLauncher().registerTestExecutionListeners(OUTCOMES);
  }

  @Override
  public void launcherSessionClosed(LauncherSession session) {
    RunServers.OF_THIS_JVM.endRun();
    if (OPEN_SESSIONS.decrementAndGet() == 0 && OUTCOMES.awaitVerdict) {
      OUTCOMES.awaitVerdict = false;
      judge();
    }
  }

  private static void judge() {
    boolean isComplete = OUTCOMES.haveAllPassed && SurefireFork.hasAllTests();
    RunUsage.Verdict verdict = RunUsage.judge(List.copyOf(RunUsage.SERVERS), isComplete);
    if (verdict == RunUsage.Verdict.FAIL) {
      throw new AssertionError(ClientUsage.UNUSED);
    }
    if (verdict == RunUsage.Verdict.WARN) { // the tests may have no logger
      System.err.println(
          "Mini-Redis warning: no client has connected to a test server in this run. If these tests"
              + " should use Redis, check the application's address. See "
              + Docs.URL
              + "docs/reference/testing.md#unused-servers");
    }
  }
}
