/** Tests of this build against the released commit, which {@code Checkout} builds. */
@NullMarked
package io.miniredis.it.released;

import org.jspecify.annotations.NullMarked;
