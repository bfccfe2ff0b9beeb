package io.miniredis.search.index;

import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The background of the contents of one index.
 *
 * @param afterWork counts the memory that a task has freed
 * @param onFailure discards the contents
 * @param onRefusal removes a document that Lucene has refused
 * @param maxBufferBytes the size of the write buffer at which writes wait for a flush
 * @param maxDeletedBytes the size of the deleted vectors in a graph at which writes help to unlink
 *     them
 * @param loggable prepares the name of the index or of a field for the log
 */
record Maintenance(
    Executor executor,
    Runnable afterWork,
    Consumer<Throwable> onFailure,
    BiConsumer<IndexedDocument, Throwable> onRefusal,
    long maxBufferBytes,
    long maxDeletedBytes,
    UnaryOperator<String> loggable) {
  /** For contents that hold one document for a moment. */
  static final Maintenance NONE =
      new Maintenance(
          task -> {},
          () -> {},
          failure -> {},
          (document, cause) -> {},
          Long.MAX_VALUE,
          Long.MAX_VALUE,
          name -> name);

  SerialTask task(Runnable work) {
    return new SerialTask(
        executor,
        () -> {
          work.run();
          afterWork.run();
        },
        onFailure);
  }
}
