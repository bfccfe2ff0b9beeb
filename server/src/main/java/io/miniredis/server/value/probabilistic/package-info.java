/**
 * Filters and sketches. Their sizes, hash functions and serialized forms are those of Redis, so
 * that data moves between both. The same writes always lead to the same state, on every JVM.
 */
@NullMarked
package io.miniredis.server.value.probabilistic;

import org.jspecify.annotations.NullMarked;
