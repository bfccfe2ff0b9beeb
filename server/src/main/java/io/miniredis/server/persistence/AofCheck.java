package io.miniredis.server.persistence;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.persistence.aof.AofDamage;
import io.miniredis.server.persistence.aof.AofFileCheck;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.RdbCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * {@code check-aof} and {@code redis-check-aof}: checks and repairs an append-only file, with the
 * prompts and the results of Redis's program, for scripts that rely on them. Unlike that program,
 * it verifies checksums, and keeps the removed bytes in a separate file.
 */
public final class AofCheck {
  /**
   * The options of the check.
   *
   * @param fixes whether to truncate a damaged file to its intact part
   * @param until seconds since the epoch: later commands are removed
   */
  public record Task(boolean fixes, long until) {
    static final long FOREVER = Long.MAX_VALUE;

    /** Only checks. */
    public static Task check() {
      return new Task(false, FOREVER);
    }

    /** Truncates a damaged file to its intact part. */
    public static Task fix() {
      return new Task(true, FOREVER);
    }

    /** Removes the commands after a time, in seconds since the epoch. */
    public static Task truncate(long seconds) {
      return new Task(false, seconds);
    }

    boolean truncates() {
      return until != FOREVER;
    }
  }

  private static final int BUFFER = 64 << 10;

  private final Task task;
  private final @Nullable CommandTable commands;
  private final Consumer<String> lines;
  private final Predicate<String> confirms;

  /**
   * @param commands those of this server, for {@code check-aof}: the file must be one that it can
   *     load, and is not truncated unless the removed bytes can be kept. Null for {@code
   *     redis-check-aof}, which accepts any command and type, and also works on a full disk
   * @param lines receives the report line by line
   * @param confirms shows a prompt, and returns whether the user agrees
   */
  public AofCheck(
      Task task,
      @Nullable CommandTable commands,
      Consumer<String> lines,
      Predicate<String> confirms) {
    this.task = task;
    this.commands = commands;
    this.lines = lines;
    this.confirms = confirms;
  }

  /** Checks a file or manifest. Returns whether all files are valid now. */
  public boolean check(Path file) {
    try {
      if (AofFileCheck.isManifest(file)) {
        return manifest(file);
      }
      lines.accept("Start checking Old-Style AOF");
      return file(AofFileCheck.Named.alone(file), "AOF ", file.toString());
    } catch (NoSuchFileException e) {
      lines.accept("Cannot open file " + e.getFile() + ": No such file or directory");
    } catch (IOException e) {
      lines.accept(e.getMessage());
    }
    return false;
  }

  private boolean manifest(Path manifest) throws IOException {
    lines.accept("Start checking Multi Part AOF");
    List<AofFileCheck.Named> files = AofFileCheck.files(manifest);
    for (int i = 0; i < files.size(); i++) {
      AofFileCheck.Named named = files.get(i);
      if (named.isBase()) {
        lines.accept("Start to check BASE AOF (" + format(named.path()) + " format).");
      } else if (i == 0 || files.get(i - 1).isBase()) {
        lines.accept("Start to check INCR files.");
      }
      String name = named.path().getFileName().toString();
      if (!file(named, named.isBase() ? "BASE AOF " : "INCR AOF ", name)) {
        return false;
      }
    }
    lines.accept("All AOF files and manifest are valid");
    return true;
  }

  private static String format(Path file) throws IOException {
    try (FileChannel channel = DataFiles.open(file)) {
      return AofFileCheck.hasSnapshot(channel) ? "RDB" : "RESP";
    }
  }

  private boolean file(AofFileCheck.Named named, String kind, String name) throws IOException {
    Path file = named.path();
    AofFileCheck.Outcome outcome;
    long size;
    try (FileChannel channel = DataFiles.open(file)) {
      size = channel.size();
      if (!snapshot(file, channel)) {
        return false;
      }
      long start = channel.position();
      outcome = AofFileCheck.read(channel, named, this::isKnown, task.until());
      if (commands != null) {
        outcome.counts().forEach((command, count) -> lines.accept("  " + command + ": " + count));
      }
      if (size > 0 && (!task.truncates() || outcome.damage() != null)) {
        analyze(channel, name, start, outcome);
      }
    }
    if (outcome.damage() != null) {
      return repair(named, name, size, outcome.end());
    }
    if (named.lacksEnd(outcome)) {
      lines.accept(
          "AOF " + name + " is not valid: its end is missing, and it is not the last file");
      return false;
    }
    if (outcome.isLater()) {
      return truncateToTimestamp(named, name, size, outcome.end());
    }
    if (task.truncates() && size > 0) {
      lines.accept("Truncate nothing in AOF " + name + " to timestamp " + task.until());
    }
    lines.accept(kind + name + (size == 0 ? " is empty" : " is valid"));
    return true;
  }

