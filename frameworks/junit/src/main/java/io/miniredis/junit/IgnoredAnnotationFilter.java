package io.miniredis.junit;

import io.miniredis.protocol.Docs;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Locale;
import org.junit.platform.commons.JUnitException;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Fails a run in which another engine than JUnit Jupiter would run an annotated class, and so
 * ignore the annotation. It is public for the {@code ServiceLoader} only.
 */
public final class IgnoredAnnotationFilter implements PostDiscoveryFilter {
  /** Called by the JUnit Platform. */
  public IgnoredAnnotationFilter() {}

  /** An exception here fails the run, whereas that of a TestExecutionListener is only logged. */
  @Override
  public FilterResult apply(TestDescriptor test) {
    String engine = engineOf(test);
    TestSource source = test.getSource().orElse(null);
    if (!engine.equals("junit-jupiter")) {
      if (source instanceof ClassSource type) {
        refuseAnnotations(type.getClassName(), engine);
      } else if (source instanceof MethodSource method) {
        refuseAnnotations(method.getClassName(), engine);
      }
    }
    return FilterResult.included(null);
  }

  /** The innermost engine: that of a suite contains others. */
  private static String engineOf(TestDescriptor test) {
    String engine = "";
    for (UniqueId.Segment segment : test.getUniqueId().getSegments()) {
      if (segment.getType().equals("engine")) {
        engine = segment.getValue();
      }
    }
    return engine;
  }

  private static void refuseAnnotations(String className, String engine) {
    List<Annotation> found;
    try {
      found = ServerAnnotations.of(ClassSource.from(className).getJavaClass());
    } catch (JUnitException | LinkageError e) {
      return; // some engines put other names there, such as that of a feature file
    }
    if (!found.isEmpty()) {
      throw new JUnitException(
          "@"
              + found.get(0).annotationType().getSimpleName()
              + " of "
              + className
              + " would have no effect: it needs JUnit Jupiter, but the engine '"
              + engine
              + "' runs this class. "
              + advice(engine.toLowerCase(Locale.ROOT)));
    }
  }

  private static String advice(String engine) {
    if (engine.equals("junit-platform-suite")) {
      return "Move it to the test classes of the suite";
    }
    return "Remove it, and start a server with MiniRedis.start(): see "
        + Docs.URL
        + "docs/guides/test-runners.md";
  }
}
