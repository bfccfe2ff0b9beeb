package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.type.InvisibleCharacters;
import io.miniredis.server.config.type.SurrogateEscape;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a user in an ACL file or in the configuration. It explains mistakes without
 * showing a password, since its messages are logged.
 *
 * @param name bytes as Latin-1 text, like the rules
 */
record UserLine(String name, List<String> rules) {
  /** Why {@code requirepass} and a default user without a password are refused together. */
  static final String OPENS_DEFAULT_USER =
      "the default user has 'nopass', so requirepass would not protect the server. Remove this"
          + " definition, or replace 'nopass' with '>' and the password. To run without a"
          + " password, remove requirepass";

  /** Takes the words of a {@code user} directive. */
  static UserLine of(ConfigDirective directive) {
    List<String> words =
        directive.args().stream()
            .map(word -> new String(SurrogateEscape.encode(word), ISO_8859_1))
            .toList();
    return words.isEmpty()
        ? new UserLine("", words)
        : new UserLine(words.get(0), words.subList(1, words.size()));
  }

  /**
   * Creates the user, without registering it.
   *
   * @throws AclRuleException with a {@link AclRuleException#reason} that points to the mistake
   */
  User toUser(Users users) throws AclRuleException {
    for (String rule : rules) {
      if (rule.startsWith("#") && !rule.matches("(?s)#\\p{XDigit}{8}.*")) {
        throw new AclRuleException(
            "A comment must be on a line of its own: in a rule, # starts a SHA-256 hash");
      }
    }
    try {
      return users.createUnregistered(name, rules);
    } catch (AclRuleException e) {
      throw new AclRuleException(explain(e));
    }
  }

  /** Starts with Redis's text, which does not say where the rule is. */
  private String explain(AclRuleException e) {
    String rule = e.rule();
    if (rule == null) {
      return e.reason();
    }
    String error;
    if (rule.matches("[+-][!-~&&[^<>]]*")) {
      error = "Error in applying operation '" + rule + "': " + e.reason();
    } else {
      int index = indexOf(rule);
      String shown = mayBeSecret(index) ? "" : " ('" + rules.get(index) + "')";
      error = e.reason() + ". See rule " + (index + 1) + shown + " after the username";
      if (rule.matches("\\w.*\\*")) {
        error += ": a key pattern starts with ~, and a channel pattern with &";
      }
    }
    String oddity = oddity();
    return oddity == null ? error : error + ". Note that " + oddity;
  }

  /** Finds a rule, or the first word of a selector. */
  private int indexOf(String rule) {
    return Math.max(0, rules.indexOf(rules.contains(rule) ? rule : rule.split(" ", 2)[0]));
  }

  /**
   * Whether an invalid rule may be a password without its {@code >}, or the rest of one that has a
   * space. Neither is likely for a pattern, or further on in a line that has its password.
   */
  private boolean mayBeSecret(int index) {
    String rule = rules.get(index);
    if (!rule.matches("[!-~&&[^<>#!]]+")) {
      return true;
    }
    boolean isPattern = rule.matches("[~%&].*|[\\w.-]+:.*\\*|\\*");
    boolean followsPassword = index > 0 && rules.get(index - 1).matches("(?s)[<>].*");
    boolean hasPassword = rules.stream().anyMatch(each -> each.matches("(?s)[>#].+"));
    return !isPattern && (followsPassword || !hasPassword);
  }

  /** Describes the first character that has hardly the meaning that the author expects. */
  @Nullable String oddity() {
    for (int i = -1; i < rules.size(); i++) {
      String word = SurrogateEscape.decode((i < 0 ? name : rules.get(i)).getBytes(ISO_8859_1));
      String place = i < 0 ? "the username" : "rule " + (i + 1);
      OptionalInt invisible =
          word.codePoints().filter(c -> c != ' ' && InvisibleCharacters.contains(c)).findFirst();
      if (invisible.isPresent()) {
        return place
            + " contains "
            + InvisibleCharacters.describe(invisible.getAsInt())
            + ", which separates nothing there. Use a space between rules";
      }
      if (word.matches("(?s)" + (i < 0 ? "" : "([>~&]|%\\w+~)") + "[\"'\u2018\u201c\u201e].*")) {
        return "the quotes in "
            + place
            + " are part of the "
            + (i < 0 ? "name" : word.startsWith(">") ? "password" : "pattern")
            + ". Remove them unless that is intended";
      }
    }
    return null;
  }
}
