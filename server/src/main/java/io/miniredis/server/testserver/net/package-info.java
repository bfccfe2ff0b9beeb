/**
 * The implementation of {@link io.miniredis.server.faults.Faults}: a handler in front of each
 * connection.
 */
@NullMarked
package io.miniredis.server.testserver.net;

import org.jspecify.annotations.NullMarked;
