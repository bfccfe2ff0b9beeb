/** Assembles a server from the core and its features, and starts it: see {@code Server.start}. */
@NullMarked
package io.miniredis.server.wiring;

import org.jspecify.annotations.NullMarked;
