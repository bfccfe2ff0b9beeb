package io.miniredis.search.index;

import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.Dataset;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the contents of an index in sync with the keys: on each write, and through builds that scan
 * existing keys.
 *
 * <p>A write indexes its key before it replies, under the lock of the key's shard. A build takes
 * that lock only to read the values of one key, and analyzes them without it. If the key is written
 * meanwhile, the build skips it, so older values never overwrite newer ones.
 *
 * <p>Builds run one after the other, on a background thread. A command that has locked all shards
 * may also advance them, because it blocks that thread.
 */
final class Indexer {
  private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);

  private static final long BEFORE_ANY_EXPIRY = 0;

  // The cost of listing and of indexing a key, in steps (the unit in which queries measure their
  // work).
  private static final int LISTING_STEPS = 8;
  private static final int KEY_STEPS = 128;

  /**
   * A scan of existing keys that costs up to this many units of work (about 5 ms) runs within the
   * command that starts it, such as FT.CREATE. So a small server needs no background thread.
   */
  private static final int MAX_STEPS_IN_PLACE = 200_000;

  private static final long MAX_BUFFER_BYTES = 32 << 20;
  private static final long LINKING_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * If more vectors than this wait to be linked into a graph, the index reports that it is still
   * indexing, because searches are slower.
   */
  private static final int MAX_UNNOTICED_BACKLOG = 1024;

  final IndexContents contents;

  private final Engine engine;
  private final SearchIndex index;
  private final IndexDefinition definition;
  private final LongConsumer memoryAccount;
  private final MemoryReservation workingMemory;
  private final SerialTask builder;

  /**
   * The unfinished scans of existing keys, oldest first. The list is replaced on each change, so
   * that a thread can tell by its identity whether the list has changed while it worked on a key.
   */
  private volatile List<IndexBuild> builds = List.of();

  private volatile boolean closed;
  private volatile long heapLimit;

  // Guarded by this.
  private boolean complete = true;
  private long builtVersion;
  private long accounted;
  private long leased;
  private final Set<Runnable> awaitingDocuments = new LinkedHashSet<>();
  private final Set<Runnable> awaitingCompletion = new LinkedHashSet<>();

  /**
   * A pending change of the index for one key.
   *
   * @param analyzer the key's new document; null to remove the key from the index
   */
  private record Update(Slice key, long expiry, @Nullable DocumentAnalyzer analyzer) {}

  Indexer(
      Engine engine,
      SearchIndex index,
      Executor executor,
      LongConsumer memoryAccount,
      long lastId) {
    this.engine = engine;
    this.index = index;
    this.memoryAccount = memoryAccount;
    definition = index.definition();
    workingMemory = engine.memory().open(MemoryPurpose.WORKING);
    long bufferBytes =
        Math.max(
            2 * InvertedIndex.FLUSH_BYTES,
            Math.min(MAX_BUFFER_BYTES, engine.memory().share(MemoryPurpose.INDEX_BUFFER)));
    Maintenance maintenance =
        new Maintenance(
            executor,
            this::account,
            this::fail,
            this::refused,
            bufferBytes,
            engine.memory().share(MemoryPurpose.DELETED_VECTORS),
            engine.config()::loggable);
    contents = new IndexContents(maintenance, lastId);
    builder = maintenance.task(this::buildInBackground);
    account();
  }

  IndexView openView() {
    return contents.openView(builds);
  }

  // ---- writes

  /**
   * Updates the index after a key has changed; the key's keyspace shard must be locked. If the
   * update fails, the client's write still succeeds, and the next query rebuilds the index.
   */
  void keyChanged(Slice key, KeyspaceEvent event) {
    boolean expiryOnly = event.equals(KeyspaceEvent.EXPIRE) || event.equals(KeyspaceEvent.PERSIST);
    try {
      DocumentSource source =
          source(engine.dataset().peek(Indexes.DATABASE, key), BEFORE_ANY_EXPIRY);
      // If only the expiry has changed, the document need not be analyzed again, provided that it
      // is still indexed: a replica may drop it as expired before the new expiry arrives.
      if (expiryOnly && contents.document(key) != null && !isNextOfBuild(key)) {
        contents.schedule(key, expiry(source));
        account();
      } else {
        write(key, source);
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      fail(e);
    }
  }

  /**
   * Reindexes the keys that have expired, or that have an expired field.
   *
   * @param work receives the steps done after each key, and may throw to abort
   */
  void expire(long now, long maxKeys, LongConsumer work) {
    for (long keys = 0; keys < maxKeys && !closed; keys++) {
      byte[] due = contents.firstDue(now);
      if (due == null) {
        return;
      }
      Slice key = Slice.of(due);
      long steps = 0;
      try {
        steps =
            engine.dataset().read(Indexes.DATABASE, key, stored -> write(key, source(stored, now)));
      } catch (RuntimeException | OutOfMemoryError e) {
        fail(e);
      }
      work.accept(steps);
    }
  }

  private long write(Slice key, @Nullable DocumentSource source) {
    Update update = analyze(read(key, source));
    synchronized (this) {
      if (isNextOfBuild(key)) {
        builds.get(0).advance();
      }
      apply(update);
    }
    if (update.analyzer != null) {
      contents.applyBackpressure(/* isBuild= */ false);
    }
    return steps(update);
  }

  private boolean isNextOfBuild(Slice key) {
    List<IndexBuild> all = builds;
    return !all.isEmpty() && all.get(0).isNext(key);
  }

  private @Nullable DocumentSource source(Dataset.@Nullable StoredValue stored, long now) {
    return DocumentSource.of(definition, stored, now, engine.memory());
  }

  private static long expiry(@Nullable DocumentSource source) {
    return source == null ? DocumentSource.NEVER : source.nextExpiry();
  }

  /**
   * Reads the values to index from a key. This is the only part of indexing a key that needs the
   * lock of its keyspace shard.
   */
  private Update read(Slice key, @Nullable DocumentSource source) {
    return new Update(key, expiry(source), source == null ? null : index.analyzer(key, source));
  }

  private Update analyze(Update update) {
    if (update.analyzer == null) {
      return update;
    }
    long start = engine.clock().nanos();
    boolean valid = update.analyzer.analyze(index.stats());
    index.stats().indexed(engine.clock().nanos() - start);
    index.touch();
    return valid ? update : new Update(update.key, update.expiry, null);
  }

  private synchronized void apply(Update update) {
    contents.schedule(update.key, update.expiry);
    if (update.analyzer == null) {
      contents.remove(update.key);
    } else {
      contents.put(update.analyzer);
    }
    account();
  }

  private synchronized void refused(IndexedDocument document, Throwable cause) {
    if (!document.isDeleted()) {
      contents.remove(Slice.of(document.key()));
      index.stats().failed(null, cause, document.key());
    }
  }

  private static long steps(@Nullable Update update) {
    return KEY_STEPS + (update == null || update.analyzer == null ? 0 : update.analyzer.steps());
  }

  // ---- builds

  /**
   * Queues a scan that indexes existing keys. All keyspace shards must be locked, and the caller
   * must then start it with {@link #begin}.
   *
   * @param heapLimit the build fails if the server's data grows beyond this many bytes
   */
  synchronized void add(IndexBuild build, long heapLimit) {
    this.heapLimit = heapLimit;
    builds = Stream.concat(builds.stream(), Stream.of(build)).toList();
    complete = false;
    if (builds.size() == 1) {
      prepareFirstBuild();
    }
  }

  private void prepareFirstBuild() {
    index.variants().cacheStems(!builds.isEmpty());
    if (!builds.isEmpty() && builds.get(0).changesDocuments()) {
      contents.beginLoading();
    }
  }

  /**
   * Runs the queued scans of existing keys in the calling thread for about 5 ms, and leaves what
   * remains to a background thread. All keyspace shards must be locked.
   */
  void begin() {
    if (isComplete() || builder.isActive()) {
      beginInBackground();
      return;
    }
    long steps = 0;
    while (steps < MAX_STEPS_IN_PLACE && hasShortStep()) {
      steps += step();
    }
    if (!completeIfLinked()) {
      beginInBackground();
    }
  }

  private boolean hasShortStep() {
    List<IndexBuild> all = builds;
    return !all.isEmpty() && all.get(0).keysListedAtOnce(contents) * KEY_STEPS < MAX_STEPS_IN_PLACE;
  }

  void beginInBackground() {
    if (!isComplete()) {
      builder.request();
    }
  }

  /**
   * Finishes all queued scans of existing keys in the calling thread.
   *
   * @param work receives the steps done after each key, and may throw to abort
   */
  void finishBuilds(LongConsumer work) {
    while (!builds.isEmpty()) {
      work.accept(step());
    }
  }

  private void buildInBackground() {
    if (isComplete()) {
      return;
    }
    LOG.info("Index {}: building in the background", loggedName());
    long start = engine.clock().nanos();
    long logged = start;
    while (!builds.isEmpty() || !completeIfLinked()) {
      if (builds.isEmpty()) {
        LockSupport.parkNanos(LINKING_POLL_NANOS);
      } else {
        step();
      }
      if (engine.clock().nanos() - logged >= LOG_NANOS) {
        logged = engine.clock().nanos();
        LOG.info("Index {}: {} % built", loggedName(), (int) (100 * progress()));
      }
    }
    if (!closed) {
      long millis = TimeUnit.NANOSECONDS.toMillis(engine.clock().nanos() - start);
      LOG.info(
          "Index {}: built in {} ms, with {} documents", loggedName(), millis, contents.size());
    }
  }

  /**
   * Advances the oldest scan of existing keys, by collecting a batch of key names or by indexing
   * one key. Returns the cost, in the units in which queries measure their work.
   */
  private long step() {
    List<IndexBuild> seen = builds;
    if (seen.isEmpty()) {
      return 0;
    }
    IndexBuild build = seen.get(0);
    try {
      IndexBuild.Key next = build.next();
      if (next != null) {
        return visit(seen, next);
      }
      if (build.isFinished()) {
        contents.endLoading();
        endBuild(seen);
        return 0;
      }
      return (long) LISTING_STEPS * build.listSome(engine.dataset(), definition, contents);
    } catch (RuntimeException | OutOfMemoryError e) {
      fail(e);
      return 0;
    }
  }

  private long visit(List<IndexBuild> seen, IndexBuild.Key next) {
    IndexBuild build = seen.get(0);
    Slice key = Slice.of(next.bytes());
    Update read =
        engine
            .dataset()
            .read(
                Indexes.DATABASE,
                key,
                stored -> {
                  DocumentSource source = source(stored, BEFORE_ANY_EXPIRY);
                  return source != null && build.concerns(contents.document(key), source)
                      ? read(key, source)
                      : null;
                });
    Update update = read == null ? null : analyze(read);
    synchronized (this) {
      if (builds == seen && build.next() == next) {
        build.advance();
        if (update != null) {
          apply(update);
        }
      }
    }
    contents.applyBackpressure(/* isBuild= */ true);
    if (update != null && engine.memory().stored() > heapLimit) {
      LOG.warn("Index {} does not fit in the heap; the next query rebuilds it", index.name());
      index.fail(this, CommandError.OUT_OF_HEAP);
    }
    return steps(update);
  }

  private synchronized void endBuild(List<IndexBuild> seen) {
    if (builds == seen) {
      builds = List.copyOf(seen.subList(1, seen.size()));
      builtVersion = contents.version();
      prepareFirstBuild();
      contents.graphs().forEach(VectorGraph::documentsAreComplete);
      account();
      if (builds.isEmpty()) {
        runAll(awaitingDocuments);
      }
    }
  }

  /**
   * Marks the index as complete if all existing keys have been indexed and their vectors have been
   * inserted into the vector graphs. Searches do not have to wait for this. Returns whether it is
   * complete.
   */
  private synchronized boolean completeIfLinked() {
    if (builds.isEmpty()
        && contents.graphs().stream().allMatch(graph -> graph.hasFollowed(builtVersion))) {
      complete = true;
      runAll(awaitingCompletion);
    }
    return complete;
  }

  private static void runAll(Set<Runnable> waiting) {
    List<Runnable> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(Runnable::run);
  }

  synchronized boolean isComplete() {
    return complete;
  }

  boolean isBuildingInBackground() {
    return builder.isActive();
  }

  boolean hasAllDocuments() {
    return builds.isEmpty();
  }

  /**
   * Returns the fraction of the indexing work that is done; 1 if what remains does not affect
   * queries.
   */
  double progress() {
    List<IndexBuild> all = builds;
    int backlog = contents.graphs().stream().mapToInt(VectorGraph::backlog).max().orElse(0);
    if (isComplete() && backlog <= MAX_UNNOTICED_BACKLOG) {
      return 1;
    }
    double linked = Math.max(0, 1 - (double) backlog / Math.max(1, contents.size()));
    return Math.min(0.99, linked * (all.isEmpty() ? 1 : all.get(0).progress()));
  }

  /**
   * Runs a short task once the scans of existing keys have indexed them all, or have been aborted.
   */
  synchronized void whenAllDocuments(Runnable task) {
    awaitingDocuments.add(task);
    if (builds.isEmpty()) {
      runAll(awaitingDocuments);
    }
  }

  /**
   * Runs a short task once all existing keys have been indexed and their vectors inserted into the
   * vector graphs, or the indexing has been aborted.
   */
  synchronized void whenComplete(Runnable task) {
    awaitingCompletion.add(task);
    if (complete) {
      runAll(awaitingCompletion);
    }
  }

  /**
   * Unregisters a task that waits for the indexing of existing keys to finish. Returns false if it
   * has already run.
   */
  synchronized boolean stopWaiting(Runnable task) {
    return awaitingDocuments.remove(task) || awaitingCompletion.remove(task);
  }

  // ---- failure and shutdown

  private void fail(Throwable cause) {
    if (!closed) {
      index.fail(this, cause);
      LOG.error("Index {} could not be updated; the next query rebuilds it", index.name(), cause);
    }
  }

  /** Stops all indexing for this index, and runs the tasks that were waiting for it to finish. */
  synchronized void close() {
    closed = true;
    index.variants().cacheStems(false);
    builds = List.of();
    complete = true;
    contents.close();
    account();
    runAll(awaitingDocuments);
    runAll(awaitingCompletion);
  }

  private synchronized void account() {
    long bytes = closed ? 0 : contents.heapBytes();
    memoryAccount.accept(bytes - accounted);
    accounted = bytes;
    long working = closed ? 0 : contents.workingBytes() + index.variants().stemCacheBytes();
    for (IndexBuild build : builds) {
      working += build.heapBytes();
    }
    workingMemory.grow(working - leased);
    leased = working;
  }

  private String loggedName() {
    return engine.config().loggable(index.name());
  }
}
