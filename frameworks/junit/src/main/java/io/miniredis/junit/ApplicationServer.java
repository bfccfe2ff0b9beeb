package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The server, cluster or replication group of an application that a framework starts for a test. It
 * is public for the artifacts for Quarkus, Micronaut and Spring Boot only, which point the
 * application's clients to it. The annotations reset it as they reset any other server.
 */
public final class ApplicationServer {
  private static volatile @Nullable ApplicationServer shared;

  private final AnnotationDescriptor descriptor;
  private final RunningDeployment running;

  @MiniRedisTest
  private static final class DefaultOptions {}

  ApplicationServer(AnnotationDescriptor descriptor, RunningDeployment running) {
    this.descriptor = descriptor;
    this.running = running;
    RunUsage.addInjected(running.deployment());
  }

  /** Includes the server of a test without an annotation in the check for unused servers. */
  public static void addToRun(Deployment deployment) {
    RunUsage.addInjected(deployment);
  }

  /**
   * Returns the server of the annotated test that runs on this thread, for an application that
   * stops before the test's class ends. It is started if necessary, and JUnit stops it.
   *
   * @param testClass the class that starts the application; null if unknown. In a parallel run, a
   *     thread that waits for the tests of one class may run another class meanwhile
   * @return empty if no annotated test of that class runs on this thread
   */
  public static Optional<ApplicationServer> ofCurrentTest(@Nullable Class<?> testClass) {
    return Optional.ofNullable(CurrentTest.get())
        .filter(test ->
            testClass == null
                || Baselines.classesOf(test).stream()
                    .anyMatch(c -> c.getRequiredTestClass() == testClass))
        .flatMap(AnnotationExtension::connect);
  }

  /**
   * As {@link #ofCurrentTest}, if code of the annotated class, or code that it inherits, is among
   * the callers.
   */
  public static Optional<ApplicationServer> ofCallingTest() {
    ExtensionContext test = CurrentTest.get();
    if (test == null) {
      return Optional.empty();
    }
    Class<?> testClass = test.getRequiredTestClass();
    boolean isCalling =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(
                frames -> frames.anyMatch(f -> f.getDeclaringClass().isAssignableFrom(testClass)));
    return isCalling ? AnnotationExtension.connect(test) : Optional.empty();
  }

  /**
   * Starts the server of an application that several test classes share, one application at a time.
   * It has the options of the annotated test that runs on this thread, or else the default ones.
   * The caller {@linkplain #stopShared stops} it.
   */
  public static ApplicationServer startShared() {
    stopShared();
    ExtensionContext test = CurrentTest.get();
    AnnotationDescriptor descriptor =
        test == null
            ? AnnotationDescriptor.declaredBy(DefaultOptions.class).get(0)
            : AnnotationExtension.annotationsOf(test).get(0);
    ApplicationServer server = new ApplicationServer(descriptor, descriptor.factory().start());
    shared = server;
    return server;
  }

  /** Makes the data of the shared server its first baseline, unless it has one. */
  public static void sharedApplicationHasStarted() {
    ApplicationServer server = shared;
    Baselines baselines = server == null ? null : server.running.baselines();
    if (baselines != null) {
      baselines.takeFirst();
    }
  }

  /** Stops the shared server, if one is running. */
  public static void stopShared() {
    ApplicationServer server = shared;
    shared = null;
    if (server != null) {
      server.running.close();
    }
  }

  /** The {@code MiniRedis}, {@code EmbeddedCluster} or {@code EmbeddedReplicationGroup}. */
  public Object instance() {
    return running.deployment();
  }

  /** The address of the server, of the cluster's first node, or of the group's single endpoint. */
  public MiniRedisAddress address() {
    return MiniRedisAddress.of(running.deployment());
  }

  /** The server of an application that outlives a test class. */
  record OfSharedApplication(ApplicationFramework framework, AnnotationDescriptor descriptor)
      implements Provider {
    @Override
    public Class<?> type() {
      return descriptor.type();
    }

    /** The application of this class may not have started yet, so this is called again. */
    @Override
    public void beginClass(ExtensionContext testClass) {
      ApplicationServer server = shared;
      if (server != null) {
        server.running.beginClass(testClass);
      }
    }

    /** An application that has failed to start has no server. Its framework reports why. */
    @Override
    public void beginTest(ExtensionContext test) {
      if (shared != null) {
        running(test).beginTest(test);
      }
    }

    @Override
    public RunningDeployment running(ExtensionContext context) {
      ApplicationServer server = shared;
      if (server == null) {
        throw framework.notConnected(descriptor);
      }
      if (!server.descriptor.annotation().equals(descriptor.annotation())) {
        Class<?> first = server.descriptor.owner();
        throw descriptor.invalid(
            "this class shares its application with "
                + (first == DefaultOptions.class
                    ? "a class without the annotation"
                    : first.getName())
                + ", whose server has other options. Give both the same annotation, or give one"
                + " its own @TestProfile: see "
                + framework.guide());
      }
      return server.running;
    }

    @Override
    public void endClass(ExtensionContext testClass) {
      ApplicationServer server = shared;
      if (server != null) {
        server.running.endClass(testClass);
      }
    }

    @Override
    public void endTest(ExtensionContext test) {
      ApplicationServer server = shared;
      if (server != null) {
        server.running.recover();
      }
    }
  }
}
