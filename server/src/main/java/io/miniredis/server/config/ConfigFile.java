package io.miniredis.server.config;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.PathGlob;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads redis.conf files: one directive per line; empty lines and comments are skipped. {@code
 * include} is replaced by the directives of its files; its path may contain glob patterns, and a
 * relative one starts from the working directory, as with Redis.
 */
public final class ConfigFile {
  private static final int MAX_INCLUDE_DEPTH = 16;

  private final List<ConfigDirective> directives = new ArrayList<>();

  private ConfigFile() {}

  /**
   * Returns the directives of a file and its includes.
   *
   * @throws ConfigException if a file cannot be read or a line cannot be parsed
   */
  public static List<ConfigDirective> read(Path file) {
    ConfigFile reader = new ConfigFile();
    reader.readFile(file, 0);
    return reader.directives;
  }

  /**
   * Returns the directives of a stream.
   *
   * @param name the stream's name in errors
   */
  public static List<ConfigDirective> read(String name, InputStream in) {
    ConfigFile reader = new ConfigFile();
    try {
      reader.readLines(name, TextFile.normalize(in.readAllBytes()), 0);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + name + ": " + FileErrors.reason(e));
    }
    return reader.directives;
  }

  /**
   * Replaces a configuration file atomically. One with secrets gets mode 0600.
   *
   * @throws ConfigException if a server could not load the new contents; the file is unchanged
   */
  public static void write(Path file, byte[] contents) throws IOException {
    ConfigFile reader = new ConfigFile();
    reader.readLines(file.toString(), contents, 0);
    reader.directives.forEach(new ConfigLoader(SettingValues.defaults())::apply);
    if (lines(contents).stream().anyMatch(ConfigFile::hasSecret)) {
      AtomicFileWriter.replaceOwnerOnly(file, contents);
    } else {
      AtomicFileWriter.replace(file, contents);
    }
  }

  private static boolean hasSecret(byte[] line) {
    List<String> words = isComment(line) ? null : ArgumentSplitter.split(line);
    if (words == null || words.size() < 2 || words.get(words.size() - 1).isEmpty()) {
      return false;
    }
    String name = words.get(0);
    Setting<?> setting = Settings.find(name);
    return setting == null
        ? name.equalsIgnoreCase("user") || name.equalsIgnoreCase("rename-command")
        : setting.secret();
  }

  /** Returns the directives of an {@code include} on the command line. */
  static List<ConfigDirective> included(ConfigDirective include) {
    ConfigFile reader = new ConfigFile();
    reader.include(include, 0);
    return reader.directives;
  }

  private void readFile(Path file, int depth) {
    byte[] bytes;
    try {
      bytes = TextFile.read(file);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + FileErrors.reason(e));
    }
    readLines(file.toString(), bytes, depth);
  }

  private void readLines(String name, byte[] bytes, int depth) {
    int number = 0;
    for (byte[] line : lines(bytes)) {
      number++;
      List<String> words = isComment(line) ? List.of() : ArgumentSplitter.split(line);
      if (words == null) {
        throw new ConfigException(
            name + ":" + number + ": unbalanced quotes in '" + visible(line) + "'");
      }
      if (!words.isEmpty()) {
        ConfigDirective directive =
            new ConfigDirective(name + ":" + number, words.get(0), words.subList(1, words.size()));
        take(directive, depth);
      }
    }
  }

  private void take(ConfigDirective directive, int depth) {
    if (directive.name().equals("include")) {
      include(directive, depth);
    } else {
      directives.add(directive);
    }
  }

  private void include(ConfigDirective directive, int depth) {
    if (directive.args().size() != 1) {
      throw directive.errorWithText("wrong number of arguments");
    }
    if (depth == MAX_INCLUDE_DEPTH) {
      throw directive.errorWithText("includes are nested more than " + depth + " levels deep");
    }
    for (Path file : files(directive)) {
      try {
        file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
      } catch (IOException e) {
        throw directive.errorWithText(FileErrors.reason(e));
      }
      if (Files.isDirectory(file)) {
        throw directive.errorWithText("this is a directory");
      }
      readFile(file, depth + 1);
    }
  }

  private static List<Path> files(ConfigDirective directive) {
    try {
      return PathGlob.expand(directive.args().get(0));
    } catch (InvalidPathException | IOException e) {
      throw directive.errorWithText("this path cannot be read");
    }
  }

  /** Splits a file into lines, without line feeds. */
  static List<byte[]> lines(byte[] bytes) {
    List<byte[]> lines = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        lines.add(Arrays.copyOfRange(bytes, start, i));
        start = i + 1;
      }
    }
    if (start < bytes.length) {
      lines.add(Arrays.copyOfRange(bytes, start, bytes.length));
    }
    return lines;
  }

  static boolean isComment(byte[] line) {
    for (byte b : line) {
      if (b != ' ' && (b < '\t' || b > '\r')) {
        return b == '#';
      }
    }
    return true;
  }

  /** Formats a line for an error message: only its first word if the rest may be a secret. */
  private static String visible(byte[] line) {
    String text = SurrogateEscape.decode(line).strip();
    int end = 0;
    while (end < text.length() && !Character.isWhitespace(text.charAt(end))) {
      end++;
    }
    Setting<?> setting = Settings.find(text.substring(0, end));
    return setting == null || setting.secret() ? text.substring(0, end) + " ..." : text;
  }
}
