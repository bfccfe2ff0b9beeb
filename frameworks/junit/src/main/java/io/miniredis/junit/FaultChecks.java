package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.faults.FaultCheck;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/** The {@link FaultCheck}s of one test, as a value of its store: see {@link Lease}. */
final class FaultChecks implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  private final Map<Deployment, FaultCheck> open = new IdentityHashMap<>();

  static FaultChecks of(ExtensionContext test) {
    return test.getStore(Namespace.create(FaultChecks.class))
        .getOrComputeIfAbsent(test.getUniqueId(), id -> new FaultChecks(), FaultChecks.class);
  }

  /** A second call for the same deployment has no effect. */
  void open(Deployment deployment) {
    open.computeIfAbsent(deployment, Deployment::checkFaults);
  }

  /** Fails the test if a fault has not fired. One that has failed or was aborted stays so. */
  void verify(ExtensionContext test) {
    Throwable outcome = test.getExecutionException().orElse(null);
    AssertionError failure = end(outcome == null);
    if (failure != null) {
      if (outcome == null) {
        throw failure;
      }
      outcome.addSuppressed(failure);
    }
  }

  private @Nullable AssertionError end(boolean withReport) {
    AssertionError first = null;
    for (Map.Entry<Deployment, FaultCheck> check : open.entrySet()) {
      try {
        check.getValue().close();
      } catch (AssertionError e) {
        if (withReport) {
          FailureReport.attach(e, check.getKey());
        }
        if (first == null) {
          first = e;
        } else {
          first.addSuppressed(e);
        }
      }
    }
    return first;
  }

  /** After a constructor has failed, which is the test's outcome then. */
  @Override
  public void close() {
    end(false);
  }
}
