package io.miniredis.async;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Contexts and callbacks that are exited in reverse order when the stack is exited. An exception of
 * one does not skip the others.
 *
 * <pre>{@code
 * with(new AsyncExitStack(), stack -> {
 *   for (Address address : addresses) {
 *     connections.add(stack.enterAsyncContext(connectionTo(address)));
 *   }
 *   ...
 * });
 * }</pre>
 */
public final class AsyncExitStack implements AsyncContext<AsyncExitStack> {
  private final Deque<Exit> exits = new ArrayDeque<>();

  /** The exit of one entry; same contract as {@link AsyncContext#aexit}. */
  @FunctionalInterface
  public interface Exit {
    /**
     * Exits the entry.
     *
     * @return true to suppress {@code problem}
     * @throws Exception replaces {@code problem}
     */
    boolean exit(@Nullable Throwable problem) throws Exception;
  }

  /** Enters {@code context}, which is exited with the stack, and returns its value. */
  public <T extends @Nullable Object> T enterAsyncContext(AsyncContext<T> context) {
    T entered = Async.await(context::aenter);
    exits.push(context::aexit);
    return entered;
  }

  /** Calls {@code exit} when the stack is exited. */
  public void pushAsyncExit(Exit exit) {
    exits.push(exit);
  }

  /**
   * Runs {@code callback} when the stack is exited. It neither gets nor suppresses the exception.
   */
  public void pushAsyncCallback(AsyncRunnable callback) {
    exits.push(problem -> {
      callback.run();
      return false;
    });
  }

  /** Moves all entries to a new stack; exiting this one then exits none of them. */
  public AsyncExitStack popAll() {
    AsyncExitStack taken = new AsyncExitStack();
    taken.exits.addAll(exits);
    exits.clear();
    return taken;
  }

  /** Exits all entries now. */
  public void aclose() {
    aexit(null);
  }

  @Override
  public AsyncExitStack aenter() {
    return this;
  }

  @Override
  public boolean aexit(@Nullable Throwable problem) {
    Throwable pending = problem;
    for (Exit exit = exits.poll(); exit != null; exit = exits.poll()) {
      try {
        if (exit.exit(pending)) {
          pending = null;
        }
      } catch (Throwable worse) {
        pending = SneakyThrow.withSuppressed(pending, worse);
      }
    }
    if (pending != null && pending != problem) {
      throw SneakyThrow.rethrow(pending);
    }
    return problem != null && pending == null;
  }
}
