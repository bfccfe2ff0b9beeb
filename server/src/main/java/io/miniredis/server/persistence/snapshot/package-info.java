/** Writes the data of a running server as a snapshot, and loads one. {@code rdb} has the format. */
@NullMarked
package io.miniredis.server.persistence.snapshot;

import org.jspecify.annotations.NullMarked;
