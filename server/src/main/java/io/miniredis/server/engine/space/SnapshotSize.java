package io.miniredis.server.engine.space;

/**
 * A snapshot that was stored or loaded, from which the size of the next one is estimated.
 *
 * @param offset the bytes that had been logged at its moment
 * @param bytes its size on the disk
 * @param dataBytes the size of its data in memory and in the cache
 */
public record SnapshotSize(long offset, long bytes, long dataBytes) {}
