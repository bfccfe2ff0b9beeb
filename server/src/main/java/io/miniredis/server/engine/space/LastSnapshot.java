package io.miniredis.server.engine.space;

/**
 * The last snapshot of a log, and what has happened since.
 *
 * @param bytes its size on the disk
 * @param logStart the offset from which the log has entries
 * @param logged the bytes of changes since
 * @param deleted by how much the data has shrunk since
 */
public record LastSnapshot(long bytes, long logStart, long logged, long deleted, long ageNanos) {}
