/** What a queue remembers of the jobs that have ended: outcomes, IDs and revoked leases. */
@NullMarked
package io.miniredis.server.queue.value.history;

import org.jspecify.annotations.NullMarked;
