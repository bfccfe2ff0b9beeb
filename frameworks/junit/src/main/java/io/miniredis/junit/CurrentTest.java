package io.miniredis.junit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * The annotated class or test that runs on a thread. A framework may start its application before
 * our callbacks are called, depending on the order of the annotations, and finds the test here.
 */
final class CurrentTest implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  private static final ThreadLocal<@Nullable ExtensionContext> CURRENT = new ThreadLocal<>();

  private final @Nullable ExtensionContext outer = CURRENT.get();

  private CurrentTest() {}

  /** Makes a context the current one until JUnit closes its store. */
  static void enter(ExtensionContext context) {
    ExtensionContext.Store store = context.getStore(Namespace.create(CurrentTest.class));
    if (store.get(context.getUniqueId()) == null) {
      store.put(context.getUniqueId(), new CurrentTest());
      CURRENT.set(context);
    }
  }

  static @Nullable ExtensionContext get() {
    return CURRENT.get();
  }

  @Override
  public void close() {
    CURRENT.set(outer);
  }
}
