package io.miniredis.search.command;

import io.miniredis.search.index.IndexErrors;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.CommandRetryException;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import java.util.List;

/**
 * FT.DROPINDEX DD: deletes the keys of an index in batches, between which other clients run.
 *
 * <p>The index goes with the last batch. So a deletion that a crash or a failover has interrupted
 * can be repeated. A transaction or script deletes all keys at once.
 */
final class DocumentDeletion {
  /** About a millisecond of work. */
  private static final int BATCH = 256;

  private final SearchIndex index;

  /** The documents up to this id are deleted. */
  private long deletedId;

  /** The last id of the index at the previous batch. */
  private long lastId = Long.MAX_VALUE;

  private DocumentDeletion(SearchIndex index) {
    this.index = index;
  }

  /** Returns when the index is dropped, and holds the command back until then. */
  static void execute(Call call) {
    DocumentDeletion deletion =
        call.isResumed()
            ? call.<DocumentDeletion>offloaded().checked(call)
            : new DocumentDeletion(Indexes.of(call).find(call, SearchCommands.text(call, 1)));

    IndexRights.requireDeletion(call, deletion.index.definition());
    if (!deletion.deleteBatch(call)) {
      throw deletion.pause(call);
    }
  }

  private DocumentDeletion checked(Call call) {
    if (index.isDropped()) {
      throw IndexErrors.missing(call, index.name());
    }
    IndexRights.require(call, index.definition());
    index.checkContents();
    return this;
  }

  /** Returns whether it was the last batch. */
  private boolean deleteBatch(Call call) {
    index.prepare();
    if (!call.mayWait()) {
      index.finishBuilds(steps -> {});
      index.expire(call.now(), steps -> {});
    } else if (!index.hasAllDocuments() || !index.expireSome(call.now())) {
      return false;
    }
    // A batch grows by the writes since the last one, so writers cannot keep the command from
    // ending.
    long written = Math.max(0, index.contents().lastId() - lastId);
    long size = call.mayWait() ? BATCH + written : Long.MAX_VALUE;
    lastId = index.contents().lastId();
    List<IndexedDocument> batch;
    try (IndexView view = index.openView()) {
      batch = view.documentsAfter(deletedId, size);
    }
    boolean isLast = batch.size() < size;
    if (isLast) {
      IndexLifecycle.dropAndPropagate(call, index);
    }
    call.useDatabase(Indexes.DATABASE);
    call.forEachLinked(
        batch.stream().map(IndexedDocument::key).toList(), linked -> delete(call, linked));
    deletedId = batch.isEmpty() ? deletedId : batch.getLast().id();
    return isLast;
  }

  private static void delete(Call call, Call linked) {
    if (linked.delete(1)) {
      linked.changed(1, KeyspaceEvent.DEL);
      if (call.propagation().isPropagated()) {
        call.propagation().effect("DEL").add(linked.arg(1)).end();
      }
    }
  }

  private CommandRetryException pause(Call call) {
    return index.hasAllDocuments()
        ? call.pause(this)
        : call.suspend(() -> this, index::whenAllDocuments, null);
  }
}
