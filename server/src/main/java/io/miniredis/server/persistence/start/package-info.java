/** Finds the data files of a directory at a start, and chooses the one to load. */
@NullMarked
package io.miniredis.server.persistence.start;

import org.jspecify.annotations.NullMarked;
