package io.miniredis.search.index;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.IndexOption;
import io.miniredis.search.text.TermVariants;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One search index: its definition, and an {@link Indexer} with its contents (the indexed
 * documents). The definition changes only while all keyspace shards are locked.
 *
 * <p>The contents can always be derived from the keys. After a failure they are discarded, and the
 * next query builds them again. An index never deletes expired keys or fields: it indexes a
 * document again at the first query after an expiry.
 */
public final class SearchIndex {
  private static final Logger LOG = LoggerFactory.getLogger(SearchIndex.class);

  private static final int MAX_EXPIRIES_IN_PLACE = 1024;

  private final Engine engine;
  private final IndexDefinition definition;
  private final TermVariants variants;
  private final IndexStats stats = new IndexStats(this::logFailure);
  private final Executor maintenance;
  private final LongConsumer memoryAccount;
  private final AtomicReference<@Nullable Indexer> indexer = new AtomicReference<>();
  private volatile long lastDiscardedId;
  private volatile CommandError failure = CommandError.OUT_OF_HEAP;
  private volatile boolean dropped;
  private volatile boolean stopped;
  // When the index was last used. The time is monotonic, because the wall clock can jump when a
  // node joins a group.
  private volatile long lastUseNanos;

  /**
   * Whether SKIPINITIALSCAN has left existing keys unindexed, so that the next scan must cover all
   * keys.
   */
  private boolean hasSkippedKeys;

  SearchIndex(
      Engine engine, IndexDefinition definition, Executor maintenance, LongConsumer memoryAccount) {
    this.engine = engine;
    this.definition = definition;
    this.maintenance = maintenance;
    this.memoryAccount = memoryAccount;
    variants = new TermVariants(engine.config());
    touch();
    replaceContents();
  }

  public String name() {
    return definition.name();
  }

  public IndexDefinition definition() {
    return definition;
  }

  public TermVariants variants() {
    return variants;
  }

  public IndexStats stats() {
    return stats;
  }

  /** Returns the number of documents in the index. */
  public int size() {
    Indexer current = indexer.get();
    return current == null ? 0 : current.contents.size();
  }

  public boolean isDropped() {
    return dropped;
  }

  void touch() {
    if (definition.isTemporary()) {
      lastUseNanos = engine.clock().nanos();
    }
  }

  boolean isIdle() {
    Indexer current = indexer.get();
    return TimeUnit.NANOSECONDS.toMillis(engine.clock().nanos() - lastUseNanos)
            >= definition.idleMillis()
        && (current == null || !current.isBuildingInBackground());
  }

  void keyChanged(Slice key, KeyspaceEvent event) {
    Indexer current = indexer.get();
    if (current != null) {
      current.keyChanged(key, event);
    }
  }

  /**
   * Reads the values to index from a key, and returns them in an analyzer that can tokenize them
   * later. The key's keyspace shard must be locked. Returns null if the index's FILTER expression
   * excludes the key.
   */
  @Nullable DocumentAnalyzer analyzer(Slice key, DocumentSource source) {
    DocumentAnalyzer analyzer =
        new DocumentAnalyzer(engine.config(), engine.memory(), definition, variants, key.toBytes());
    return analyzer.read(source) ? analyzer : null;
  }

  private void logFailure(String keyAndCause) {
    LOG.warn(
        "Index {} leaves out {}. FT.INFO counts further such documents",
        engine.config().loggable(name()),
        engine.config().loggable(keyAndCause.replaceAll("\\p{Cntrl}", "?")));
  }

  // ---- changes of the definition

  /**
   * Starts indexing the existing keys for a new index, unless it has SKIPINITIALSCAN.
   *
   * @param refusable whether indexing fails once the data reaches the heap limit at which clients'
   *     writes are refused; if false, it may continue up to a higher limit
   */
  public void buildFirst(boolean refusable) {
    hasSkippedKeys = definition.has(IndexOption.SKIPINITIALSCAN);
    if (!hasSkippedKeys) {
      build(IndexBuild::ofAll, refusable ? engine.memory().heapLimit() : growthLimit());
    }
  }

