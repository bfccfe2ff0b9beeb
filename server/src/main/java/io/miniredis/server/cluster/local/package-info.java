/** Logs and a bus in memory, for a cluster within one JVM. */
@NullMarked
package io.miniredis.server.cluster.local;

import org.jspecify.annotations.NullMarked;
