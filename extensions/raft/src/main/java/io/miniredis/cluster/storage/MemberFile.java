package io.miniredis.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member's identity, term and vote, in a text file with a checksum that is replaced atomically.
 *
 * <p>The file also records an index up to which the log was synced, because a log that has lost its
 * end otherwise looks like one after a power failure. That index never exceeds the log on disk: it
 * is raised after an fsync, whenever the file is written anyway, and is lowered durably before the
 * log is truncated.
 */
public final class MemberFile implements RaftMetaStorage {
  private static final String FORMAT = "2";

  private final Disk disk;
  private final Path file;
  private final MemberIdentity identity;
  private final Consumer<IOException> failed;
  private volatile long term;
  private volatile PeerId vote = PeerId.emptyPeer();
  private volatile long syncedIndex;
  private volatile boolean savingTerm;
  // An upper bound of the synced-index value (the last log index known to be fsynced) in the member
  // file on disk.
  private long savedIndex;

  /** Creates the state of a new member. The file is first written when a term or vote is set. */
  public MemberFile(Disk disk, Path file, MemberIdentity identity, Consumer<IOException> failed) {
    this.disk = disk;
    this.file = file;
    this.identity = identity;
    this.failed = failed;
  }

  /**
   * Reads a member's identity, term and vote from its existing file; {@code failed} receives the
   * errors of later writes.
   */
  public static MemberFile read(Disk disk, Path file, Consumer<IOException> failed)
      throws IOException {
    byte[] bytes = Checksums.read(file);
    byte[] contents = Checksums.verify(bytes);

    if (contents == null) {
      throw Checksums.damaged(file, Checksums.RESYNCHRONIZE);
    }
    try {
      Map<String, String> fields = fields(new String(contents, UTF_8));
      if (!field(fields, "format").equals(FORMAT)) {
        throw otherVersion(file);
      }
      MemberFile member = new MemberFile(disk, file, identity(fields), failed);
      member.term = Long.parseLong(field(fields, "term"));
      member.savedIndex = Long.parseLong(field(fields, "synced-index"));
      member.syncedIndex = member.savedIndex;
      if (!member.vote.parse(StoredPeers.read(field(fields, "vote")))) {
        throw new IllegalArgumentException("invalid vote");
      }
      return member;
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file + " is damaged: " + e.getMessage() + ". " + Checksums.RESYNCHRONIZE, e);
    }
  }

  /** Avoids {@code Properties}, which takes the first colon of {@code ::1} for a separator. */
  private static Map<String, String> fields(String text) {
    Map<String, String> fields = new HashMap<>();
    for (String line : text.lines().toList()) {
      String[] parts = line.split(" ", 2);
      fields.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    return fields;
  }

  private static IOException otherVersion(Path file) {
    return new IOException(
        file
            + " was written by another version of Mini-Redis, whose Raft files this one cannot"
            + " read. Run that version, take a backup with SAVE, and restore it into a new group");
  }

  private static MemberIdentity identity(Map<String, String> fields) {
    return new MemberIdentity(
        NodeAddress.parse(field(fields, "address")),
        field(fields, "group"),
        Stream.of(field(fields, "initial-members").split(","))
            .filter(text -> !text.isEmpty())
            .map(NodeAddress::parse)
            .toList(),
        new LogId(
            Long.parseLong(field(fields, "floor-index")),
            Long.parseLong(field(fields, "floor-term"))));
  }

  private static String field(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null) {
      throw new IllegalArgumentException("no " + name);
    }
    return value;
  }

  public MemberIdentity identity() {
    return identity;
  }

  /** Returns the highest log index that is known to be on disk. */
  long syncedIndex() {
    return syncedIndex;
  }

  /** Records the last index of the log after an fsync, in memory only. */
  void logSynced(long lastIndex) {
    syncedIndex = lastIndex;
  }

  /**
   * Lowers the last fsynced log index that this file records to {@code lastIndexKept}, durably.
   * Must be called before the later entries are deleted, or the next startup would report them as
   * lost.
   */
  synchronized void beforeLogIsCut(long lastIndexKept) throws IOException {
    syncedIndex = Math.min(syncedIndex, lastIndexKept);
    if (savedIndex > lastIndexKept) {
      save();
    }
  }

  /**
   * Rewrites the member file if the last fsynced index of the Raft log differs from the one that
   * the file records.
   */
  public synchronized void saveSyncedIndex() throws IOException {
    if (savedIndex != syncedIndex) {
      save();
    }
  }

  @Override
  public synchronized boolean setTermAndVotedFor(long newTerm, PeerId newVote) {
    savingTerm = true;
    term = newTerm;
    vote = newVote.copy();
    try {
      save();
      return true;
    } catch (IOException e) {
      failed.accept(e);
      return false;
    } finally {
      savingTerm = false;
    }
  }

  /** Whether a term or a vote is being written. SOFAJRaft holds the lock of its node meanwhile. */
  public boolean isSavingTerm() {
    return savingTerm;
  }

  private void save() throws IOException {
    long index = syncedIndex;
    // Raise savedIndex, our upper bound of the index in the file, before writing: a write that
    // fails may still reach the disk.
    savedIndex = Math.max(savedIndex, index);
    disk.replace(file, Checksums.sign(text(index).getBytes(UTF_8)));
    savedIndex = index;
  }

  private String text(long index) {
    return String.join(
        "\n",
        "format " + FORMAT,
        "address " + identity.address(),
        "group " + identity.groupId(),
        "initial-members "
            + identity.initialMembers().stream()
                .map(NodeAddress::toString)
                .collect(Collectors.joining(",")),
        "floor-index " + identity.voteFloor().getIndex(),
        "floor-term " + identity.voteFloor().getTerm(),
        "synced-index " + index,
        "term " + term,
        "vote " + vote + "\n");
  }

  @Override
  public boolean setTerm(long newTerm) {
    return setTermAndVotedFor(newTerm, vote);
  }

  @Override
  public boolean setVotedFor(PeerId candidate) {
    return setTermAndVotedFor(term, candidate);
  }

  @Override
  public long getTerm() {
    return term;
  }

  @Override
  public PeerId getVotedFor() {
    return vote;
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    return true;
  }

  @Override
  public void shutdown() {}
}
