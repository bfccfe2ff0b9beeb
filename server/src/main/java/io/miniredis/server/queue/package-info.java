/**
 * The job queue, as an extension that is always present. docs/internals/queue.md has its design.
 */
@NullMarked
package io.miniredis.server.queue;

import org.jspecify.annotations.NullMarked;
