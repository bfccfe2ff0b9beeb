/** Graceful shutdown: waits for replicas, drains the clients, and saves the data. */
@NullMarked
package io.miniredis.server.shutdown;

import org.jspecify.annotations.NullMarked;