  /**
   * Adds fields, and starts indexing the keys that have them.
   *
   * @param stored whether the arguments come from a snapshot or a log, and not from a client
   * @throws CommandError if the arguments are invalid
   */
  public void addFields(List<byte[]> arguments, boolean stored, boolean scans) {
    int before = definition.fields().size();
    definition.addFields(arguments, stored);
    List<Field> added = definition.fields().subList(before, definition.fields().size());
    buildAfterChange(scans, lastId -> IndexBuild.ofFields(added, lastId));
  }

  /** Adds words to a synonym group, and starts reindexing the documents that contain them. */
  public void addSynonyms(String group, List<String> words, boolean scans) {
    long before = variants.synonymBytes();
    variants.addSynonyms(group, words);
    memoryAccount.accept(variants.synonymBytes() - before);
    List<String> terms = words.stream().map(Tokenizer::fold).toList();
    buildAfterChange(scans, lastId -> IndexBuild.ofWords(terms, lastId));
  }

  private void buildAfterChange(boolean scans, LongFunction<IndexBuild> narrowest) {
    if (scans) {
      build(hasSkippedKeys ? IndexBuild::ofAll : narrowest, growthLimit());
    }
    hasSkippedKeys = !scans;
  }

  private void build(LongFunction<IndexBuild> build, long heapLimit) {
    Indexer current = indexer.get();
    if (current != null) {
      current.add(build.apply(current.contents.lastId()), heapLimit);
      current.begin();
    }
  }

  private long growthLimit() {
    return engine.memory().limits().ceiling(MemoryPurpose.GROWTH);
  }

  // ---- builds

  private @Nullable Indexer replaceContents() {
    discard();
    if (LuceneSupport.isPresent(engine)) {
      indexer.set(new Indexer(engine, this, maintenance, memoryAccount, lastDiscardedId));
    }
    return indexer.get();
  }

  /**
   * Discards the indexed documents, and queues a scan that indexes all keys again, without starting
   * it.
   */
  private @Nullable Indexer prepareRebuild() {
    Indexer fresh = replaceContents();
    hasSkippedKeys = false;
    if (fresh != null) {
      fresh.add(IndexBuild.ofAll(lastDiscardedId), growthLimit());
    }
    return fresh;
  }

  /**
   * Starts indexing the keys loaded from a snapshot, reusing the vector graphs that were saved in
   * it.
   */
  void rebuild(Map<SavedGraph.Name, SavedGraph> graphs) {
    Indexer fresh = prepareRebuild();
    if (fresh != null) {
      for (Field field : definition.fields(FieldType.VECTOR)) {
        SavedGraph saved = graphs.get(new SavedGraph.Name(name(), field.number()));
        if (saved != null) {
          fresh.contents.vectors(field).graph().expect(saved);
        }
      }
      fresh.begin();
    }
  }

  /**
   * Discards the indexed documents because SWAPDB is about to replace the keys, and queues a scan
   * that indexes the new keys.
   *
   * @param many whether there are enough keys to build in the background; otherwise the next query
   *     indexes them
   */
  void rebuildLater(boolean many) {
    Indexer fresh = prepareRebuild();
    if (fresh != null && many) {
      fresh.beginInBackground();
    }
  }

  /**
   * Prepares the index for a query: starts any queued scan of existing keys, or a full reindexing
   * if a failure has discarded the indexed documents. All keyspace shards must be locked.
   *
   * @throws CommandError if the build has failed
   */
  public void prepare() {
    Indexer current = indexer.get();
    current = current != null ? current : prepareRebuild();
    if (current != null) {
      current.begin();
    }
    checkContents();
  }

  /**
   * Checks that the indexed documents have not been discarded because indexing failed.
   *
   * @throws CommandError with the reason for that failure, or if the server is shutting down
   */
  public void checkContents() {
    indexer();
  }

  /**
   * Whether indexing has failed, so that the indexed documents were discarded and the next query
   * must rebuild them.
   */
  public boolean hasFailed() {
    return indexer.get() == null && !dropped && LuceneSupport.isPresent(engine);
  }

