package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.AtomicFileWriter;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The ACL file (setting {@code aclfile}): one user per line, {@code user NAME rule...}. A line that
 * starts with # is a comment.
 */
public final class AclFile {
  /**
   * The parsed file.
   *
   * @param errors the invalid lines with their reasons; the file is usable if this is empty
   */
  public record Contents(List<User> users, List<String> errors) {}

  private final Users users;
  private final Path file;

  public AclFile(Users users, Path file) {
    this.users = users;
    this.file = file;
  }

  /** Parses the file. The server's users do not change. */
  public Contents read() throws IOException {
    Map<String, User> parsed = new LinkedHashMap<>();
    List<String> errors = new ArrayList<>();
    List<String> lines;
    try {
      lines = new String(TextFile.read(file), ISO_8859_1).lines().toList();
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      boolean isBlank = line.isEmpty() || line.startsWith("#");
      String error = isBlank ? "" : parse(List.of(line.split("\\s+")), parsed);
      if (!error.isEmpty()) {
        errors.add(file + ":" + (i + 1) + error);
      }
    }
    return new Contents(List.copyOf(parsed.values()), errors);
  }

  /**
   * As {@link #read}.
   *
   * @throws ConfigException if the file cannot be read, or a line is invalid
   */
  public Contents readValid() {
    try {
      Contents contents = read();
      if (!contents.errors().isEmpty()) {
        throw new ConfigException(String.join("; ", contents.errors()));
      }
      return contents;
    } catch (IOException e) {
      throw new ConfigException("aclfile cannot be read: " + FileErrors.describe(e));
    }
  }

  /** Parses a line. Returns the error, or an empty text. */
  private String parse(List<String> words, Map<String, User> into) {
    if (!words.get(0).equals("user") || words.size() < 2) {
      return " should start with user keyword followed by the username.";
    }
    String name = words.get(1);
    try {
      User user = users.createUnregistered(name, words.subList(2, words.size()));
      boolean first = into.putIfAbsent(name, user) == null;
      return first ? "" : ": Duplicate user '" + name + "' found.";
    } catch (AclRuleException e) {
      return ": " + e.reason() + ".";
    }
  }

  /** Replaces the file atomically with the current users. */
  public void save() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (User user : users.all()) {
      lines.append(user.toLine()).append('\n');
    }
    try {
      AtomicFileWriter.replaceOwnerOnly(file, lines.toString().getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
  }
}
