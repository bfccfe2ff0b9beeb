package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.spec.CommandError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers a snapshot from the leader to a follower over the cluster bus, in chunks of 256 KiB.
 */
final class SnapshotDownload {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
  static final int PIECE_BYTES = 256 << 10;
  private static final long RETRY_MILLIS = 20;

  private SnapshotDownload() {}

  /**
   * Returns the next chunk of a snapshot file to send: up to 256 KiB from the offset {@code from},
   * and empty at the end of the file.
   */
  static ByteBuffer piece(SpillBuffer file, long from) throws IOException {
    return file.read(from, Math.min(file.size(), from + PIECE_BYTES));
  }

  /**
   * Downloads the leader's snapshot chunk by chunk into {@code file}. Any failure is a {@link
   * CommandError}.
   *
   * @param request asks the leader for the next chunk. The response says whether the snapshot has
   *     been written yet, and if so contains the chunk
   */
  static CompletableFuture<Boolean> into(
      SpillBuffer file, ControlLoop loop, Supplier<CompletableFuture<WireReader>> request) {
    return Futures.repeat(() ->
        request
            .get()
            .thenCompose(in ->
                in.flag()
                    ? loop.compute(() -> append(in.bytes(), file))
                    : loop.delay(RETRY_MILLIS)));
  }

  static void discard(SpillBuffer file) {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("Could not delete the copy of a snapshot: {}", FileErrors.describe(e));
    }
  }

  private static boolean append(byte[] piece, SpillBuffer file) {
    try {
      return file.write(ByteBuffer.wrap(piece)) > 0;
    } catch (IOException e) {
      throw CommandError.of("ERR could not store the leader's snapshot: " + FileErrors.describe(e));
    }
  }
}
