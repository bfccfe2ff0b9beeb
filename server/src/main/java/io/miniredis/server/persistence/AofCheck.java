package io.miniredis.server.persistence;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.persistence.aof.AofFileCheck;
import io.miniredis.server.persistence.disk.DataFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks an append-only file ({@code check-aof}): describes its contents, and where it is damaged.
 * The argument is one of its files, or the manifest for all of them. No file is changed: the intact
 * part of a damaged one goes into a new file beside it.
 */
public final class AofCheck {
  private static final String MANIFEST = ".manifest";

  /**
   * The options of the check.
   *
   * @param fixes whether to copy the intact part of a damaged file
   * @param until seconds since the epoch: later commands are left out of a copy
   */
  public record Task(boolean fixes, long until) {
    static final long FOR_EVER = Long.MAX_VALUE;

    /** Only checks. */
    public static Task check() {
      return new Task(false, FOR_EVER);
    }

    /** Copies the intact part of a damaged file. */
    public static Task fix() {
      return new Task(true, FOR_EVER);
    }

    /** Copies the file up to a second since the epoch. */
    public static Task truncate(long seconds) {
      return new Task(false, seconds);
    }

    private boolean truncates() {
      return until != FOR_EVER;
    }
  }

  private final CommandTable commands;
  private final Task task;
  private final Consumer<String> lines;

  private AofCheck(CommandTable commands, Task task, Consumer<String> lines) {
    this.commands = commands;
    this.task = task;
    this.lines = lines;
  }

  /**
   * Checks a file or manifest.
   *
   * @param commands the commands that a file may contain
   * @param lines receives the report line by line
   * @return whether all files are intact, and could be truncated if requested
   */
  public static boolean check(Path file, CommandTable commands, Task task, Consumer<String> lines) {
    AofCheck check = new AofCheck(commands, task, lines);
    try {
      return file.toString().endsWith(MANIFEST)
          ? check.manifest(file)
          : check.file(file, true, false);
    } catch (NoSuchFileException e) {
      lines.accept(e.getFile() + " does not exist");
    } catch (FileAlreadyExistsException e) {
      lines.accept(e.getFile() + " already exists and is not overwritten");
    } catch (IOException e) {
      lines.accept(e.getMessage());
    }
    return false;
  }

  private boolean manifest(Path file) throws IOException {
    List<AofFileCheck.Named> files = AofFileCheck.files(file);
    List<String> names = files.stream().map(AofFileCheck.Named::name).toList();
    lines.accept(file + ": " + String.join(", ", names));
    boolean whole = true;
    for (int i = 0; i < files.size(); i++) {
      boolean isLast = isNothingIn(file, names.subList(i + 1, names.size()));
      whole &= file(file.resolveSibling(names.get(i)), isLast, files.get(i).isMarked());
    }
    return whole;
  }

  private static boolean isNothingIn(Path manifest, List<String> names) throws IOException {
    for (String name : names) {
      Path file = manifest.resolveSibling(name);
      if (Files.exists(file) && Files.size(file) > 0) {
        return false;
      }
    }
    return true;
  }

  private boolean file(Path file, boolean isLast, boolean isMarked) throws IOException {
    try (FileChannel channel = DataFiles.open(file)) {
      if (file.toString().endsWith(".rdb")) {
        return RdbCheck.check(file, lines);
      }
      if (AofFileCheck.hasSnapshot(channel) && !RdbCheck.checkPreamble(file, channel, lines)) {
        return false;
      }
      lines.accept(file + ": " + channel.size() + " bytes");
      AofFileCheck.Outcome outcome = AofFileCheck.read(channel, commands, task.until);
      outcome.counts().forEach((name, n) -> lines.accept("  " + name + ": " + n));
      if (outcome.problem() != null) {
        reportDamage(channel, file, outcome);
        return false;
      }
      if (!outcome.isLater() && !isLast && isMarked && !outcome.isMarked()) {
        lines.accept("DAMAGED: " + file + ": the file is truncated");
        return false;
      }
      return outcome.isLater() ? truncate(channel, file, outcome.end(), isLast) : whole(file);
    }
  }

  private boolean whole(Path file) {
    lines.accept("The file is valid.");
    if (task.truncates()) {
      lines.accept("Nothing in " + file + " is later than " + task.until + ".");
    }
    return true;
  }

  private void reportDamage(FileChannel channel, Path file, AofFileCheck.Outcome outcome)
      throws IOException {
    lines.accept("DAMAGED: " + file + ", byte " + outcome.problemAt() + ": " + outcome.problem());
    lines.accept(
        outcome.end()
            + " bytes before that are complete commands, "
            + (channel.size() - outcome.end())
            + " are not");
    if (task.fixes) {
      Path fixed = copy(channel, file, outcome.end(), ".fixed");
      lines.accept("The intact part is in " + describeCopy(fixed));
    }
  }

  private boolean truncate(FileChannel channel, Path file, long end, boolean isLast)
      throws IOException {
    if (end == 0) {
      lines.accept(file + " has nothing before " + task.until + ": it is not truncated");
      return false;
    }
    if (!isLast) {
      lines.accept(
          file
              + ", byte "
              + end
              + ": the rest is later than "
              + task.until
              + ", but it is not the last file, so it is not truncated."
              + " Remove the later files from the manifest first");
      return false;
    }
    Path truncated = copy(channel, file, end, ".truncated");
    lines.accept("Everything up to " + task.until + " is in " + describeCopy(truncated));
    return true;
  }

  private static String describeCopy(Path copy) throws IOException {
    return copy + " (" + Files.size(copy) + " bytes). To use it, rename it to the original file.";
  }

  /** Copies the first bytes of a file to a new one beside it. */
  private static Path copy(FileChannel from, Path file, long length, String ending)
      throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + ending);
    try (FileChannel to =
        FileChannel.open(copy, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW)) {
      long at = 0;
      while (at < length) {
        at += from.transferTo(at, length - at, to);
      }
      to.force(true);
    }
    return copy;
  }
}
