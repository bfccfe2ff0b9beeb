package io.miniredis.search.index;

import io.miniredis.server.engine.Engine;
import org.jspecify.annotations.Nullable;

/**
 * Whether a server can load Lucene. Its classes are Java 21, and together with their compiled code
 * they do not fit a small container. Without it, an index is its definition alone: files and
 * replicas keep it, and clients cannot use it.
 */
public final class LuceneSupport {
  private static final int MIN_JAVA = 21;
  private static final long MIN_PROCESS_MIB = 192;

  /** The name is relocated with Lucene, which the embedded jar has in META-INF/versions. */
  private static final boolean IS_VISIBLE =
      LuceneSupport.class.getClassLoader().getResource("org/apache/lucene/util/Version.class")
          != null;

  private LuceneSupport() {}

  public static boolean isPresent(Engine engine) {
    return need(engine) == null;
  }

  /** What the server lacks, for errors and the log; null if it lacks nothing. */
  public static @Nullable String need(Engine engine) {
    int java = Runtime.version().feature();
    if (java < MIN_JAVA) {
      return "search needs Java " + MIN_JAVA + " or newer, and this is Java " + java;
    }
    if (!IS_VISIBLE) {
      return "search cannot find Lucene: a jar that repackages mini-redis-embedded needs"
          + " 'Multi-Release: true' in its manifest";
    }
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
