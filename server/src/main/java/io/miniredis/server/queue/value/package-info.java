/**
 * Job queues, and the operations that change them. Their parts are in the subpackages. Only the
 * operations know the engine.
 */
@NullMarked
package io.miniredis.server.queue.value;

import org.jspecify.annotations.NullMarked;
