package io.miniredis.server.cluster.group;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An entry of a group's log.
 *
 * @param leadership the random id of the {@link Leadership} that proposed it
 * @param sequence its number in that leadership, from 0
 */
record ReplicationEntry(Kind kind, long leadership, long sequence, ByteBuffer payload) {
  static final int HEADER_BYTES = 1 + 2 * Long.BYTES;
  private static final List<Kind> KINDS = List.of(Kind.values());

  /** The meaning of the payload. Logs contain the ordinals. */
  enum Kind {
    /** The first entry of a leadership. */
    START,
    /** The beginning of the next entry's payload, which is too large for one. */
    PART,
    /** Units of the change log. */
    EFFECTS,
    /** The group's slots and its knowledge of the cluster. */
    STATE,
    /** The moment of a snapshot. */
    SNAPSHOT,
    /** The end of an RDB file that replaces the data. */
    DATASET,
    /** An earlier piece of that file. */
    DATASET_PART,
    /** The moment of a consistency check. */
    DIGEST,
    /** The moment at which a diverged follower takes the leader's data: the addresses of both. */
    REPAIR
  }

  static ReplicationEntry parse(ByteBuffer data) throws IOException {
    ByteBuffer in = data.slice();
    int kind = in.remaining() < HEADER_BYTES ? -1 : in.get();
    if (kind < 0 || kind >= KINDS.size()) {
      throw new IOException(
          "the Raft log has an entry of an unknown type; a newer version may have written it");
    }
    return new ReplicationEntry(KINDS.get(kind), in.getLong(), in.getLong(), in.slice());
  }

  byte[] toBytes() {
    return ByteBuffer.allocate(HEADER_BYTES + payload.remaining())
        .put((byte) kind.ordinal())
        .putLong(leadership)
        .putLong(sequence)
        .put(payload.slice())
        .array();
  }
}
