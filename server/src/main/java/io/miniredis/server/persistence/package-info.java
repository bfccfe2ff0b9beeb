/**
 * The start and the end of a server's files, and the jobs that save, rewrite and back up its data.
 * {@code start} chooses the file to load; {@code snapshot} and {@code aof} write and read them.
 */
@NullMarked
package io.miniredis.server.persistence;

import org.jspecify.annotations.NullMarked;
