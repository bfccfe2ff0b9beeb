package io.miniredis.search.index;

import io.miniredis.server.engine.Engine;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the server can load Lucene, which needs more memory than a small container has.
 * Without Lucene, only the definitions of indexes are kept: they are saved and replicated, but
 * clients cannot query them. So a class that holds a definition must not load Lucene.
 */
public final class LuceneSupport {
  private static final long MIN_PROCESS_MIB = 192;

  private LuceneSupport() {}

  public static boolean isPresent(Engine engine) {
    return need(engine) == null;
  }

  /** Describes the memory that Lucene needs, for errors and the log; null if there is enough. */
  public static @Nullable String need(Engine engine) {
    long mib = engine.memory().limits().process() >> 20;
    return mib < MIN_PROCESS_MIB
        ? "search needs "
            + MIN_PROCESS_MIB
            + " MiB of memory or more, and this container or machine has "
            + mib
            + " MiB"
        : null;
  }
}
