/** How a queue is written to a snapshot, and hashed. */
@NullMarked
package io.miniredis.server.queue.value.format;

import org.jspecify.annotations.NullMarked;
