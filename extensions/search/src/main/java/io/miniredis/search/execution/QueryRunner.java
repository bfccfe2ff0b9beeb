package io.miniredis.search.execution;

import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.UnfinishedIndexException;
import io.miniredis.server.engine.Call;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Query} where it stops nobody.
 *
 * <p>The command has all shards locked, so its view has every acknowledged write and splits no
 * transaction. The query begins in place, and most queries end there. After about a millisecond of
 * work it restarts on a worker, with the same view. The command is held back meanwhile, which keeps
 * the order of its pipeline. Then it passes all checks again, and delivers the reply as its own: so
 * that waits for the commit in a cluster.
 *
 * <p>A transaction or script cannot be held back. Its query stays in place, and also finishes a
 * build that it needs. The timeout bounds both.
 */
public final class QueryRunner {
  private final Call call;
  private final Indexes indexes;
  private final String indexName;
  private final Function<SearchIndex, Query> parser;
  private final boolean mayWait;
  private long start;

  /** Unwinds a query that is too long for an event loop. */
  static final class TooLong extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooLong() {
      super(null, null, false, false);
    }
  }

  private QueryRunner(Call call, String indexName, Function<SearchIndex, Query> parser) {
    this.call = call;
    this.indexName = indexName;
    this.parser = parser;
    indexes = Indexes.of(call);
    mayWait = call.mayWait();
    start = indexes.clock().nanos();
  }

  /**
   * Runs a command's query, and replies.
   *
   * @param parser is called again for each new beginning
   */
  public static void execute(Call call, String indexName, Function<SearchIndex, Query> parser) {
    new QueryRunner(call, indexName, parser).execute();
  }

  private void execute() {
    HeldQuery held = call.isResumed() ? resume(call.offloaded()) : begin(true);
    if (held != null) {
      throw call.suspend(held, held::submit, held::abandon);
    }
  }

  /** As {@link #begin}, after the work that the command has waited for. */
  private @Nullable HeldQuery resume(HeldQuery held) {
    call.countOffloaded(held.workNanos());
    if (held.deliver(call)) {
      return null;
    }
    start = held.start;
    return held.needsBuild() ? held.awaitingBuild(call) : begin(false);
  }

  /** Replies and returns null, or returns the work that the command must wait for. */
  private @Nullable HeldQuery begin(boolean first) {
    SearchIndex index = indexes.find(call, indexName);
    Query query = parser.apply(index);
    if (first && query.hasDialect()) {
      index.stats().queried(query.options().dialect);
    }
    Deadline deadline =
        new Deadline(indexes.clock(), start, query.options().timeoutMillis(call), this::handOver);
    try {
      return runInPlace(index, query, deadline);
    } catch (UnfinishedIndexException e) {
      if (mayWait) {
        return new HeldQuery(call, index, query.options().timeoutMillis(call), start);
      }
    }
    try {
      index.finishBuilds(deadline::spend);
    } catch (Deadline.Exceeded e) {
      throw HeldQuery.unfinishedError(index);
    }
    return begin(false);
  }

  private void handOver() {
    if (mayWait) {
      throw new TooLong();
    }
  }

  private @Nullable HeldQuery runInPlace(SearchIndex index, Query query, Deadline deadline) {
    long mark = call.reply().mark();
    IndexView view = null;
    try {
      if (query.needsView()) {
        index.prepare();
        index.expire(call.now(), deadline::spend);
        view = index.openView();
        view.hide(query.options().hiddenKeys());
        view.requireDocuments();
        view.reportWorkTo(deadline::spend, true, this::handOver);
      }
      query.run(
          new QueryContext(
              indexes, index, view, query.options(), deadline, call.reply(), call.now()));
      return null;
    } catch (TooLong e) {
      call.reply().rewind(mark);
      HeldQuery held = new HeldQuery(call, index, query.options().timeoutMillis(call), start);
      if (query.needsView() && view == null) {
        return held.expiring();
      }
      held.running(parser.apply(index), view);
      view = null;
      return held;
    } catch (UnfinishedIndexException e) {
      call.reply().rewind(mark);
      throw e;
    } catch (Deadline.Exceeded e) {
      throw Deadline.error();
    } finally {
      if (view != null) {
        view.close();
      }
    }
  }
}
