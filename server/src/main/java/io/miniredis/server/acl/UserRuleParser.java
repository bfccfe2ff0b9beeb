package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Builds {@link UserPermissions} from rules in the syntax of ACL SETUSER. */
final class UserRuleParser {
  private static final String NO_SUCH_PASSWORD =
      "The password you are trying to remove from the user does not exist";
  private static final String NO_HASH =
      "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
          + " characters";

  private final AclCommandCatalog catalog;
  private final boolean keepsUnknown;
  private final boolean newUsersUseAllChannels;
  private boolean on;
  private boolean noPassword;
  private boolean sanitizes;
  private final List<String> passwords;
  private AclSelectorParser root;
  private final List<AclSelector> others;

  UserRuleParser(
      AclCommandCatalog catalog,
      boolean keepsUnknown,
      UserPermissions from,
      boolean newUsersUseAllChannels) {
    this.catalog = catalog;
    this.keepsUnknown = keepsUnknown;
    this.newUsersUseAllChannels = newUsersUseAllChannels;
    on = from.on();
    noPassword = from.noPassword();
    sanitizes = from.sanitizes();
    passwords = new ArrayList<>(from.passwords());
    root = new AclSelectorParser(catalog, keepsUnknown, from.root());
    others = new ArrayList<>(from.selectors().subList(1, from.selectors().size()));
  }

  UserPermissions toPermissions() {
    List<AclSelector> selectors = new ArrayList<>();
    selectors.add(root.toSelector());
    selectors.addAll(others);
    return new UserPermissions(
        on, noPassword, sanitizes, List.copyOf(passwords), List.copyOf(selectors));
  }

  /** Applies a rule. */
  void apply(String rule) throws AclRuleException {
    switch (rule.toLowerCase(Locale.ROOT)) {
      case "" -> {} // Redis accepts empty rules
      case "on" -> on = true;
      case "off" -> on = false;
      case "nopass" -> {
        noPassword = true;
        passwords.clear();
      }
      case "resetpass" -> {
        noPassword = false;
        passwords.clear();
      }
      case "sanitize-payload" -> sanitizes = true;
      case "skip-sanitize-payload" -> sanitizes = false;
      case "clearselectors" -> others.clear();
      case "reset" -> reset();
      default -> applyOther(rule);
    }
  }

  private void applyOther(String rule) throws AclRuleException {
    switch (rule.isEmpty() ? ' ' : rule.charAt(0)) {
      case '>' -> addPassword(hash(rule));
      case '#' -> addPassword(checkedHash(rule));
      case '<' -> removePassword(hash(rule));
      case '!' -> removePassword(checkedHash(rule));
      case '(' -> addSelector(rule);
      default -> root.apply(rule);
    }
  }

  private void reset() {
    on = false;
    noPassword = false;
    sanitizes = true;
    passwords.clear();
    others.clear();
    root = new AclSelectorParser(catalog, keepsUnknown, fresh());
  }

  private AclSelector fresh() {
    return fresh(newUsersUseAllChannels);
  }

  /** The initial selector of a new user, or of a rule in parentheses. */
  static AclSelector fresh(boolean allChannels) {
    AclSelector none = AclSelector.NONE;
    return new AclSelector(
        none.commands(),
        none.firstArguments(),
        none.commandRules(),
        false,
        none.keys(),
        allChannels,
        none.channels());
  }

  private static String hash(String rule) {
    return PasswordHash.hash(rule.substring(1).getBytes(ISO_8859_1));
  }

  private static String checkedHash(String rule) throws AclRuleException {
    String hash = rule.substring(1);
    if (!PasswordHash.isHash(hash)) {
      throw new AclRuleException(NO_HASH);
    }
    return hash;
  }

  private void addPassword(String hash) {
    if (!passwords.contains(hash)) {
      passwords.add(hash);
    }
    noPassword = false;
  }

  private void removePassword(String hash) throws AclRuleException {
    if (!passwords.remove(hash)) {
      throw new AclRuleException(NO_SUCH_PASSWORD);
    }
  }

  private void addSelector(String rule) throws AclRuleException {
    if (!rule.endsWith(")")) {
      throw new AclRuleException(AclSelectorParser.SYNTAX_ERROR);
    }
    AclSelectorParser selector = new AclSelectorParser(catalog, keepsUnknown, fresh());
    String inside = rule.substring(1, rule.length() - 1).strip();
    for (String each : inside.isEmpty() ? new String[0] : inside.split("\\s+")) {
      String word = each.matches("([\"']).*\\1") ? each.substring(1, each.length() - 1) : each;
      if (word.endsWith(")")) { // in a file, this word would end the selector
        throw new AclRuleException(AclSelectorParser.SYNTAX_ERROR);
      }
      selector.apply(word);
    }
    others.add(selector.toSelector());
  }
}
