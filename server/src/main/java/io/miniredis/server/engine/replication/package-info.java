/** The entries of a cluster group's log, and the leader's side of their commit. */
@NullMarked
package io.miniredis.server.engine.replication;

import org.jspecify.annotations.NullMarked;
