/**
 * Java client for the job queues of Mini-Redis. {@link io.miniredis.client.MiniRedisQueues#connect}
 * returns a client; use a {@link io.miniredis.client.Queue} (blocking calls, for virtual threads),
 * its {@link io.miniredis.client.AsyncQueue} (futures), or a {@link io.miniredis.client.Worker}
 * that runs a handler.
 *
 * <p>Names and rules follow Python's {@code asyncio.Queue}. Consumers are remote and can fail, so a
 * delivered job is leased: it is delivered again unless it is acknowledged in time.
 *
 * <p>The records that describe the server's state, such as {@link io.miniredis.client.QueueInfo},
 * may gain components, and the enums constants. Read such a record by its accessors.
 */
@NullMarked
package io.miniredis.client;

import org.jspecify.annotations.NullMarked;
