/** Fuzz targets. {@code run} gives them to Jazzer, and {@code ReplayTest} replays its findings. */
@NullMarked
package io.miniredis.it.fuzzers;

import org.jspecify.annotations.NullMarked;
