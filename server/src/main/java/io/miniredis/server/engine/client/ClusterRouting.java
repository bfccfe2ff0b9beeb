package io.miniredis.server.engine.client;

import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.spec.Arguments;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the engine sees it. Role and slots of a node change only under the locks of all
 * shards, so an answer is exact for a caller that holds one of them.
 */
public interface ClusterRouting {
  /**
   * The error line that tells the caller to postpone a command, because the leader or the owner of
   * its slot is about to change.
   */
  String WAIT = "TRYAGAIN The hash slot is being migrated";

  /** The error line with which a replica rejects a write command that has no keys. */
  String READ_ONLY = WriteRefusal.READ_ONLY;

  /** The error line of a replication group (not a cluster) that has no quorum to elect a leader. */
  String NO_MAJORITY = "MASTERDOWN The replication group has no quorum to elect a master";

  /** How a command accesses its hash slot, which determines the nodes that may serve it. */
  enum Access {
    WRITE,
    READ,
    /** A read that a replica may serve: after READONLY, or in a group without slots. */
    STALE_READ,
    /** Sharded pub/sub, which every node of the slot's group serves. */
    CHANNEL
  }

  /** Whether keys have hash slots. Without them, every command counts as one without keys. */
  boolean hasSlots();

  /** The id of this node's replication group or shard; empty until that is bootstrapped. */
  String groupId();

  /** The active feature version: nothing that needs a later one may be written. */
  int featureVersion();

  /**
   * Returns the error line for a command, or null if this node serves it.
   *
   * @param slot negative for a command without keys
   */
  @Nullable String refusal(int slot, Access access, boolean asking);

  /**
   * Whether this node must ask the leader for its commit index, and catch up to it, before it
   * serves a read (Raft's read index).
   */
  boolean needsReadIndex();

  /**
   * Returns the number of a ReadIndex round (Raft's check for linearizable reads) that covers all
   * writes acknowledged so far.
   */
  long beginRead();

  /**
   * Checks a read that waits for the read index request with this number. Returns null once this
   * node has caught up; until then {@link #WAIT} or an error line.
   */
  @Nullable String refusalOfRead(long round);

  /** The error line if this node's role allows no read of its whole dataset now, or null. */
  @Nullable String refusalOfDataset();

  /**
   * Whether this node must catch up with the leader before it serves reads, and has not managed to
   * for several seconds.
   */
  boolean isBehind();

  /**
   * Blocks until this node may serve a linearizable read. Returns the error line if it may not, or
   * null. Not for an event loop.
   */
  @Nullable String awaitRead();

  /** The error line that says why no leader serves at the moment. */
  String noLeader();

  /** The error line of a node whose group cannot elect a leader, or that is not a member. */
  String noMajority();

  /**
   * Holds back administrative commands on a node that has just started, and whose ACL users may be
   * outdated. Returns an error line, {@link #WAIT}, or null if they may run.
   */
  @Nullable String refusalOfPrivileged();

  /**
   * Returns an error line or {@link #WAIT} until this node has received its group's ACL users, and
   * null afterwards. Until then it neither serves nor forwards commands for data.
   */
  @Nullable String refusalWithoutUsers();

  /**
   * Whether a leadership transfer is about to close all connections. Blocking commands then wait,
   * so that no job is delivered to a worker that is about to be disconnected.
   */
  boolean drainsWorkers();

  /**
   * Notes that a worker may be taking a job with a blocking command, so that a handover of the
   * leadership leaves it time to record that job. The caller holds the locks of that command.
   */
  void workerFetched();

  /** The ASK error for missing keys of a slot; null unless the slot is in state MIGRATING. */
  @Nullable String askRedirection(int slot);

  /** Whether a slot is in state IMPORTING. */
  boolean isImporting(int slot);

  /**
   * Whether a key on this node is only a copy of another shard's key, because its slot is being
   * imported or has moved away.
   */
  boolean hides(byte[] key, int offset, int length);

  /**
   * Returns the barrier that delays replies until the preceding writes are committed, or null if
   * this node is not the leader.
   */
  @Nullable CommitBarrier barrier();

  /**
   * Like {@link #barrier}, but also waits until the pub/sub messages so far have reached their
   * subscribers' event loops. Null if none is held back; another instance after each message.
   */
  @Nullable CommitBarrier deliveryBarrier();

  /** Reports that a key may be created, changed or deleted. Its shard is locked. */
  void keyWritten(byte[] key, int offset, int length);

  /** Reports that all keys are deleted. */
  void flushed();

  /** Whether {@code cluster-slot-stats-enabled} is on. */
  boolean countsUsage();

  /** Counts a command for CLUSTER SLOT-STATS. */
  void countUsage(int slot, long nanos, Arguments command, long replyBytes);
}
