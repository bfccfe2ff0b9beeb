/** The account of a disk that holds a log and its snapshots, for single servers and members. */
@NullMarked
package io.miniredis.server.engine.space;

import org.jspecify.annotations.NullMarked;
