/** A queue's options, and the limits that a job may have of its own. */
@NullMarked
package io.miniredis.server.queue.value.options;

import org.jspecify.annotations.NullMarked;
