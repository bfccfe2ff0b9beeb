package io.miniredis.server.persistence.aof;

import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.rdb.RdbHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads an append-only file without running its commands, for {@code check-aof}. */
public final class AofFileCheck {
  private static final int BUFFER = 1 << 20;
  private static final int HEAD = 6;

  private AofFileCheck() {}

  /** Whether the file begins with an RDB snapshot. The channel must be at its beginning. */
  public static boolean hasSnapshot(SeekableByteChannel file) throws IOException {
    byte[] head = new byte[HEAD];
    Channels.newInputStream(file).readNBytes(head, 0, HEAD);
    file.position(0);
    return RdbHeader.matches(new String(head, StandardCharsets.US_ASCII));
  }

  /**
   * The contents of a file.
   *
   * @param counts the number of commands by name
   * @param end the offset at which the intact or the requested part ends
   * @param damage what follows that; null if there is none
   * @param isLater whether the rest is later than requested, and was not read
   * @param isMarked whether the file has an end mark
   */
  public record Outcome(
      Map<String, Long> counts,
      long end,
      @Nullable AofDamage damage,
      boolean isLater,
      boolean isMarked) {}

  /**
   * A file to check.
   *
   * @param isMarked whether the file has an end mark if another follows it
   * @param isLast whether its end may be removed, since no changes follow it
   */
  public record Named(Path path, boolean isBase, boolean isMarked, boolean isLast) {
    /** A file without a manifest. */
    public static Named alone(Path path) {
      return new Named(path, false, false, true);
    }

    /** Whether the file has lost its end although no command is incomplete. */
    public boolean lacksEnd(Outcome outcome) {
      return isMarked && !isLast && !outcome.isLater && !outcome.isMarked;
    }
  }

  /** Whether a file is a manifest, by its name or its first line. */
  public static boolean isManifest(Path file) throws IOException {
    try (InputStream in = Channels.newInputStream(DataFiles.open(file))) {
      return AofImport.isManifest(file.toString())
          || new String(in.readNBytes(HEAD), StandardCharsets.US_ASCII).startsWith("file ");
    }
  }

  /** The files of a manifest, in load order. */
  public static List<Named> files(Path manifest) throws IOException {
    try {
      AofManifest read = AofManifest.parse(Files.readString(manifest));
      List<Named> files = new ArrayList<>();
      boolean isLast = true;
      for (AofManifest.Entry entry : read.changes().reversed()) {
        Path file = manifest.resolveSibling(entry.name());
        files.add(0, new Named(file, false, entry.isMarked(), isLast));
        isLast &= Files.size(file) == 0;
      }
      if (read.base() != null) {
        Path file = manifest.resolveSibling(read.base().name());
        files.add(0, new Named(file, true, false, files.isEmpty()));
      }
      return files;
    } catch (AofManifest.ManifestException e) {
      throw new DataException(manifest, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads a file from its current position.
   *
   * @param isCommand whether a name in upper case may be in the file
   * @param until seconds since the epoch: reading stops at a later timestamp
   */
  public static Outcome read(
      SeekableByteChannel file, Named named, Predicate<String> isCommand, long until)
      throws IOException {
    AofReader reader = new AofReader(file, BUFFER);
    reader.until(until);
    reader.readsLastFile(named.isLast);
    Map<String, Long> counts = new TreeMap<>();
    AofDamage damage;
    try {
      AofReader.Next next = reader.next();
      for (; next == AofReader.Next.UNIT; next = reader.next()) {
        for (int i = 0; i < reader.commands(); i++) {
          String name = name(reader, i);
          if (!isCommand.test(name)) {
            return damaged(counts, AofDamage.unknownCommand(file, reader, name));
          }
          counts.merge(name, 1L, Long::sum);
        }
      }
      if (next != AofReader.Next.CUT_OFF) {
        boolean isLater = next == AofReader.Next.LATER;
        return new Outcome(counts, reader.wholeEnd(), null, isLater, reader.isAtMarkedEnd());
      }
      damage = AofDamage.cutOff(reader);
    } catch (AofReader.FormatException e) {
      damage = AofDamage.of(file, reader, e, named.isMarked);
    }
    return damaged(counts, damage);
  }

  private static Outcome damaged(Map<String, Long> counts, AofDamage damage) {
    return new Outcome(counts, damage.intactEnd(), damage, false, false);
  }

  private static String name(AofReader reader, int command) {
    int offset = reader.offsets(command)[0];
    int length = reader.lengths(command)[0];
    return new String(reader.buffer(), offset, length, StandardCharsets.ISO_8859_1)
        .toUpperCase(Locale.ROOT);
  }
}
