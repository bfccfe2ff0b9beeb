package io.miniredis.server.persistence;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.persistence.aof.AofDamage;
import io.miniredis.server.persistence.aof.AofFileCheck;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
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

    boolean truncates() {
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
      return AofFileCheck.isManifest(file)
          ? check.manifest(file)
          : check.file(AofFileCheck.Named.alone(file));
    } catch (NoSuchFileException e) {
      lines.accept(e.getFile() + " does not exist");
    } catch (IOException e) {
      lines.accept(e.getMessage());
    }
    return false;
  }

  private boolean manifest(Path file) throws IOException {
    List<AofFileCheck.Named> files = AofFileCheck.files(file);
    List<String> names = files.stream().map(f -> f.path().getFileName().toString()).toList();
    lines.accept(file + ": " + String.join(", ", names));
    boolean whole = true;
    for (AofFileCheck.Named named : files) {
      whole &= file(named);
    }
    return whole;
  }

  private boolean file(AofFileCheck.Named named) throws IOException {
    Path file = named.path();
    try (FileChannel channel = DataFiles.open(file)) {
      if (file.toString().endsWith(".rdb")) {
        return RdbCheck.check(file, lines);
      }
      if (AofFileCheck.hasSnapshot(channel)
          && RdbCheck.checkPreamble(file, channel, lines) != RdbCheck.Verdict.VALID) {
        return false;
      }
      lines.accept(file + ": " + channel.size() + " bytes");
      AofFileCheck.Outcome outcome =
          AofFileCheck.read(
              channel, named.isMarked(), name -> commands.find(name) != null, task.until);
      outcome.counts().forEach((name, n) -> lines.accept("  " + name + ": " + n));
      AofDamage damage = outcome.damage();
      if (damage != null) {
        reportDamage(channel, named, damage);
        return false;
      }
      if (named.lacksEnd(outcome)) {
        lines.accept("DAMAGED: " + file + ": the file is truncated");
        return false;
      }
      return outcome.isLater()
          ? truncate(channel, file, outcome.end(), named.isLast())
          : whole(file);
    }
  }

  private boolean whole(Path file) {
    lines.accept("The file is valid.");
    if (task.truncates()) {
      lines.accept("Nothing in " + file + " is later than " + task.until + ".");
    }
    return true;
  }

  private void reportDamage(FileChannel channel, AofFileCheck.Named named, AofDamage damage)
      throws IOException {
    Path file = named.path();
    long end = damage.intactEnd();
    lines.accept("DAMAGED: " + file + ", byte " + damage.offset() + ": " + damage.problem());
    lines.accept("The first " + end + " bytes are intact, " + (channel.size() - end) + " follow");
    if (!named.isLast()) {
      lines.accept(
          "Later files depend on this one. Remove them from the manifest before you shorten it");
    } else if (damage.kind() != AofDamage.Kind.CORRUPT) {
      lines.accept("A crash leaves such an end. A start removes it, with aof-load-truncated yes");
    }
    if (task.fixes) {
      Path fixed = copy(channel, file, end, ".fixed");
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

  /** Copies the first bytes of a file to a new one beside it. An earlier copy is renamed. */
  private Path copy(FileChannel from, Path file, long length, String ending) throws IOException {
    Path copy = file.resolveSibling(file.getFileName() + ending);
    if (Files.exists(copy)) {
      Path earlier = Files.move(copy, AofTail.unusedName(Disk.real(), copy));
      lines.accept("The earlier " + copy + " is now " + earlier);
    }
    try (FileChannel to =
        FileChannel.open(copy, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW)) {
      long at = 0;
      while (at < length) {
        at += from.transferTo(at, length - at, to);
      }
      to.force(true);
    } catch (IOException e) {
      Files.deleteIfExists(copy); // a part of it would pass for the whole
      throw new IOException(copy + " cannot be written: " + e.getMessage(), e);
    }
    // The rest survives the rename, and tells a start that the file was shortened on purpose.
    new AofTail(Disk.real(), file.toAbsolutePath(), length).keepAside();
    return copy;
  }
}
