package io.miniredis.server.persistence.start;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The setting {@code ignore-data-files}: the operator's word that a start may do without a file.
 *
 * <p>Each word is {@code FILE@CHECKSUM}. The checksum covers the content of all parts of the file,
 * and its {@link Effect}. So a word that stays in a deployment waives no other file, nor this one
 * after a change.
 */
public final class Waivers {
  private static final Logger LOG = LoggerFactory.getLogger(Waivers.class);
  private static final int BUFFER_BYTES = 256 << 10;

  /** What becomes of a waived file. */
  public enum Effect {
    /** The settings do not load it, so it stays. Settings that do are not affected. */
    LEAVE,
    /** The server would load and later replace it, so it is renamed. */
    SET_ASIDE
  }

  /**
   * A snapshot or an append-only file that stops a start.
   *
   * @param path its name in messages
   * @param files all its parts
   */
  public record Subject(Path path, List<Path> files, Effect effect) {}

  private final Disk disk;
  private final Path directory;
  private final List<String> given;
  private final Set<String> used = new LinkedHashSet<>();

  public Waivers(Config config, Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
    given = config.get(Settings.IGNORE_DATA_FILES);
  }

  /** Whether the setting names a file as it is now. It is read only if its name is there. */
  public boolean covers(Subject subject) throws IOException {
    String name = nameOf(subject) + "@";
    if (given.stream().noneMatch(word -> word.startsWith(name))) {
      return false;
    }
    String word = wordFor(subject);
    if (given.contains(word)) {
      used.add(word);
    }
    return given.contains(word);
  }

  /** The setting that waives a file, in addition to those that this start has waived. */
  public String settingFor(Subject subject) throws IOException {
    List<String> words = new ArrayList<>(used);
    words.add(wordFor(subject));
    return Settings.IGNORE_DATA_FILES.name() + " " + String.join(" ", words);
  }

  /** Logs the words that have had no effect, after all checks. */
  public void reportUnused() {
    for (String word : given) {
      if (!used.contains(word)) {
        LOG.warn(
            "ignore-data-files {} has no effect: no such file stops this start. Remove it", word);
      }
    }
  }

  /** A name that needs no quotes in a shell, a configuration file or YAML. */
  private String nameOf(Subject subject) {
    return directory
        .relativize(subject.path)
        .toString()
        .replace('\\', '/')
        .replaceAll("[^\\w./-]|^-", "_");
  }

  private String wordFor(Subject subject) throws IOException {
    CRC32C checksum = new CRC32C();
    checksum.update(subject.effect.name().getBytes(UTF_8));
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    for (Path file : subject.files) {
      try (SeekableByteChannel in = disk.read(file)) {
        // Only its time tells one truncated snapshot from the next.
        long time = subject.files.size() == 1 && in.size() == 0 ? file.toFile().lastModified() : 0;
        checksum.update((file.getFileName() + " " + in.size() + " " + time).getBytes(UTF_8));
        while (in.read(buffer.clear()) > 0) {
          checksum.update(buffer.flip());
        }
      }
    }
    return nameOf(subject) + "@" + HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
