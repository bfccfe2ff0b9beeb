/** The files of a Raft member: its log, snapshots, identity, term and vote. */
@NullMarked
package io.miniredis.cluster.storage;

import org.jspecify.annotations.NullMarked;
