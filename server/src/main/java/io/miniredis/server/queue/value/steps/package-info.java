/** What a suspended job waits for: a time, a message, or its children. */
@NullMarked
package io.miniredis.server.queue.value.steps;

import org.jspecify.annotations.NullMarked;
