package io.miniredis.server.engine.memory;

/**
 * Who may take which memory. {@link MemoryBudget#room} says how much is left for each row, and
 * docs/internals/memory.md repeats the numbers. They are 32nds of the working memory:
 *
 * <ul>
 *   <li>The <em>ceiling</em> is the distance above the data limit at which the purpose gets nothing
 *       more. So 0 is the data limit and 32 the hard limit. Those above 32 lie in the heap that is
 *       left to the garbage collector.
 *   <li>A <em>share</em> belongs to memory that cannot be refused, mostly because a write has run.
 *       Its owner may hold that much however full the heap is, and more up to its ceiling, if it
 *       has one. Commands use what the owners leave free. The shares add up to 32.
 * </ul>
 */
public enum MemoryPurpose {
  // ---- whether a write may begin: also limited by maxmemory, and by the collector's room

  /** Data that is dropped when memory gets short, even in a cache: seven eighths of the limit. */
  EXPENDABLE(Measure.LIMIT, 0),
  /** The idempotency tokens of all queues: a quarter of the limit. */
  TOKENS(Measure.LIMIT, 0),
  /** As {@link #EXPENDABLE}, but unlimited while other keys can be evicted. */
  OPTIONAL(Measure.LIMIT, 0),
  /**
   * Waiting jobs. They leave an eighth of what other data leaves, and a 64th for {@link
   * #SHORTER_QUEUE}. Evictable keys count as free only beyond half of the limit.
   */
  JOBS(Measure.LIMIT, 0),
  /** All waiting jobs of one queue, so that the backlog of a longer one does not stop it. */
  SHORTER_QUEUE(Measure.LIMIT, 0),
  /** All short queues together always get a 128th of the limit, however much else is stored. */
  SHORT_QUEUES(Measure.LIMIT, 0),
  /** Data of commands with the flag {@code denyoom}. Beyond it, a cache evicts. */
  DATA(Measure.LIMIT, 0),
  /**
   * A write that a running job needs to finish. Its ceiling is the <em>reserve</em>, which is at
   * most a sixteenth of the limit; the disks have one too.
   */
  STEP(Measure.LIMIT, 4),
  /** As {@link #STEP}, for a gather: without the buffers of clients, which have its request. */
  STEP_WITHOUT_BUFFERS(Measure.LIMIT, 4),
  /**
   * What flows may plan to store, with evictable keys as free. The buffers of clients count only up
   * to the size of the reserve, or clients that retry a refused write would block each other.
   */
  FLOW(Measure.LIMIT, 4),
  /** As {@link #FLOW}, without the buffers of clients. */
  FLOW_WITHOUT_BUFFERS(Measure.LIMIT, 4),

  // ---- how far the stored data may grow

  /** A large write with the flag {@code denyoom}. As in Redis, it may end above maxmemory. */
  LARGE_WRITE(Measure.STORED, 0),
  /** A large {@link #STEP}. */
  LARGE_STEP(Measure.STORED, 4),
  /** Writes without {@code denyoom}, such as EXPIRE, and units in a replication group. */
  GROWTH(Measure.STORED, 8, 8),
  /** A transaction or script on a single server ({@link UnitMemory}), and workers of a queue. */
  UNIT(Measure.STORED, 13),
  /** What a replica accepts: more than its master, but little enough to be loaded again. */
  REPLICATED(Measure.STORED, 14),
  /** The copies of work that cannot wait, or that can wait until all buffers are gone. */
  AT_REST(Measure.STORED, 32),

  // ---- working memory

  /**
   * Work that has a slower way: beyond it, large commands take turns and replies are not copied.
   */
  SPARE(Measure.ALL, 16),
  /** What leaves room for commands: watched keys, the console, the further jobs of a batch. */
  DEFERRABLE(Measure.ALL, 24),
  /** What a command needs until it ends. Only this purpose may abort a snapshot for its room. */
  WORKING(Measure.ALL, 32),
  /** Beyond it, the largest clients are disconnected, and partly read commands are refused. */
  CLIENT_BUFFERS(Measure.UNBORROWED, 40),
  /** A snapshot that must not be aborted. */
  PRIORITY_SNAPSHOT(Measure.ALL, 40),
  /** Beyond it, any client whose buffers grow is disconnected. */
  GROWING_BUFFERS(Measure.UNBORROWED, 44),
  /** Replies that are too small to be reserved. Beyond it, they are refused. */
  SMALL_REPLY(Measure.ALL, 44),
  /** The reply of a write that has run. Beyond it, the reply is dropped. */
  WRITTEN_REPLY(Measure.ALL, 48),

  // ---- owners of a share

  /** Connections before AUTH. Beyond it, the oldest are closed. */
  UNAUTHENTICATED(8),
  /**
   * Changes that have yet to reach the append-only file or the Raft log. Beyond it, writes wait.
   */
  CHANGE_LOG(4),
  /** The replication backlog. Beyond it, the backlog shrinks. */
  REPLICATION_BACKLOG(Measure.ALL, 16, 2),
  /** What replicas have not read, beyond the backlog. Beyond it, they are disconnected. */
  REPLICA_OUTPUT(Measure.ALL, 24, 2),
  /** The old values of keys that change during a snapshot. Beyond it, writes wait. */
  SNAPSHOT(Measure.ALL, 16, 2),
  /** Documents that a search index has not flushed. Beyond it, writes help to flush them. */
  INDEX_BUFFER(2),
  /** Deleted vectors that are still linked. Beyond it, writes help to unlink them. */
  DELETED_VECTORS(1),
  /** Messages whose writes are not committed yet. Beyond it, publishers wait. */
  UNCOMMITTED_MESSAGES(Measure.ALL, 48, 1),
  /** The messages of one turn of an event loop. Beyond it, they are flushed early. */
  UNFLUSHED_MESSAGES(1),
  /** The final batch of a slot migration. Beyond it, another batch is copied first. */
  SLOT_MIGRATION(1);

  /** What counts toward a ceiling. */
  enum Measure {
    /** What {@code maxmemory} limits. */
    LIMIT,
    /** Stored data. */
    STORED,
    /** The whole account. */
    ALL,
    /** All but the stored arrays that replies are sent from, which may also count as data. */
    UNBORROWED,
    /** Nothing: the purpose has its share, and no more. */
    NONE
  }

  static final int WHOLE = 32;

  final Measure measure;
  final int ceiling;
  final int share;

  MemoryPurpose(int share) {
    this(Measure.NONE, 0, share);
  }

  MemoryPurpose(Measure measure, int ceiling) {
    this(measure, ceiling, 0);
  }

  MemoryPurpose(Measure measure, int ceiling, int share) {
    this.measure = measure;
    this.ceiling = ceiling;
    this.share = share;
  }
}
