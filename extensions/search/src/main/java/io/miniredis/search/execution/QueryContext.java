package io.miniredis.search.execution;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.index.DocumentSource;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.Clock;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The surroundings of one run of a {@link Query}, on an event loop or on a worker. */
public final class QueryContext {
  private static final int READ_STEPS = 48;
  private static final int RECHECK_STEPS = 2048;

  private final Indexes indexes;
  private final SearchIndex index;
  private final @Nullable IndexView view;
  private final QueryOptions options;
  private final Deadline deadline;
  private final ReplyWriter reply;
  private final long now;
  private boolean hasTimedOut;

  /**
   * @param now the time by which keys and fields expire, in milliseconds since the epoch
   */
  QueryContext(
      Indexes indexes,
      SearchIndex index,
      @Nullable IndexView view,
      QueryOptions options,
      Deadline deadline,
      ReplyWriter reply,
      long now) {
    this.indexes = indexes;
    this.index = index;
    this.view = view;
    this.options = options;
    this.deadline = deadline;
    this.reply = reply;
    this.now = now;
  }

  public Clock clock() {
    return indexes.clock();
  }

  Config config() {
    return indexes.config();
  }

  /** The index at the query's moment; only if it {@linkplain Query#needsView needs one}. */
  public IndexView view() {
    return Objects.requireNonNull(view);
  }

  public Deadline deadline() {
    return deadline;
  }

  public ReplyWriter reply() {
    return reply;
  }

  /** The same run on another view, and without a timeout. */
  QueryContext on(IndexView other) {
    return new QueryContext(
        indexes, index, other, options, new Deadline(indexes.clock(), 0), reply, now);
  }

  /** See {@link SearchIndex#read}. */
  public <T> @Nullable T read(
      IndexedDocument document,
      Predicate<IndexView> stillMatches,
      Function<DocumentSource, @Nullable T> reader) {
    deadline.count(document.isDeleted() ? RECHECK_STEPS : READ_STEPS);
    return index.read(document, now, stillMatches, reader);
  }

  /**
   * Records that the result is only a part.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if timeouts are errors
   */
  public void timedOut() {
    if (options.failsAtTimeout) {
      throw Deadline.error();
    }
    hasTimedOut = true;
  }

  public boolean hasTimedOut() {
    return hasTimedOut;
  }

  /** Returns some warnings, with that of a timeout if they lack it. */
  public List<String> warnings(List<String> given) {
    return hasTimedOut && given.stream().noneMatch(text -> text.startsWith(Deadline.MESSAGE))
        ? Stream.concat(given.stream(), Stream.of(Deadline.MESSAGE)).toList()
        : given;
  }
}
