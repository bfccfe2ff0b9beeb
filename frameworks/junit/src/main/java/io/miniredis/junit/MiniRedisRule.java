package io.miniredis.junit;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.server.faults.FaultCheck;
import org.jspecify.annotations.Nullable;
import org.junit.rules.TestRule;
import org.junit.runner.Description;
import org.junit.runners.model.Statement;

/**
 * Starts and stops a test's server in JUnit 4.
 *
 * <pre>{@code
 * @ClassRule @Rule public static final MiniRedisRule redis = new MiniRedisRule();
 * }</pre>
 *
 * <p>With both annotations, the server runs for the class, and is reset before and after each test
 * to its state after {@code @BeforeClass}. With {@code @ClassRule} alone, the tests share their
 * data, as they do in a container. With {@code @Rule} alone, each test has a new server.
 *
 * <p>A fault that never fires fails the test, or without {@code @Rule} the class. The tests that
 * share a rule must not run concurrently.
 */
public final class MiniRedisRule implements TestRule {
  private final MiniRedis.Builder builder;
  private volatile @Nullable MiniRedis deployment;
  private @Nullable ServerSnapshot baseline; // of the running class, from its first test on
  private @Nullable ServerSnapshot lastSet;

  /** Creates a rule for a server on a free port, with a journal. */
  public MiniRedisRule() {
    this(MiniRedis.builder().journal());
  }

  /**
   * Creates a rule for a server with the options of a builder. Call its {@code journal()} for a
   * journal.
   */
  public MiniRedisRule(MiniRedis.Builder builder) {
    this.builder = builder;
  }

  /**
   * The running server.
   *
   * @throws IllegalStateException if the rule has not started, or has ended
   */
  public MiniRedis server() {
    return running();
  }

  /** The URI for clients: {@code redis://127.0.0.1:41234}, with the password if there is one. */
  public String uri() {
    return running().uri();
  }

  /** The IP address in {@link #uri}. */
  public String host() {
    return running().host();
  }

  /** The TCP port in {@link #uri}. */
  public int port() {
    return MiniRedisAddress.of(running()).port();
  }

  private MiniRedis running() {
    MiniRedis running = deployment;
    if (running == null) {
      throw new IllegalStateException(
          "Mini-Redis is not running. The field needs @ClassRule or @Rule, and starts after the"
              + " field initializers");
    }
    return running;
  }

  /** Called by JUnit. */
  @Override
  public Statement apply(Statement tests, Description description) {
    return new Statement() {
      @Override
      public void evaluate() throws Throwable {
        if (deployment == null) {
          runOnNewServer(tests);
        } else if (description.isTest()) {
          runTest(tests);
        } else {
          runClassOfSuite(tests);
        }
      }
    };
  }

  private void runOnNewServer(Statement tests) throws Throwable {
    MiniRedis started = builder.start();
    deployment = started;
    RunUsage.add(started);
    try {
      run(tests);
    } finally {
      deployment = null;
      baseline = null;
      lastSet = null;
      started.close();
    }
  }

  private void runTest(Statement test) throws Throwable {
    if (baseline == null) {
      MiniRedis server = broughtUp();
      baseline = server.baseline().filter(set -> !set.equals(lastSet)).orElseGet(server::snapshot);
    }
    ServerSnapshot ofClass = baseline;
    reset(ofClass);
    try {
      run(test);
    } finally {
      removeLeftovers(ofClass);
    }
  }

  /** Runs a class within a suite that has the same rule. */
  private void runClassOfSuite(Statement tests) throws Throwable {
    ServerSnapshot ofSuite = broughtUp().snapshot();
    lastSet = running().baseline().orElse(null);
    baseline = null;
    try {
      run(tests);
    } finally {
      if (baseline != null) { // else the rule is no @Rule, and tests share their data
        baseline = null;
        removeLeftovers(ofSuite);
      }
    }
  }

  private void removeLeftovers(ServerSnapshot snapshot) {
    if (broughtUp().isRunning()) {
      reset(snapshot);
    }
  }

  private void reset(ServerSnapshot snapshot) {
    lastSet = snapshot;
    broughtUp().setBaseline(snapshot);
    running().reset();
  }

  private MiniRedis broughtUp() {
    MiniRedis server = running();
    if (server.isDown()) {
      server.bringUp();
    }
    return server;
  }

  private void run(Statement tests) throws Throwable {
    FaultCheck check = running().checkFaults();
    try (check) {
      tests.evaluate();
    } catch (Throwable failure) {
      failure.addSuppressed(new AssertionError(FailureReport.textOf(running())));
      throw failure;
    }
  }
}
