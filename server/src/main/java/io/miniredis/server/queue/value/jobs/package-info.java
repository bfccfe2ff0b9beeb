/**
 * The jobs of a queue, and the structures that hold and order them, in memory and on disk. Groups,
 * flows and jobs on disk link to a job, and a job to them, so they share this package.
 */
@NullMarked
package io.miniredis.server.queue.value.jobs;

import org.jspecify.annotations.NullMarked;
