/**
 * The programs of {@code docs/guides/async.md}. Each is one file that also works in a project of
 * its own.
 */
@NullMarked
package io.miniredis.examples.guide;

import org.jspecify.annotations.NullMarked;
