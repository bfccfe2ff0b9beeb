package io.miniredis.server.persistence.disk;

import io.miniredis.protocol.Docs;
import io.miniredis.server.persistence.rdb.RdbException;
import java.io.IOException;
import java.nio.file.Path;

/** A data file that cannot be loaded. The message contains the file, the offset and the problem. */
public class DataException extends IOException {
  private static final long serialVersionUID = 1L;

  public DataException(Path file, RdbException cause) {
    super(file + ", byte " + cause.offset() + ": " + cause.getMessage(), cause);
  }

  public DataException(Path file, long offset, String problem) {
    super(file + ", byte " + offset + ": " + problem);
  }

  public DataException(Path file, String problem) {
    super(file + ": " + problem);
  }

  private DataException(String message) {
    super(message);
  }

  /**
   * Returns the exception for a start: with what to do, since an error of the format lacks it.
   *
   * @param more further advice, which begins with a period; or empty
   */
  public DataException withAdvice(String more) {
    String restore =
        getCause() instanceof RdbException
            ? ". If the file is damaged, restore a backup: see "
                + Docs.URL
                + "docs/guides/recovery.md"
            : "";
    DataException advised = new DataException(getMessage() + restore + more);
    advised.initCause(getCause());
    return advised;
  }

  /** A file that a manifest lists does not exist. */
  public static DataException missing(Path file) {
    return new DataException(file + " is listed in the manifest: No such file or directory");
  }
}
