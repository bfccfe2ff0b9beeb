package io.miniredis.server.persistence.aof;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.rdb.RdbHeader;
import java.io.IOException;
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
   * @param end the offset after the last intact command or transaction
   * @param problem the damage after that; null if there is none
   * @param problemAt the offset of the damage
   * @param isLater whether the rest is later than requested, and was not read
   * @param isMarked whether the file has an end mark
   */
  public record Outcome(
      Map<String, Long> counts,
      long end,
      @Nullable String problem,
      long problemAt,
      boolean isLater,
      boolean isMarked) {}

  /**
   * A file in a manifest.
   *
   * @param isMarked whether the file has an end mark if another follows it
   */
  public record Named(String name, boolean isMarked) {}

  /** The files of a manifest, in load order. */
  public static List<Named> files(Path manifest) throws IOException {
    try {
      AofManifest read = AofManifest.parse(Files.readString(manifest));
      List<Named> files = new ArrayList<>();
      if (read.base() != null) {
        files.add(new Named(read.base().name(), false));
      }
      read.changes().forEach(entry -> files.add(new Named(entry.name(), entry.isMarked())));
      return files;
    } catch (AofManifest.ManifestException e) {
      throw new DataException(manifest, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Reads a file from its current position.
   *
   * @param until seconds since the epoch: reading stops at a later timestamp
   */
  public static Outcome read(SeekableByteChannel file, CommandTable commands, long until)
      throws IOException {
    long end = file.position();
    AofReader reader = new AofReader(file, BUFFER);
    reader.until(until);
    Map<String, Long> counts = new TreeMap<>();
    try {
      AofReader.Next next = reader.next();
      while (next == AofReader.Next.UNIT) {
        for (int i = 0; i < reader.commands(); i++) {
          counts.merge(name(reader, i, commands), 1L, Long::sum);
        }
        end = reader.offset();
        next = reader.next();
      }
      end = reader.offset(); // including the checksum
      String problem = next == AofReader.Next.CUT_OFF ? "unexpected end of file" : null;
      boolean isLater = next == AofReader.Next.LATER;
      return new Outcome(counts, end, problem, end, isLater, reader.isAtMarkedEnd());
    } catch (AofReader.FormatException e) {
      return new Outcome(counts, end, e.getMessage(), e.offset(), false, false);
    }
  }

  private static String name(AofReader reader, int command, CommandTable commands)
      throws AofReader.FormatException {
    int[] offsets = reader.offsets(command);
    int[] lengths = reader.lengths(command);
    String name =
        new String(reader.buffer(), offsets[0], lengths[0], StandardCharsets.ISO_8859_1)
            .toUpperCase(Locale.ROOT);
    if (commands.find(name) == null) {
      throw new AofReader.FormatException(
          reader.unitOffset(), "there is no command '" + name + "'");
    }
    return name;
  }
}
