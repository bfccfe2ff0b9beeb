package io.miniredis.server.testserver.net;

import static java.util.stream.Collectors.joining;

import io.miniredis.server.faults.FaultCheck;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the calls of the fault API that have had no effect yet, for a {@link FaultCheck}. The
 * nodes of an embedded cluster share one, which outlives their restarts. Thread-safe.
 */
public final class FaultTracker {
  private final List<Check> checks = new ArrayList<>(); // the open ones, the oldest first
  private final List<Expectation> unmet = new ArrayList<>();

  /** A fault that must fire, or a selection that must be given an effect. */
  final class Expectation {
    private final String complaint;
    private final Throwable origin = new Throwable("the call that had no effect");
    private final @Nullable Check owner;
    private volatile boolean isSettled;
    private volatile boolean isHopeless;

    private Expectation(String complaint, @Nullable Check owner) {
      this.complaint = complaint;
      this.owner = owner;
    }

    /** It has been met, or no longer needs to be. */
    void settle() {
      if (!isSettled) {
        isSettled = true;
        synchronized (FaultTracker.this) {
          unmet.remove(this);
        }
      }
    }

    /** It can no longer be met. */
    void abandon() {
      isHopeless = true;
    }
  }

  /** Opens a check for the current thread. */
  public synchronized FaultCheck openCheck() {
    Check check = new Check();
    checks.add(check);
    return check;
  }

  synchronized Expectation expect(String complaint) {
    Check owner = null;
    for (Check check : checks) {
      if (check.thread.equals(Thread.currentThread())) {
        owner = check;
      }
    }
    if (owner == null && checks.stream().map(check -> check.thread).distinct().count() == 1) {
      owner = checks.get(checks.size() - 1); // one test, which has handed work to this thread
    }
    Expectation expectation = new Expectation(complaint, owner);
    if (owner != null || checks.isEmpty()) { // else it may be of any of the concurrent tests
      unmet.add(expectation);
    }
    return expectation;
  }

  private synchronized List<Expectation> end(Check check) {
    if (!checks.remove(check)) {
      return List.of();
    }
    List<Expectation> failed =
        unmet.stream()
            .filter(each -> each.owner == null ? each.isHopeless : check.equals(each.owner))
            .toList();
    unmet.removeAll(failed);
    return failed;
  }

  private final class Check implements FaultCheck {
    private final Thread thread = Thread.currentThread();

    @Override
    public void close() {
      List<Expectation> failed = end(this);
      if (!failed.isEmpty()) {
        throw new AssertionError(
            failed.stream().map(Check::describe).collect(joining("\n")), failed.get(0).origin);
      }
    }

    private static String describe(Expectation failed) {
      return failed.owner != null
          ? failed.complaint
          : failed.complaint
              + " It was set before this test, and a reset ends all faults: set it in the test.";
    }
  }
}
