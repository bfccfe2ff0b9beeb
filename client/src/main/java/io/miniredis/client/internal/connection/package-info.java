/**
 * Gets a command to the server that has its key, through failovers and lost connections. It knows
 * no command of the queue: a request brings its {@code CommandPolicy}.
 *
 * <p>Start with {@code Request}: a command, its reply and its retries. {@code RequestRouter} sends
 * it on the {@code NodeConnection} that all callers share, unless it blocks: a {@code
 * BlockingCommand} has a connection of its own. {@code Connections} owns all of this.
 *
 * <p>MOVED, ASK and READONLY are each a {@code RetryableError}. {@code Topology.onRetryableError}
 * learns the new master from it, and the request is sent again.
 */
@NullMarked
package io.miniredis.client.internal.connection;

import org.jspecify.annotations.NullMarked;
