package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.MiniRedis;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/** A deployment with its baselines, its system properties, and the test that currently uses it. */
final class RunningDeployment {
  private final DataFiles dataFiles = new DataFiles();
  private final Supplier<Deployment> starter;
  private final boolean forOneTest;
  private final @Nullable Baselines baselines;
  private final Map<String, @Nullable String> replacedProperties = new LinkedHashMap<>();
  private final AtomicReference<@Nullable String> test = new AtomicReference<>();
  private volatile Deployment deployment;

  RunningDeployment(DeploymentFactory factory, boolean forOneTest) {
    this.forOneTest = forOneTest;
    try {
      starter = factory.starter().apply(dataFiles);
      deployment = starter.get();
      RunUsage.add(deployment);
    } catch (RuntimeException e) {
      dataFiles.close();
      throw e;
    }
    baselines = factory.reset() && !forOneTest ? new Baselines(this::broughtUp) : null;
    try {
      factory.systemProperties().forEach(this::set);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void set(String name, Function<Deployment, String> value) {
    String text = value.apply(deployment);
    if (text == null) {
      throw new IllegalArgumentException("the system property " + name + " has no value");
    }
    replacedProperties.put(name, System.setProperty(name, text));
  }

  Deployment deployment() {
    return deployment;
  }

  /** The deployment, after an outage that a test has left behind has ended. */
  Deployment broughtUp() {
    if (deployment instanceof MiniRedis server && server.isDown()) {
      server.bringUp(); // nodes are brought up by the reset
    }
    return deployment;
  }

  /** Whether a test has stopped the deployment for good. */
  boolean hasEnded() {
    return deployment.nodes().stream().noneMatch(node -> node.isRunning() || node.isDown());
  }

  /** The baselines; null if the deployment is not reset. */
  @Nullable Baselines baselines() {
    return baselines;
  }

  /** Resets the deployment for a class, if configured, and unless the class has begun already. */
  void beginClass(ExtensionContext context) {
    recover();
    if (baselines != null) {
      baselines.beginClass(context);
    }
  }

  /**
   * Resets the deployment for a test, if configured, and opens its check of faults, unless the test
   * has begun already.
   *
   * @throws IllegalStateException if another test is using it
   */
  void beginTest(ExtensionContext context) {
    FaultChecks.of(context).open(deployment);
    if (baselines == null) {
      return;
    }
    String id = context.getUniqueId();
    String other = test.compareAndExchange(null, id);
    if (other == null) {
      context
          .getStore(Namespace.create(RunningDeployment.class))
          .put(this, new Lease(this, () -> test.set(null)));
    } else if (!other.equals(id)) {
      throw new IllegalStateException(
          "two tests use one server at the same time, and it is reset before each: "
              + other
              + " and "
              + id
              + ". Give each test its own server (scope METHOD, or an instance field),"
              + " run them sequentially (@ResourceLock, @Execution), or disable the reset.");
    }
    baselines.beginTest(context);
  }

  /** Removes what the last test of a class has left, unless one of another class is running. */
  void endClass(ExtensionContext testClass) {
    if (baselines != null && test.get() == null && !hasEnded()) {
      baselines.endClass(testClass);
    }
  }

  /** Leaves a running deployment at the same address to the next test, whatever this one did. */
  synchronized void recover() {
    if (forOneTest) {
      return;
    }
    broughtUp();
    if (!hasEnded()) {
      return;
    }
    try {
      deployment.close(); // returns when a SHUTDOWN has finished, and the ports are free
    } finally {
      deployment = starter.get();
      RunUsage.add(deployment);
    }
  }

  /** Stops the deployment and restores the previous system properties. */
  void close() {
    replacedProperties.forEach((name, value) -> {
      if (value == null) {
        System.clearProperty(name);
      } else {
        System.setProperty(name, value);
      }
    });
    try {
      deployment.close();
    } finally {
      dataFiles.close();
    }
  }
}
