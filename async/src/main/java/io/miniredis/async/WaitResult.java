package io.miniredis.async;

import java.util.Set;

/**
 * The result of {@link Async#wait}. Both sets keep the order of the arguments.
 *
 * @param <F> the type of the futures
 * @param done the futures that are done, including cancelled and failed ones
 * @param pending the others
 */
public record WaitResult<F extends Future<?>>(Set<F> done, Set<F> pending) {}
