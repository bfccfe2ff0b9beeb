package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.ServerSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * The states to which a server, a replication group or a cluster returns before classes and tests.
 *
 * <p>The first baseline is the state in which the first class finds the server: after its start, or
 * after that of its Spring context. Each class begins with it, and a nested class with the baseline
 * of the enclosing one. A class's own baseline is taken when its first test or nested class begins,
 * so after {@code @BeforeAll}. A baseline that {@code @BeforeAll} sets on the server replaces all
 * of these; one that a test sets ends with it.
 */
final class Baselines {
  private final Namespace namespace = Namespace.create(Baselines.class, this);
  private final Supplier<Deployment> deployment;
  private @Nullable ServerSnapshot first;
  private @Nullable ServerSnapshot lastSet;
  private boolean isPastSetUp; // since the last reset

  /** The baseline of a class that has begun. */
  private static final class OfClass {
    @Nullable ServerSnapshot snapshot;
    @Nullable ServerSnapshot basis; // the first baseline when the snapshot was taken
    boolean hasEnded;
  }

  /**
   * @param deployment returns the running one, which is another one after a test has stopped it
   */
  Baselines(Supplier<Deployment> deployment) {
    this.deployment = deployment;
  }

  /** The contexts of the class of a test and of its enclosing classes, the outermost first. */
  static List<ExtensionContext> classesOf(ExtensionContext context) {
    List<ExtensionContext> classes = new ArrayList<>();
    for (ExtensionContext c = context; c != null; c = c.getParent().orElse(null)) {
      if (c.getTestClass().isPresent() && c.getTestMethod().isEmpty()) {
        classes.add(0, c);
      }
    }
    return classes;
  }

  /** Resets the server for a class, unless the class has begun already. */
  synchronized void beginClass(ExtensionContext context) {
    List<ExtensionContext> classes = classesOf(context);
    begin(classes, classes.size() - 1);
  }

  /** Resets the server for a test, unless the test has begun already. */
  synchronized void beginTest(ExtensionContext test) {
    ExtensionContext.Store store = test.getStore(namespace);
    if (store.get(test.getUniqueId()) == null) {
      List<ExtensionContext> classes = classesOf(test);
      reset(baseline(classes, classes.size() - 1));
      isPastSetUp = true;
      store.put(test.getUniqueId(), true);
    }
  }

  /** Resets the server for the {@code @AfterAll} methods of a class, before the first of them. */
  synchronized void endClass(ExtensionContext testClass) {
    OfClass own = find(testClass);
    if (own != null && own.snapshot != null && !own.hasEnded) {
      own.hasEnded = true;
      List<ExtensionContext> classes = classesOf(testClass);
      reset(baseline(classes, classes.size() - 1));
      isPastSetUp = true;
    }
  }

  /** Takes the first baseline now, unless there is one. */
  synchronized void takeFirst() {
    first();
  }

  /** Takes the first baseline again, now that a Spring context has started on the server. */
  synchronized void retake() {
    first = deployment.get().snapshot();
    lastSet = deployment.get().baseline().orElse(null);
  }

  /** Gives a class that has begun on another server the baseline that it had there. */
  synchronized void continueClass(ExtensionContext testClass, ServerSnapshot snapshot) {
    if (find(testClass) == null) {
      OfClass own = add(testClass);
      own.basis = first();
      own.snapshot = snapshot;
    }
  }

  /** The current state of the server. */
  ServerSnapshot snapshot() {
    return deployment.get().snapshot();
  }

  private OfClass begin(List<ExtensionContext> classes, int depth) {
    OfClass own = find(classes.get(depth));
    if (own == null) {
      reset(depth == 0 ? first() : baseline(classes, depth - 1));
      own = add(classes.get(depth));
    }
    return own;
  }

  private ServerSnapshot baseline(List<ExtensionContext> classes, int depth) {
    OfClass own = begin(classes, depth);
    ServerSnapshot basis = first();
    if (own.snapshot == null) {
      initialize(classes.get(depth).getRequiredTestClass());
      own.snapshot = deployment.get().snapshot();
      own.basis = basis;
    }
    return own.basis == basis ? own.snapshot : basis;
  }

  /** Static initializers run once, so their data belongs to the baseline of their class. */
  private static void initialize(Class<?> testClass) {
    try {
      Class.forName(testClass.getName(), true, testClass.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  private ServerSnapshot first() {
    ServerSnapshot set = deployment.get().baseline().orElse(null);
    if (!isPastSetUp && set != null && !set.equals(lastSet)) {
      first = set;
      lastSet = set;
    }
    if (first == null) {
      first = deployment.get().snapshot();
    }
    return first;
  }

  private void reset(ServerSnapshot snapshot) {
    lastSet = snapshot;
    isPastSetUp = false;
    Deployment running = deployment.get();
    running.setBaseline(snapshot);
    running.reset();
  }

  private @Nullable OfClass find(ExtensionContext testClass) {
    return testClass.getStore(namespace).get(testClass.getUniqueId(), OfClass.class);
  }

  private OfClass add(ExtensionContext testClass) {
    OfClass own = new OfClass();
    testClass.getStore(namespace).put(testClass.getUniqueId(), own);
    return own;
  }
}
