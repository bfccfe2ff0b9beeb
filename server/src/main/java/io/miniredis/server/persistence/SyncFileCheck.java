package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.Flattener;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.LoadLimit;
import io.miniredis.server.persistence.rdb.KeyFormatter;
import io.miniredis.server.persistence.rdb.RdbException;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbReader;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.value.HeapReservation;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Checks the snapshot of a master before it replaces the data: that it is intact, and may fit. */
final class SyncFileCheck implements RdbVisitor {
  /** The name of the auxiliary field with the database that the replication stream continues in. */
  static final String STREAM_DATABASE = "repl-stream-db";

  private static final int MIN_BYTES_PER_KEY = 8;
  private static final int PIECE = 64 * 1024;

  private final Engine engine;
  private final Path name;
  private final HeapReservation decoded;
  private final Slice elements = new Slice();
  private long heapBytes; // the least that the keys so far take
  private int streamDatabase;

  private SyncFileCheck(Engine engine, Path name) {
    this.engine = engine;
    this.name = name;
    decoded = engine.memory().roomCheck();
  }

  /**
   * Checks a file.
   *
   * @param name for messages
   * @return the database that the replication stream continues in
   * @throws DataException if this server cannot load the file
   */
  static int check(Engine engine, FileChannel file, Path name) throws IOException {
    SyncFileCheck check = new SyncFileCheck(engine, name);
    try {
      check.decode(file);
    } catch (RdbException e) {
      throw new DataException(name, e);
    } catch (CommandError | OutOfMemoryError e) { // a value does not fit beside the old data
      check.compareChecksum(file);
    }
    return check.streamDatabase;
  }

  private void decode(FileChannel file) throws IOException {
    RdbInput in = new RdbInput(file.position(0), file.size());
    in.reserveIn(decoded);
    new RdbReader(in, engine.limits(), true, this).read();
    if (in.remaining() > 0) {
      throw in.corrupt("there are " + in.remaining() + " bytes after the end of the data");
    }
  }

  private void compareChecksum(FileChannel file) throws IOException {
    RdbInput in = new RdbInput(file.position(0), file.size());
    Slice piece = new Slice();
    while (in.remaining() > Long.BYTES) {
      in.readBytes((int) Math.min(PIECE / 2, in.remaining() - Long.BYTES), piece);
    }
    long sum = in.checksum();
    long expected = in.readLongLe();
    if (expected != 0 && expected != sum) {
      throw new DataException(name, "RDB CRC error");
    }
  }

  @Override
  public void aux(Slice field, Slice text) throws IOException {
    if (field.is(STREAM_DATABASE.toUpperCase(Locale.ROOT)) && text.isLong()) {
      streamDatabase = checked(Math.max(0, text.asLong()));
    }
    decoded.rewind(0);
  }

  @Override
  public void select(int database) throws IOException {
    checked(database);
  }

  private int checked(long database) throws DataException {
    int databases = engine.dataset().databases();
    if (database >= databases) {
      throw new DataException(
          name,
          "it uses database " + database + ", but there are only " + databases + " (databases)");
    }
    return (int) database;
  }

  @Override
  public void unsupportedKey(Slice key, RdbException problem) throws IOException {
    if (!engine.config().get(Settings.RDB_SKIP_UNSUPPORTED_KEYS)) {
      throw RdbLoader.unsupported(problem);
    }
    decoded.rewind(0);
  }

  @Override
  public void key(
      Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency)
      throws IOException {
    decoded.rewind(0);
    heapBytes += MIN_BYTES_PER_KEY + key.length() + (value == null ? text.length() : least(value));
    if (heapBytes > engine.memory().hardLimit()) {
      throw LoadLimit.exceeded(engine.memory(), name);
    }
  }

  private long least(Value value) {
    return Flattener.flatten(value, elements) ? elements.length() : value.bytes();
  }

  @Override
  public String describe(Slice key) {
    return engine.config().loggable(KeyFormatter.of(key));
  }
}
