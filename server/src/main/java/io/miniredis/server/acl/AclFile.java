package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.AtomicFileWriter;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.InvisibleCharacters;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The ACL file (setting {@code aclfile}): one user per line, {@code user NAME rule...}. A line that
 * starts with # is a comment. As in Redis, quotes are ordinary characters.
 */
public final class AclFile {
  /** Tabs separate words too, except in a password after a space, where Redis keeps them. */
  private static final Pattern WORD = Pattern.compile("(?<= )[<>][^ ]*|\\S+");

  /**
   * The parsed file.
   *
   * @param errors the invalid lines with their reasons; the file is usable if this is empty
   * @param warnings the valid lines that hardly mean what their author expects
   */
  public record Contents(List<User> users, List<String> errors, List<String> warnings) {
    public void logWarnings() {
      warnings.forEach(LoggerFactory.getLogger(AclFile.class)::warn);
    }
  }

  private final Users users;
  private final Path file;

  public AclFile(Users users, Path file) {
    this.users = users;
    this.file = file;
  }

  /**
   * Parses the file. The server's users do not change.
   *
   * @param hasRequirepass whether a default user that needs no password is an error
   */
  public Contents read(boolean hasRequirepass) throws IOException {
    List<TextFile.Line> lines;
    try {
      lines = TextFile.lines(file);
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
    Map<String, User> parsed = new LinkedHashMap<>();
    List<String> errors = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (TextFile.Line line : lines) {
      if (line.isBlankOrComment()) {
        continue;
      }
      String where = file + ":" + line.number();
      List<String> words = words(line.text());
      if (words.size() < 2 || !words.get(0).equalsIgnoreCase("user")) {
        errors.add(
            where + " should start with user keyword followed by the username." + why(words));
        continue;
      }
      UserLine definition = new UserLine(words.get(1), words.subList(2, words.size()));
      try {
        User user = definition.toUser(users);
        String oddity = definition.oddity();
        if (parsed.putIfAbsent(user.name(), user) != null) {
          errors.add(where + ": Duplicate user '" + user.name() + "' found.");
        } else if (hasRequirepass && user.isOpenDefault()) {
          errors.add(where + ": " + UserLine.OPENS_DEFAULT_USER + ".");
        } else if (oddity != null) {
          warnings.add(where + ": " + oddity);
        }
      } catch (AclRuleException e) {
        errors.add(where + ": " + e.reason() + ".");
      }
    }
    return new Contents(List.copyOf(parsed.values()), errors, warnings);
  }

  private static List<String> words(String line) {
    String trimmed = line.replaceFirst("(?<![ \t])[ \t]+\\z", "");
    return WORD.matcher(trimmed).results().map(MatchResult::group).toList();
  }

  /** Names an invisible character that hides the keyword. */
  private static String why(List<String> words) {
    return SurrogateEscape.decode(words.get(0).getBytes(ISO_8859_1))
        .codePoints()
        .filter(InvisibleCharacters::contains)
        .mapToObj(point -> " It contains " + InvisibleCharacters.describe(point) + ".")
        .findFirst()
        .orElse("");
  }

  /**
   * As {@link #read}.
   *
   * @throws ConfigException if the file cannot be read, or a line is invalid
   */
  public Contents readValid(boolean hasRequirepass) {
    try {
      Contents contents = read(hasRequirepass);
      if (!contents.errors().isEmpty()) {
        throw new ConfigException(String.join("; ", contents.errors()));
      }
      return contents;
    } catch (IOException e) {
      throw new ConfigException("aclfile cannot be read: " + FileErrors.describe(e));
    }
  }

  /**
   * Replaces the file atomically with the current users.
   *
   * @throws ConfigException if the next start would refuse them; the file is unchanged
   */
  public void save(Config config) throws IOException {
    List<User> saved = users.save();
    if (saved.stream().anyMatch(User::isOpenDefault)) {
      SavedUsers.requireNoRequirepass(config);
    }
    StringBuilder lines = new StringBuilder();
    for (User user : saved) {
      lines.append(user.toLine()).append('\n');
    }
    try {
      AtomicFileWriter.replaceOwnerOnly(file, lines.toString().getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw FileErrors.at(file, e);
    }
    users.markStored(saved);
    SavedUsers.warnIfNextStartFails(config, saved);
  }
}
