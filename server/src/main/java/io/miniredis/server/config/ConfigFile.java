package io.miniredis.server.config;

import io.miniredis.protocol.InlineParser;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.PathGlob;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads redis.conf files: one directive per line; empty lines and comments are skipped. {@code
 * include} is replaced by the directives of its files. Its path may contain glob patterns, and a
 * relative one starts from the last {@code dir} before it, since Redis changes its working
 * directory there. So one instance reads all sources of a server, in their order.
 */
public final class ConfigFile {
  private static final int MAX_INCLUDE_DEPTH = 16;
  private static final String COMMENT_RULE =
      "a comment must be on a line of its own. If the # is part of the value, put that in quotes";
  private static final Path WORKING_DIRECTORY = Path.of("");

  private final List<ConfigDirective> directives = new ArrayList<>();
  private final InlineParser parser = new InlineParser();
  private boolean hasRelativeInclude;

  ConfigFile() {}

  /**
   * Returns the directives of a server's configuration file and its includes.
   *
   * @throws ConfigException if a file cannot be read or a line cannot be parsed
   */
  public static List<ConfigDirective> read(Path file) {
    return new ConfigFile().addFile(file).directives;
  }

  /**
   * Returns the directives of a stream.
   *
   * @param name the stream's name in errors
   */
  public static List<ConfigDirective> read(String name, InputStream in) {
    return new ConfigFile().addStream(name, in).directives;
  }

  /**
   * Replaces a configuration file atomically. One with secrets gets mode 0600.
   *
   * @throws ConfigException if a server could not load the new contents; the file is unchanged
   */
  public static void write(Path file, byte[] contents) throws IOException {
    write(file, contents, directives -> {});
  }

  /** As {@link #write(Path, byte[])}, with a further check of the new directives. */
  static void write(Path file, byte[] contents, Consumer<List<ConfigDirective>> check)
      throws IOException {
    List<ConfigDirective> directives = new ConfigFile().addFile(file, contents).directives;
    directives.forEach(new ConfigLoader(SettingValues.defaults())::apply);
    check.accept(directives);
    if (TextFile.lines(contents).stream().anyMatch(ConfigFile::hasSecret)) {
      AtomicFileWriter.replaceOwnerOnly(file, contents);
    } else {
      AtomicFileWriter.replace(file, contents);
    }
  }

  private static boolean hasSecret(TextFile.Line line) {
    List<String> words = words(line);
    if (words.size() < 2 || words.get(words.size() - 1).isEmpty()) {
      return false;
    }
    String name = words.get(0);
    Setting<?> setting = Settings.find(name);
    return setting == null
        ? name.equalsIgnoreCase("user") || name.equalsIgnoreCase("rename-command")
        : setting.secret();
  }

  /** The words of a line; none for a comment or an invalid line. */
  static List<String> words(TextFile.Line line) {
    List<String> words = line.isBlankOrComment() ? null : ArgumentSplitter.split(line.bytes());
    return words == null ? List.of() : words;
  }

  /** The directives so far, in their order. */
  List<ConfigDirective> directives() {
    return List.copyOf(directives);
  }

  /** Whether the directives depend on the {@code dir} lines before an {@code include}. */
  boolean hasRelativeInclude() {
    return hasRelativeInclude;
  }

  /** Adds the server's configuration file. */
  ConfigFile addFile(Path file) {
    return addFile(file, contents(file));
  }

  /** Adds the server's configuration file, as if it had these contents. */
  ConfigFile addFile(Path file, byte[] contents) {
    readLines(file.toString(), contents, /* isOfConfigFile= */ true, 0);
    return this;
  }

  ConfigFile addStream(String name, InputStream in) {
    try {
      readLines(name, TextFile.normalize(in.readAllBytes()), /* isOfConfigFile= */ false, 0);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + name + ": " + FileErrors.reason(e));
    }
    return this;
  }

  /** Adds the directives of environment variables, which include no files. */
  void addVariables(List<ConfigDirective> variables) {
    directives.addAll(variables);
  }

  void addOption(ConfigDirective option) {
    take(option, 0);
  }

  private static byte[] contents(Path file) {
    try {
      return TextFile.read(file);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + file + ": " + FileErrors.reason(e));
    }
  }

  private void readLines(String name, byte[] bytes, boolean isOfConfigFile, int depth) {
    for (TextFile.Line line : TextFile.lines(bytes)) {
      if (line.isBlankOrComment()) {
        continue;
      }
      String where = name + ":" + line.number();
      List<String> words = ArgumentSplitter.split(parser, line.bytes());
      if (words == null) {
        String hint = parser.firstHash() < 0 ? "" : "; " + COMMENT_RULE;
        throw new ConfigException(
            where + ": unbalanced quotes in '" + visible(line.bytes()) + "'" + hint);
      }
      ConfigDirective directive =
          new ConfigDirective(
              where, words.get(0), words.subList(1, words.size()), isOfConfigFile, "");
      if (endsInComment(directive)) {
        throw directive.error(directive.name() + ": " + COMMENT_RULE);
      }
      take(directive, depth);
    }
  }

  /**
   * Whether the line just split has an unquoted {@code #} that cannot be a value. It is not
   * skipped: in {@code requirepass a #b}, it might be the rest of the password.
   */
  private boolean endsInComment(ConfigDirective directive) {
    if (parser.firstHash() < 0) {
      return false;
    }
    int count = directive.args().size();
    Setting<?> setting = Settings.find(directive.name());
    if (setting != null) {
      return count > 1;
    }
    return switch (directive.name()) {
      case "include" -> count > 1;
      case "rename-command" -> count > 2;
      case "loadmodule" -> parser.firstLoneHash() >= 0;
      default -> false; // in the rules of a user, it also starts a hash
    };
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
      readLines(file.toString(), contents(file), directive.isOfConfigFile(), depth + 1);
    }
  }

  /** Fails where a path is meant from the working directory: those files may have the password. */
  private List<Path> files(ConfigDirective include) {
    String path = include.args().get(0);
    try {
      if (new File(path).isAbsolute()) {
        return PathGlob.expand(WORKING_DIRECTORY, path);
      }
      hasRelativeInclude = true;
      Path dir = lastDir();
      List<Path> files = PathGlob.expand(dir, path);
      if (files.stream().allMatch(Files::notExists)
          && PathGlob.expand(WORKING_DIRECTORY, path).stream().anyMatch(Files::exists)) {
        throw include.errorWithText(
            "a relative path starts from dir, "
                + dir
                + ", where nothing matches, not from the working directory, "
                + WORKING_DIRECTORY.toAbsolutePath()
                + ". Use an absolute path, or put the include before dir");
      }
      return files;
    } catch (InvalidPathException | IOException e) {
      throw include.errorWithText("this path cannot be read");
    }
  }

  private Path lastDir() {
    ConfigLoader loader = new ConfigLoader(SettingValues.defaults());
    directives.stream()
        .filter(directive -> directive.name().equals(Settings.DIR.name()))
        .forEach(loader::apply);
    return loader.given().isEmpty() ? WORKING_DIRECTORY : loader.values().get(Settings.DIR);
  }

  /** Formats a line for an error message: only its name if the rest may be a secret. */
  static String visible(byte[] line) {
    String text = SurrogateEscape.decode(line).strip();
    String name = SecretText.leadingName(text);
    Setting<?> setting = Settings.find(name);
    return setting == null || setting.secret() ? name + " ..." : text;
  }
}
