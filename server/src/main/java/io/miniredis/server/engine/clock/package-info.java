/**
 * Time and threads: the data's clock, the ticker of timeouts, and the scheduler of timers and
 * background jobs. Uses no other package of the engine.
 */
@NullMarked
package io.miniredis.server.engine.clock;

import org.jspecify.annotations.NullMarked;
