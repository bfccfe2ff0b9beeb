/** Job queues: states, leases, delays, priorities and repetition. */
@NullMarked
package io.miniredis.server.queue.value;

import org.jspecify.annotations.NullMarked;
