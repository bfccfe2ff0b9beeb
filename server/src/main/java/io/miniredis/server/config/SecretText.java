package io.miniredis.server.config;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.InvisibleCharacters;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes mistakes in text that may contain a secret, without showing the secret. */
final class SecretText {
  private static final String OPENING_QUOTES = "\"'\u2018\u201c\u201e";
  private static final String CLOSING_QUOTES = "\"'\u2019\u201d\u201c";

  private SecretText() {}

  /**
   * Returns the name with which a text starts. A wrong separator joins the value to the name, so
   * the name ends at the first character that none has, or after the name of a secret.
   */
  static String leadingName(String text) {
    String name = text.replaceFirst("(?s)[^\\w.-].*", "");
    String lower = name.toLowerCase(Locale.ROOT);
    return Settings.all().stream()
        .filter(Setting::secret)
        .flatMap(secret -> Stream.concat(Stream.of(secret.name()), secret.aliases().stream()))
        .filter(secret -> lower.startsWith(secret) && !lower.startsWith(secret + "-"))
        .findFirst()
        .orElse(name);
  }

  /** Returns the error for a directive whose name is unknown. */
  static String unknownSetting(ConfigDirective directive) {
    String word = directive.shownName();
    String dashes = directive.where().isEmpty() ? "--" : "";
    String name = dashes + leadingName(directive.name());
    if (name.length() == word.length()) {
      return "unknown setting '" + name + "'";
    }
    String error = "unknown setting '" + name + "...'";
    int next = word.codePointAt(name.length());
    if (InvisibleCharacters.contains(next)) {
      return error
          + ": it has the character "
          + InvisibleCharacters.describe(next)
          + ". Delete it, or replace it with an ordinary space";
    }
    return next == '=' || next == ':'
        ? error + ": separate the name and the value with a space, not with '" + (char) next + "'"
        : error;
  }

  /** Returns a warning if a password has characters that its author has hardly meant. */
  static @Nullable String warningAbout(String password, boolean isFromFile) {
    if (password.isEmpty()) {
      return null;
    }
    int first = password.codePointAt(0);
    int last = password.codePointBefore(password.length());
    String found;
    if (InvisibleCharacters.contains(last)) {
      found = "ends with " + InvisibleCharacters.describe(last);
    } else if (InvisibleCharacters.contains(first)) {
      found = "starts with " + InvisibleCharacters.describe(first);
    } else if (isFromFile && password.lines().count() > 1) {
      found = "has several lines";
    } else if (OPENING_QUOTES.indexOf(first) >= 0 && CLOSING_QUOTES.indexOf(last) >= 0) {
      found = "has quotes around it";
    } else {
      return null;
    }
    return found + ". That is part of the password: remove it unless it is intended";
  }
}
