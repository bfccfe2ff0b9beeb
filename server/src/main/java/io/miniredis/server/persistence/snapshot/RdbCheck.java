package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.rdb.KeyFormatter;
import io.miniredis.server.persistence.rdb.RdbException;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbReader;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.persistence.rdb.RdbWriter;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.PackedRecord;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks a snapshot ({@code check-rdb}): describes its contents, and where it is damaged. */
public final class RdbCheck implements RdbVisitor {
  /** The result of a check. */
  public enum Verdict {
    VALID,
    /** The file is intact, but a start refuses it because of the types of some keys. */
    UNSUPPORTED,
    DAMAGED
  }

  private final Consumer<String> lines;
  private final Map<String, Long> types = new TreeMap<>();
  private final Map<Integer, Long> databases = new TreeMap<>();
  private final Set<String> skipped = new HashSet<>();
  private int database;
  private long keys;
  private long expiring;
  private long functions;
  private long unsupported;
  private String lastKey = "";

  private RdbCheck(Consumer<String> lines) {
    this.lines = lines;
  }

  /**
   * Checks a file.
   *
   * @param lines receives the report line by line
   * @return whether the file is intact, and this server supports all its keys
   */
  public static boolean check(Path file, Consumer<String> lines) {
    return verdict(file, lines) == Verdict.VALID;
  }

  /** Checks a file as {@link #check} does. A file that cannot be read counts as damaged. */
  public static Verdict verdict(Path file, Consumer<String> lines) {
    try (FileChannel channel = DataFiles.open(file)) {
      lines.accept(file + ": " + channel.size() + " bytes");
      return new RdbCheck(lines).read(file, channel, true);
    } catch (NoSuchFileException e) {
      lines.accept(file + " does not exist");
    } catch (IOException e) {
      lines.accept(e.getMessage());
    }
    return Verdict.DAMAGED;
  }

  /**
   * Checks the snapshot at the beginning of an append-only file. Leaves the channel positioned
   * after it.
   */
  public static Verdict checkPreamble(Path file, FileChannel channel, Consumer<String> lines)
      throws IOException {
    lines.accept(file + " begins with a snapshot");
    return new RdbCheck(lines).read(file, channel, false);
  }

  private Verdict read(Path file, FileChannel channel, boolean isAll) throws IOException {
    Verdict verdict = Verdict.DAMAGED;
    try {
      RdbInput in = new RdbInput(channel, channel.size());
      in.overflowTo(Overflow.DISCARD);
      RdbReader reader = new RdbReader(in, new ValueLimits(), true, this);
      reader.read();
      if (isAll && in.remaining() > 0) {
        throw in.corrupt("there are " + in.remaining() + " bytes after the end of the data");
      }
      channel.position(in.offset());
      if (!reader.hasChecksum()) {
        lines.accept("RDB file was saved with checksum disabled: no check performed.");
      }
      verdict = unsupported == 0 ? Verdict.VALID : Verdict.UNSUPPORTED;
      lines.accept(
          (isAll ? "The file" : "The snapshot")
              + (unsupported == 0
                  ? " is valid."
                  : " is intact, but loads only with rdb-skip-unsupported-keys yes."));
    } catch (RdbException e) {
      damage(new DataException(file, e));
    }
    sum();
    return verdict;
  }

  private void damage(DataException e) {
    lines.accept("DAMAGED: " + e.getMessage());
    if (!lastKey.isEmpty()) {
      lines.accept("The last key before that is " + lastKey + " in database " + database);
    }
  }

  private void sum() {
    if (keys == 0 && functions == 0) {
      return;
    }
    lines.accept(keys + " keys, " + expiring + " of them expire");
    databases.forEach((number, n) -> lines.accept("  database " + number + ": " + n));
    types.forEach((type, n) -> lines.accept("  " + type + ": " + n));
    if (functions > 0) {
      lines.accept(functions + " libraries of functions");
    }
  }

  @Override
  public void version(int version) {
    lines.accept("RDB version " + version);
  }

  @Override
  public void aux(Slice name, Slice text) {
    if (!name.toString().startsWith(RdbWriter.DERIVED)) {
      lines.accept("  " + KeyFormatter.of(name) + " = " + KeyFormatter.of(text));
    }
  }

  @Override
  public void select(int number) {
    database = number;
  }

  @Override
  public void function(Slice source) {
    functions++;
  }

  @Override
  public void skipped(String what) {
    if (skipped.add(what)) {
      lines.accept("Loading skips " + what);
    }
  }

  @Override
  public void unsupportedKey(Slice key, RdbException problem) {
    unsupported++;
    lines.accept("This server does not support " + problem.getMessage());
  }

  @Override
  public void emptyKey(Slice key) {
    lines.accept("The key " + KeyFormatter.of(key) + " is empty: loading skips it");
  }

  @Override
  public void key(
      Slice key, @Nullable Value value, Slice text, long expiry, long idle, int frequency) {
    keys++;
    expiring += expiry == PackedRecord.NO_EXPIRY ? 0 : 1;
    databases.merge(database, 1L, Long::sum);
    types.merge(value == null ? StringValue.TYPE.name() : value.type().name(), 1L, Long::sum);
    lastKey = KeyFormatter.of(key);
  }
}