  /**
   * Returns the error that queries get after indexing has failed, for example for lack of memory.
   */
  public CommandError failure() {
    return failure;
  }

  private Indexer indexer() {
    if (stopped) {
      throw CommandError.of("ERR The server is shutting down");
    }
    Indexer current = indexer.get();
    if (current == null) {
      throw failure;
    }
    return current;
  }

  /**
   * Whether no scan of existing keys, as after FT.CREATE or FT.ALTER, is still running or queued.
   */
  public boolean hasAllDocuments() {
    Indexer current = indexer.get();
    return current == null || current.hasAllDocuments();
  }

  /**
   * Whether all existing keys have been indexed, and their vectors inserted into the vector graphs.
   */
  public boolean isComplete() {
    Indexer current = indexer.get();
    return current == null || current.isComplete();
  }

  /** Returns the progress of indexing the existing keys, from 0 to 1. */
  public double progress() {
    Indexer current = indexer.get();
    return current == null ? 0 : current.progress();
  }

  /** Runs a short task, on any thread, once the scans of existing keys have finished or failed. */
  public void whenAllDocuments(Runnable task) {
    Indexer current = indexer.get();
    if (current == null) {
      task.run();
    } else {
      current.whenAllDocuments(task);
    }
  }

  /**
   * Runs a short task, on any thread, once all existing keys have been indexed and their vectors
   * inserted into the vector graphs. Indexing that was deferred to the next query starts now,
   * because no query may ever come.
   */
  public void whenComplete(Runnable task) {
    Indexer current = indexer.get();
    if (current == null) {
      task.run();
    } else {
      current.whenComplete(task);
      current.beginInBackground();
    }
  }

  /**
   * Unregisters a task that waits for the indexing of existing keys to finish. Returns false if it
   * is running or has already run.
   */
  public boolean stopWaiting(Runnable task) {
    Indexer current = indexer.get();
    return current != null && current.stopWaiting(task);
  }

  /**
   * Indexes the remaining keys in the calling thread, for a caller that cannot wait for the
   * background build.
   *
   * @param work receives the steps done, and may throw to abort
   */
  public void finishBuilds(LongConsumer work) {
    indexer().finishBuilds(work);
    checkContents();
  }

  /**
   * Serializes the links of this index's HNSW graphs for a snapshot, and passes them to {@code
   * pieces} in blocks of bytes. Any thread may call it.
   */
  void saveGraphs(Consumer<byte[]> pieces) {
    Indexer current = indexer.get();
    if (current != null) {
      current.contents.graphs().forEach(graph -> graph.save(name(), pieces));
    }
  }

  // ---- queries

  /**
   * Reindexes all keys that have expired by {@code now}, or that have an expired field. Any thread
   * may call it.
   *
   * @param work receives the steps done, and may throw to abort
   */
  public void expire(long now, LongConsumer work) {
    expire(now, Long.MAX_VALUE, work);
  }

  /**
   * Updates the index for keys that have expired or have an expired field, but only for a bounded
   * number, so that an event loop can call it. Returns true if no such key is left.
   */
  public boolean expireSome(long now) {
    expire(now, MAX_EXPIRIES_IN_PLACE, steps -> {});
    Indexer current = indexer.get();
    return current == null || current.contents.firstDue(now) == null;
  }

  private void expire(long now, long maxKeys, LongConsumer work) {
    Indexer current = indexer.get();
    if (current != null) {
      current.expire(now, maxKeys, work);
    }
  }

  /** Returns the contents of the index. Call {@link #prepare} first. */
  public IndexContents contents() {
    return indexer().contents;
  }

  /**
   * Opens a point-in-time view of the index for a query; call {@link #prepare} first. If the caller
   * has locked all keyspace shards, the view never shows part of a transaction.
   */
  public IndexView openView() {
    return indexer().openView();
  }

