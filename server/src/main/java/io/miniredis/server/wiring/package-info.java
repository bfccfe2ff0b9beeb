/** The wiring that other modules need too, so that it cannot be private to the root package. */
@NullMarked
package io.miniredis.server.wiring;

import org.jspecify.annotations.NullMarked;
