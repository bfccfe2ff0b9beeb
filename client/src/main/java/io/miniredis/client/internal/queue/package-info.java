/**
 * The client and its queues: everything that a caller does without a worker, such as puts, gets,
 * declarations and administration. {@code ClientState} has what the queues of a client share.
 *
 * <p>Start with {@code DefaultAsyncQueue}, which turns each call into a request. A put passes the
 * interceptors in {@code DefaultPut}, and waits for room in {@code PendingPuts}. {@code PutCommand}
 * has its syntax and its options.
 *
 * <p>This layer knows workers only through {@code WorkerRegistry}. The Spring Boot starter starts
 * at {@code FrameworkSupport}, and implements {@code FrameworkHooks}.
 */
@NullMarked
package io.miniredis.client.internal.queue;

import org.jspecify.annotations.NullMarked;
