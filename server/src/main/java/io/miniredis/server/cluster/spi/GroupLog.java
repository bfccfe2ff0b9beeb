package io.miniredis.server.cluster.spi;

import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.metrics.DurationHistogram;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated log of a group, as one member sees it. Any thread may call any method, also with
 * locks held: only {@link #start}, {@link #close} and the methods for metadata may block. Callbacks
 * may run in any thread, the caller's included.
 */
public interface GroupLog extends AutoCloseable {
  /**
   * The maximum size of an entry, in bytes. Four copies fit a region of G1, with their headers, and
   * none is a humongous object.
   */
  int MAX_ENTRY_BYTES = (256 << 10) - 128;

  /**
   * Joins the group. The state machine receives the last snapshot, and then the committed entries
   * after it.
   *
   * @throws IOException if the files cannot be used; the message is one line for the operator
   */
  void start(StateMachine machine) throws IOException;

  /**
   * Appends an entry if this member leads in {@code term}. Entries keep the order of the calls.
   *
   * @param failed runs if the entry was refused or its fate is unknown; it may still be committed
   */
  void propose(long term, byte[] entry, Runnable failed);

  /**
   * Checks the leadership for a linearizable read, as in Raft's ReadIndex. It reports exactly once
   * whether this member led in {@code term} at some moment after this call.
   */
  void confirmLeadership(long term, Consumer<Boolean> result);

  /**
   * Starts to transfer the leadership to another member, and fails if that cannot start. Only for
   * the leader.
   */
  CompletableFuture<Void> transferLeadership(NodeAddress member);

  /**
   * Whether Raft has this member as the leader, and it has not {@link #resign}ed. The state machine
   * may not have been notified of that yet.
   */
  default boolean isLeader() {
    return false;
  }

  /**
   * Whether this member has heard from another member as the leader within the election timeout.
   * The state machine may not have been notified of that leader yet, because events are delayed
   * while it loads data. Only for a log that {@link #isOnDisk}.
   */
  default boolean followsLeader() {
    return false;
  }

  /**
   * Returns the member that Raft has elected, which may be this one, or null if none is known.
   * Unlike the events of the state machine, the answer is not delayed by a load. A log that is not
   * {@linkplain #isOnDisk on disk} has no elections, and always returns null.
   */
  default @Nullable NodeAddress electedLeader() {
    return null;
  }

  /** Returns the current term, which increases with each election. */
  default long term() {
    return 0;
  }

  /**
   * Gives up the leadership, so that the others elect a successor. It needs neither the state
   * machine, nor the disk, nor another member. For a log that {@link #isOnDisk}.
   */
  default void resign() {}

  /** Starts an election even if there is a leader. Only for a log that {@link #isOnDisk}. */
  default void campaign() {}

  /**
   * Runs a task in the background, at a time when no entry or snapshot is being applied; other
   * events continue. A failure of the task is fatal. The log may skip the task, for instance if it
   * is busy applying entries.
   */
  default void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {}

  /** Whether this member is receiving or loading its leader's snapshot. */
  default boolean isInstallingSnapshot() {
    return false;
  }

  /**
   * Tells the log that this member may have become eligible or ineligible to lead ({@link
   * StateMachine#mayLead}). Only a log without an election timer needs this call.
   */
  default void candidacyChanged() {}

  /**
   * Replaces the members, and completes when the change is committed. Only for the leader. The
   * message of a failure is meant for the operator.
   */
  CompletableFuture<Void> changeMembers(List<NodeAddress> members);

  /**
   * Returns the reason why this node cannot receive log entries yet, as a message for the operator,
   * or null if it can.
   */
  default @Nullable String obstacle() {
    return null;
  }

  /**
   * Whether the leader should postpone a snapshot, because that would drop entries which a follower
   * needs after installing the previous one.
   */
  default boolean isNeededForCatchUp() {
    return false;
  }

  /** Returns the heap used by entries that are not yet stored and applied. It is cheap to call. */
  default long heapBytes() {
    return 0;
  }

  /** Whether this log is durable, so that a committed entry is on the disks of a majority. */
  default boolean isOnDisk() {
    return false;
  }

  /**
   * Returns the bytes of the last {@link #writeMetadata}, or null. It may be called before {@link
   * #start}.
   */
  default byte @Nullable [] readMetadata() throws IOException {
    return null;
  }

  /**
   * Durably stores node-local metadata, such as the last known topology, next to this member's Raft
   * log. It is not replicated.
   *
   * @return false if this member keeps nothing on disk
   */
  default boolean writeMetadata(byte[] bytes) throws IOException {
    return false;
  }

  /** A flag about this member's data that must survive a restart. */
  enum Mark {
    /** The member's data has diverged from the leader's, so its snapshot cannot be trusted. */
    DIVERGED,
    /**
     * This member belongs to an old group that was replaced by a new one, restored from a backup.
     */
    REPLACED
  }

  /**
   * Whether a persistent flag, such as "this member's data has diverged", is set. It may be called
   * before {@link #start}.
   */
  default boolean hasMark(Mark mark) {
    return false;
  }

  /**
   * Durably sets or clears a flag, such as "this member's data has diverged". It does nothing if
   * the log is not on disk.
   */
  default void setMark(Mark mark, boolean isSet) throws IOException {}

  /**
   * Looks for a disk operation that has exceeded the timeout, and periodically tests an idle disk.
   * Time in which the process was not running does not count. One thread calls this several times
   * per second.
   *
   * @return the operation, such as {@code fsync of /data/raft/member}; null if there is none
   */
  default @Nullable String checkDisk(long timeoutMillis) {
    return null;
  }

  /** Returns the disk space as last measured by {@link #checkDisk}. It is cheap to call. */
  default DiskSpace diskSpace() {
    return DiskSpace.UNLIMITED;
  }

  /**
   * Makes this follower stop storing entries while the disk has less than this many bytes free.
   * With 0, it stores them as long as it can.
   */
  default void keepFree(long bytes) {}

  /** The durations of the fsyncs of entries; null if the log is not on a disk. */
  default @Nullable DurationHistogram fsyncTimes() {
    return null;
  }

  /** Returns the log's own fields for CLUSTER INFO, by name. It must not wait for the disk. */
  Map<String, Long> statistics();

  /** Stops this member. The state machine is not called afterwards. */
  @Override
  void close();
}
