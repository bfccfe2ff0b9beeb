/** The base of the types that Redis has as modules, and their serialization. */
@NullMarked
package io.miniredis.server.value.module;

import org.jspecify.annotations.NullMarked;