  /**
   * Returns the fields of a key, or null if it is not in the index. While existing keys are still
   * being scanned, any key that matches the index's prefixes and FILTER counts as indexed. Call
   * {@link #prepare} first.
   */
  public @Nullable Map<String, Object> fieldsOf(Slice key, long now) {
    if (hasAllDocuments() ? contents().document(key) == null : !definition.covers(key)) {
      return null;
    }
    return engine
        .dataset()
        .read(
            Indexes.DATABASE,
            key,
            stored -> {
              DocumentSource source = DocumentSource.of(definition, stored, now, engine.memory());
              return source == null || !source.passesFilter(key) ? null : source.all(1);
            });
  }

  /**
   * Applies {@code reader} to the current value of a document's key, under the lock of its shard.
   *
   * @param stillMatches tests whether a key that has changed since it was found still matches the
   *     query; it gets a view that contains only the new document
   * @return null if the key is gone or no longer matches, or if the reader returns null
   */
  public <T> @Nullable T read(
      IndexedDocument document,
      long now,
      Predicate<IndexView> stillMatches,
      Function<DocumentSource, @Nullable T> reader) {
    record Reading<R>(@Nullable R result, @Nullable DocumentAnalyzer changed) {}
    Slice key = Slice.of(document.key());
    Reading<T> reading =
        engine
            .dataset()
            .read(
                Indexes.DATABASE,
                key,
                stored -> {
                  DocumentSource source =
                      DocumentSource.of(definition, stored, now, engine.memory());
                  if (source == null) {
                    return null;
                  }
                  if (document.id > lastDiscardedId
                      && !document.isDeleted()
                      && !(source.hasExpiredFields() && isDue(key, now))) {
                    return new Reading<>(reader.apply(source), null);
                  }
                  DocumentAnalyzer changed = analyzer(key, source);
                  return changed == null ? null : new Reading<>(reader.apply(source), changed);
                });
    return reading != null && (reading.changed == null || passes(reading.changed, stillMatches))
        ? reading.result
        : null;
  }

  /**
   * Whether the key or one of its fields has expired and has not been reindexed yet. That can
   * happen between the reads of a cursor.
   */
  private boolean isDue(Slice key, long now) {
    Indexer current = indexer.get();
    return current == null || current.contents.isDue(key, now);
  }

  private static boolean passes(DocumentAnalyzer changed, Predicate<IndexView> test) {
    if (!changed.analyze(new IndexStats(failure -> {}))) {
      return false;
    }
    IndexContents alone = new IndexContents(Maintenance.NONE, 0);
    alone.put(changed);
    try (IndexView view = alone.openView(List.of())) {
      return test.test(view);
    }
  }

  // ---- failure and shutdown

  static boolean isLackOfMemory(Throwable cause) {
    // Lucene closes its writer after an OutOfMemoryError, and reports it as the cause of all later
    // failures.
    return cause == CommandError.OUT_OF_HEAP
        || cause instanceof OutOfMemoryError
        || (cause.getCause() != null && isLackOfMemory(cause.getCause()));
  }

  /**
   * Records why indexing has failed, and discards the documents that {@code old} has indexed, so
   * that the next query rebuilds the index. Any thread may call it.
   */
  void fail(Indexer old, Throwable cause) {
    failure =
        isLackOfMemory(cause)
            ? CommandError.OUT_OF_HEAP
            : SearchError.GENERIC.of("The index could not be built; see the server log: " + cause);
    discard(old);
  }

  private void discard(Indexer old) {
    if (indexer.get() == old) {
      lastDiscardedId = old.contents.lastId();
      indexer.compareAndSet(old, null);
    }
    old.close();
  }

  private void discard() {
    Indexer current = indexer.get();
    if (current != null) {
      discard(current);
    }
  }

  /**
   * Stops background indexing at shutdown. The vector graphs can still be saved in the final
   * snapshot.
   */
  void stop() {
    stopped = true;
    Indexer current = indexer.get();
    if (current != null) {
      current.close();
    }
  }

  void drop() {
    dropped = true;
    discard();
    memoryAccount.accept(-variants.synonymBytes());
  }
}
