/** Runs the procedures of the pages in {@code docs/}, word for word, against real processes. */
@NullMarked
package io.miniredis.it.docs;

import org.jspecify.annotations.NullMarked;
