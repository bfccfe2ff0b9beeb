package io.miniredis.server.persistence.disk;

import io.miniredis.server.engine.memory.MemoryBudget;
import java.nio.file.Path;

/**
 * Ends the loading of a file whose data does not fit the heap. The limit is the hard one, so a
 * server loads everything that it accepted before.
 */
public final class LoadLimit {
  /** The bytes that a loader may add between two checks. */
  public static final int BYTES_PER_CHECK = 1 << 20;

  /** A file that is valid, but too large for the heap. */
  public static final class Exceeded extends DataException {
    private static final long serialVersionUID = 1L;

    private Exceeded(Path file, String problem) {
      super(file, problem);
    }
  }

  private LoadLimit() {}

  /** Brings the account of memory up to date, and throws if the data exceeds the limit. */
  public static void check(MemoryBudget memory, Path file) throws DataException {
    memory.recount();
    if (memory.stored() > memory.hardLimit()) {
      throw exceeded(memory, file);
    }
  }

  /** The exception for such a file, also after an allocation has failed. */
  public static DataException exceeded(MemoryBudget memory, Path file) {
    return new Exceeded(
        file,
        "its data needs more than the "
            + (memory.hardLimit() >> 20)
            + " MiB of heap that this server may use; raise "
            + memory.setting());
  }
}
