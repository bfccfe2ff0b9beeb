package io.miniredis.cluster.storage;

import static com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory.HEADER_SIZE;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.entity.codec.v2.LogOutter.PBLogEntry;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;

/**
 * Reads the peer IDs in a member's files. Stored ones may have brackets around an IPv6 address, as
 * in {@code [~~1]~7000@17000:17000}, which SOFAJRaft cannot parse.
 */
final class StoredPeers {
  private StoredPeers() {}

  static String read(String peer) {
    return peer.replace("[", "").replace("]", "");
  }

  static SnapshotMeta read(SnapshotMeta meta) {
    return meta.toBuilder()
        .clearPeers()
        .addAllPeers(meta.getPeersList().stream().map(StoredPeers::read).toList())
        .clearOldPeers()
        .addAllOldPeers(meta.getOldPeersList().stream().map(StoredPeers::read).toList())
        .build();
  }

  /** Decodes a record of the log. */
  static LogEntry decode(byte[] record) {
    // The type is the first field: a byte for its tag, and one for its value.
    boolean hasPeers =
        record.length > HEADER_SIZE + 1
            && record[HEADER_SIZE + 1] == EntryType.ENTRY_TYPE_CONFIGURATION_VALUE;
    return LogEntryV2CodecFactory.getInstance()
        .decoder()
        .decode(hasPeers ? readConfiguration(ByteString.copyFrom(record)) : record);
  }

  private static byte[] readConfiguration(ByteString record) {
    try {
      PBLogEntry stored = PBLogEntry.parseFrom(record.substring(HEADER_SIZE));
      PBLogEntry entry =
          stored.toBuilder()
              .clearPeers()
              .addAllPeers(readAll(stored.getPeersList()))
              .clearOldPeers()
              .addAllOldPeers(readAll(stored.getOldPeersList()))
              .build();
      return record.substring(0, HEADER_SIZE).concat(entry.toByteString()).toByteArray();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("invalid members in the Raft log", e);
    }
  }

  private static List<ByteString> readAll(List<ByteString> peers) {
    return peers.stream().map(peer -> ByteString.copyFromUtf8(read(peer.toStringUtf8()))).toList();
  }
}
