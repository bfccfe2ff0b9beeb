/** A group's log on SOFAJRaft, with admission of empty nodes and fast failover. */
@NullMarked
package io.miniredis.cluster.raft;

import org.jspecify.annotations.NullMarked;
