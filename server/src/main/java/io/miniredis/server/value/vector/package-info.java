/** Nearest-neighbor search, shared by vector sets and the search module. */
@NullMarked
package io.miniredis.server.value.vector;

import org.jspecify.annotations.NullMarked;
