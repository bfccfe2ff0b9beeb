/**
 * Files to which a value moves its elements when memory is short. They are a cache of the log and
 * the snapshots: never fsynced, never read by a later start, and in no stable format.
 *
 * <p>Start with {@link io.miniredis.server.value.cache.DiskCache}. All methods but its own and
 * those of a {@link io.miniredis.server.value.cache.RecordSnapshot} need the lock of the value.
 */
@NullMarked
package io.miniredis.server.value.cache;

import org.jspecify.annotations.NullMarked;
