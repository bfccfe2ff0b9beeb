/** Forwards published messages to the other nodes. */
@NullMarked
package io.miniredis.server.cluster.pubsub;

import org.jspecify.annotations.NullMarked;
