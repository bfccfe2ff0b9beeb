/**
 * Job queues: their data structures, file format and digest, and the operations that change them.
 * Only the operations know the engine.
 */
@NullMarked
package io.miniredis.server.queue.value;

import org.jspecify.annotations.NullMarked;