  private boolean isKnown(String command) {
    return commands == null || commands.find(command) != null;
  }

  /** Checks the snapshot that a file begins with or should begin with. */
  private boolean snapshot(Path file, FileChannel channel) throws IOException {
    if (!AofFileCheck.hasSnapshot(channel) && !file.toString().endsWith(".rdb")) {
      return true;
    }
    RdbCheck.Verdict verdict = RdbCheck.checkPreamble(file, channel, lines);
    if (verdict == RdbCheck.Verdict.UNSUPPORTED && commands != null) {
      return false;
    }
    boolean isSane = verdict != RdbCheck.Verdict.DAMAGED;
    lines.accept(
        isSane
            ? "RDB preamble is OK, proceeding with AOF tail..."
            : "RDB preamble of AOF file is not sane, aborting.");
    return isSane;
  }

  private void analyze(FileChannel channel, String name, long start, AofFileCheck.Outcome outcome)
      throws IOException {
    AofDamage damage = outcome.damage();
    if (damage != null) {
      lines.accept(
          "AOF " + name + " format error at byte " + damage.offset() + ": " + damage.problem());
    }
    lines.accept(
        "AOF analyzed: filename="
            + name
            + ", size="
            + channel.size()
            + ", ok_up_to="
            + outcome.end()
            + ", ok_up_to_line="
            + lineNumber(channel, start, outcome.end())
            + ", diff="
            + (channel.size() - outcome.end()));
    if (damage == null && !outcome.isLater() && outcome.end() < channel.size()) {
      lines.accept("The rest of " + name + " is prewritten zeros, which the next start removes");
    }
  }

  private static long lineNumber(FileChannel channel, long start, long end) throws IOException {
    long line = 1;
    ByteBuffer bytes = ByteBuffer.allocate(BUFFER);
    for (long at = start; at < end && channel.read(bytes.clear(), at) > 0; ) {
      for (bytes.flip(); bytes.hasRemaining() && at < end; at++) {
        line += bytes.get() == '\n' ? 1 : 0;
      }
    }
    return line;
  }

  private boolean repair(AofFileCheck.Named named, String name, long size, long end)
      throws IOException {
    if (!task.fixes()) {
      lines.accept("AOF " + name + " is not valid. Use the --fix option to try fixing it.");
      return false;
    }
    if (!named.isLast()) {
      lines.accept("Failed to truncate AOF " + name + " because it is not the last file");
      return false;
    }
    lines.accept(
        "This will shrink the AOF "
            + name
            + " from "
            + size
            + " bytes, with "
            + (size - end)
            + " bytes, to "
            + end
            + " bytes");
    if (!confirms.test("Continue? [y/N]: ")) {
      lines.accept("Aborting...");
      return false;
    }
    truncate(named.path(), size, end, "Successfully truncated AOF " + name);
    return true;
  }

  private boolean truncateToTimestamp(AofFileCheck.Named named, String name, long size, long end)
      throws IOException {
    String target = name + " to timestamp " + task.until();
    if (end == 0) {
      lines.accept(
          "AOF " + name + " has nothing before timestamp " + task.until() + ", aborting...");
      return false;
    }
    if (!named.isLast()) {
      lines.accept(
          "Failed to truncate AOF "
              + target
              + " to offset "
              + end
              + " because it is not the last file.");
      lines.accept("Remove the later files from the manifest first.");
      return false;
    }
    truncate(named.path(), size, end, "Successfully truncated AOF " + target);
    return true;
  }

  private void truncate(Path file, long size, long end, String success) throws IOException {
    if (Files.size(file) != size) {
      throw new IOException(file + " has changed meanwhile. Stop the server that writes it");
    }
    AofTail tail = new AofTail(Disk.real(), file.toAbsolutePath(), end);
    String fate;
    try {
      fate = "are in " + tail.keepAside();
    } catch (IOException e) {
      if (commands != null) {
        throw new IOException(
            file
                + " was not truncated, because the removed bytes cannot be kept: "
                + e.getMessage()
                + ". redis-check-aof truncates it without keeping them",
            e);
      }
      fate = "could not be kept: " + e.getMessage();
    }
    tail.cut();
    lines.accept(success);
    lines.accept("The removed bytes " + fate);
  }
}
