package io.miniredis.server.cluster.group;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.spec.CommandError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leader's snapshots to members with {@link Alarm#INSUFFICIENT_MEMORY}.
 *
 * <p>Such a member stores the log without applying it. So it cannot take the snapshots that compact
 * its log, and it cannot replay its way back, since the log passes through data that was too large.
 * Raft sends it no snapshot either, as it lacks no entry. Instead the leader copies its own
 * snapshot while it writes it, and names the receivers in the snapshot's entry. At that entry they
 * download the copy and store it as their own snapshot. Those that it fits also load it.
 */
public final class SnapshotOffers {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOffers.class);
  private static final int PIECE_BYTES = 256 << 10;
  private static final long POLL_MILLIS = 20;
  private static final long UNUSED_NANOS = SECONDS.toNanos(10);
  private static final long FIRST_RETRY_NANOS = SECONDS.toNanos(2);
  private static final long LAST_RETRY_NANOS = MINUTES.toNanos(5);
  private static final CommandError GONE = CommandError.of("ERR the leader has no such snapshot");

  private final NodeAddress self;
  private final GroupMember member;
  private final ReplicatedKeyspace keyspace;
  private final ClusterRpc rpc;
  private final Supplier<Map<NodeAddress, Boolean>> receivers;
  private volatile @Nullable Copy copy;
  private volatile long earliestNanos = System.nanoTime();
  private volatile long backoffNanos = FIRST_RETRY_NANOS;
  private volatile boolean closed;

  /**
   * @param receivers the members that have the alarm, each with whether the data fits it now
   */
  public SnapshotOffers(
      NodeAddress self,
      GroupMember member,
      ReplicatedKeyspace keyspace,
      ClusterRpc rpc,
      Supplier<Map<NodeAddress, Boolean>> receivers) {
    this.self = self;
    this.member = member;
    this.keyspace = keyspace;
    this.rpc = rpc;
    this.receivers = receivers;
    rpc.handleBlocking(ClusterRpc.Request.SNAPSHOT_PIECE, this::sendPiece);
  }

  // ---- the leader

  /** Deletes a copy that nobody fetches. */
  void maintain() {
    Copy last = copy;
    if (last != null) {
      last.deleteIfUnused();
    }
  }

  /** Whether a member waits for a snapshot in order to rejoin. Repeated attempts back off. */
  boolean isDue() {
    Map<NodeAddress, Boolean> waiting = receivers.get();
    if (waiting.isEmpty()) {
      backoffNanos = FIRST_RETRY_NANOS;
    }
    return waiting.containsValue(true) && !isBusy() && System.nanoTime() - earliestNanos >= 0;
  }

  private boolean isBusy() {
    Copy last = copy;
    return last != null && !last.deleted;
  }

  /** Has an image copied if a member needs that, and returns the payload of its entry. */
  byte[] offer(ReplicatedData.Image image) {
    Map<NodeAddress, Boolean> waiting = receivers.get();
    WireWriter payload = new WireWriter();
    if (!waiting.isEmpty() && !isBusy()) {
      Copy next = new Copy(keyspace.newSpillBuffer(), waiting.size());
      copy = next;
      image.copyTo(next);
      payload.text(self).number(next.id).map(waiting, (to, fits) -> payload.text(to).flag(fits));
      if (waiting.containsValue(true)) {
        earliestNanos = System.nanoTime() + backoffNanos;
        backoffNanos = Math.min(2 * backoffNanos, LAST_RETRY_NANOS);
      }
    }
    return payload.toBytes();
  }

  private void sendPiece(WireReader in, WireWriter out) {
    Copy current = copy;
    if (current == null || current.id != in.number()) {
      throw GONE;
    }
    current.send(in.number(), out);
  }

  /** The copy of a snapshot. If it fails, the leader's own snapshot does not. */
  static final class Copy {
    private final long id = ThreadLocalRandom.current().nextLong();
    private final SpillBuffer file;
    private int receivers;
    private boolean complete;
    private long usedNanos;
    private volatile boolean deleted;

    private Copy(SpillBuffer file, int receivers) {
      this.file = file;
      this.receivers = receivers;
    }

    /** A channel that writes to another one, and to this copy. */
    WritableByteChannel beside(WritableByteChannel out) {
      return new WritableByteChannel() {
        @Override
        public int write(ByteBuffer bytes) throws IOException {
          ByteBuffer before = bytes.duplicate();
          int length = out.write(bytes);
          append(before.limit(bytes.position()));
          return length;
        }

        @Override
        public boolean isOpen() {
          return out.isOpen();
        }

        @Override
        public void close() throws IOException {
          out.close();
        }
      };
    }

    private synchronized void append(ByteBuffer bytes) {
      try {
        if (!deleted) {
          file.write(bytes);
        }
      } catch (IOException e) {
        fail(e);
      }
    }

    /** All bytes are written. */
    synchronized void complete() {
      complete = true;
      usedNanos = System.nanoTime();
    }

    /** No more bytes come. */
    synchronized void end() {
      if (!complete) {
        delete();
      }
    }

    private synchronized void send(long from, WireWriter out) {
      if (deleted) {
        throw GONE;
      }
      out.flag(complete);
      if (complete) {
        usedNanos = System.nanoTime();
        try {
          out.bytes(piece(file, from).array());
        } catch (IOException e) {
          fail(e);
          throw GONE;
        }
        if (from == file.size() && --receivers == 0) {
          delete();
        }
      }
    }

    private synchronized void deleteIfUnused() {
      if (complete && !deleted && System.nanoTime() - usedNanos > UNUSED_NANOS) {
        delete();
      }
    }

    private void fail(IOException e) {
      LOG.warn(
          "Could not copy a snapshot for a member that lacks memory: {}", FileErrors.describe(e));
      delete();
    }

    private synchronized void delete() {
      deleted = true;
      discard(file);
    }
  }

  // ---- the receiver

  /** Handles the entry of a snapshot on a member that lacks memory, in the log's thread. */
  void receive(ReplicationEntry entry, CommittedEntry committed) throws IOException {
    WireReader offer = new WireReader(entry.payload().slice());
    if (offer.isAtEnd()) {
      return;
    }
    NodeAddress leader = offer.address();
    long id = offer.number();
    Boolean fits = offer.map(offer::address, offer::flag).get(self);
    if (fits == null || !leader.equals(member.leader())) {
      return;
    }
    SpillBuffer file = keyspace.newSpillBuffer();
    if (!download(leader, id, file)) {
      discard(file);
      return;
    }
    if (fits) {
      member.restore(file.open());
    }
    committed.saveSnapshot(new Downloaded(file));
  }

  private boolean download(NodeAddress leader, long id, SpillBuffer file) {
    try {
      while (!closed) {
        WireReader in =
            rpc.call(
                leader,
                ClusterRpc.Request.SNAPSHOT_PIECE,
                out -> out.number(id).number(file.size()));
        if (!in.flag()) {
          ClusterThreads.sleep(POLL_MILLIS);
        } else if (file.write(ByteBuffer.wrap(in.bytes())) == 0) {
          return true;
        }
      }
    } catch (IOException e) {
      LOG.warn("Could not store the leader's snapshot: {}", FileErrors.describe(e));
    } catch (CommandError e) {
      LOG.info("Waiting for the next snapshot of {}: {}", leader.endpoint(), e.line());
    }
    return false;
  }

  private record Downloaded(SpillBuffer file) implements CommittedEntry.SnapshotSource {
    @Override
    public void writeTo(WritableByteChannel out) throws IOException {
      for (long from = 0; from < file.size(); from += PIECE_BYTES) {
        for (ByteBuffer piece = piece(file, from); piece.hasRemaining(); ) {
          out.write(piece);
        }
      }
    }

    @Override
    public void close() {
      discard(file);
    }
  }

  private static ByteBuffer piece(SpillBuffer file, long from) throws IOException {
    return file.read(from, Math.min(file.size(), from + PIECE_BYTES));
  }

  private static void discard(SpillBuffer file) {
    try {
      file.close();
    } catch (IOException e) {
      LOG.warn("Could not delete the copy of a snapshot: {}", FileErrors.describe(e));
    }
  }

  /** Ends a download, and deletes the copy. */
  void close() {
    closed = true;
    Copy last = copy;
    if (last != null) {
      last.delete();
    }
  }
}
