package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.testserver.usage.ClientUsage;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/**
 * How the servers of this JVM's test run were used, for the verdict at its end. It retains no
 * server, and loads no class of JUnit.
 *
 * <p>Quarkus loads tests with copies of our classes. They all share the list of the system class
 * loader, whose elements therefore have a type of the JDK: each answers to the name of a {@link
 * Fact}.
 */
final class RunUsage {
  static final List<Predicate<String>> SERVERS = sharedList();

  private enum Fact {
    HAD_CLIENT,
    NEEDS_CLIENT,
    ASSERTED_ABSENCE,
    EXECUTED_OR_INJECTED
  }

  enum Verdict {
    PASS,
    WARN,
    FAIL
  }

  private RunUsage() {}

  @SuppressWarnings("unchecked") // it is this very field, in another copy of the class
  private static List<Predicate<String>> sharedList() {
    try {
      Class<?> original = ClassLoader.getSystemClassLoader().loadClass(RunUsage.class.getName());
      if (original != RunUsage.class) {
        Field servers = original.getDeclaredField("SERVERS");
        servers.setAccessible(true);
        return (List<Predicate<String>>) servers.get(null);
      }
    } catch (ReflectiveOperationException e) {
      // the build tool has a class loader for the whole run, so this class is the original
    }
    return Collections.synchronizedList(new ArrayList<>());
  }

  /** Adds a deployment whose address the test hands to the application. */
  static void add(Deployment deployment) {
    add(deployment, false);
  }

  private static void add(Deployment deployment, boolean isInjected) {
    ClientUsage usage = ((ClientUsage.Source) deployment.nodes().get(0)).clientUsage();
    SERVERS.add(fact ->
        switch (Fact.valueOf(fact)) {
          case HAD_CLIENT -> usage.hasHadClient();
          case NEEDS_CLIENT -> usage.isRequired();
          case ASSERTED_ABSENCE -> usage.isRequired() && usage.hasAssertedAbsence();
          case EXECUTED_OR_INJECTED -> usage.isRequired() && (isInjected || usage.hasExecuted());
        });
  }

  /** Adds a deployment, perhaps again, whose address the application gets without the test. */
  static void addInjected(Deployment deployment) {
    add(deployment, true);
  }

  /**
   * Judges a run.
   *
   * @param isComplete whether all tests of the project are known to have passed on these servers
   */
  static Verdict judge(List<Predicate<String>> servers, boolean isComplete) {
    Predicate<Fact> any = fact -> servers.stream().anyMatch(server -> server.test(fact.name()));
    if (any.test(Fact.HAD_CLIENT) || !any.test(Fact.NEEDS_CLIENT)) {
      return Verdict.PASS;
    }
    boolean isPlausible = any.test(Fact.EXECUTED_OR_INJECTED) && !any.test(Fact.ASSERTED_ABSENCE);
    return isComplete && !isPlausible ? Verdict.FAIL : Verdict.WARN;
  }
}
