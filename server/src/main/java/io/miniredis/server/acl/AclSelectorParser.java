package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds an {@link AclSelector} from rules in the syntax of ACL SETUSER. */
final class AclSelectorParser {
  static final String SYNTAX_ERROR = "Syntax error";

  private static final String UNKNOWN_COMMAND = "Unknown command or category name in ACL";
  private static final String AFTER_ALL_KEYS =
      "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have"
          + " any effect. Try 'resetkeys' to start with an empty list of patterns";
  private static final String AFTER_ALL_CHANNELS =
      "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not"
          + " have any effect. Try 'resetchannels' to start with an empty list of channels";
  private static final String FIRST_OF_SUBCOMMAND =
      "Allowing first-arg of a subcommand is not supported";

  private record CommandRule(int position, String text) {}

  private final AclCommandCatalog catalog;
  private final boolean keepsUnknown;
  private BitSet commands;
  private final Map<Integer, Set<String>> firstArguments = new HashMap<>();
  private final SortedMap<String, CommandRule> commandRules = new TreeMap<>(); // by their names
  private int nextRule;
  private boolean allKeys;
  private final Map<String, KeyPermission> keys = new LinkedHashMap<>(); // by their patterns
  private boolean allChannels;
  private final Map<String, Slice> channels = new LinkedHashMap<>();

  /**
   * @param keepsUnknown whether a rule for an unknown command is kept without effect, not refused
   */
  AclSelectorParser(AclCommandCatalog catalog, boolean keepsUnknown, AclSelector from) {
    this.keepsUnknown = keepsUnknown;
    this.catalog = catalog;
    commands = (BitSet) from.commands().clone();
    // Every start runs this, and would load a class for each lambda.
    for (Map.Entry<Integer, List<String>> words : from.firstArguments().entrySet()) {
      firstArguments.put(words.getKey(), new LinkedHashSet<>(words.getValue()));
    }
    for (String rule : from.commandRules()) {
      recordRule(rule.substring(1), rule.startsWith("+"));
    }
    allKeys = from.allKeys();
    for (KeyPermission key : from.keys()) {
      keys.put(key.pattern().toString(), key);
    }
    allChannels = from.allChannels();
    for (var channel : from.channels()) {
      channels.put(channel.toString(), channel);
    }
  }

  AclSelector toSelector() {
    // Patterns may follow %RW~*, but not ~*, which is how it is written.
    List<KeyPermission> sorted = new ArrayList<>(keys.values());
    sorted.sort(Comparator.comparing(key -> key.toString().equals("~*")));
    Map<Integer, List<String>> arguments = new HashMap<>();
    for (var words : firstArguments.entrySet()) {
      arguments.put(words.getKey(), List.copyOf(words.getValue()));
    }
    return new AclSelector(
        commands,
        Map.copyOf(arguments),
        commandRules.values().stream()
            .sorted(Comparator.comparingInt(CommandRule::position))
            .map(CommandRule::text)
            .toList(),
        allKeys,
        List.copyOf(sorted),
        allChannels,
        List.copyOf(channels.values()));
  }

  /** Applies a rule. */
  void apply(String rule) throws AclRuleException {
    switch (rule.toLowerCase(Locale.ROOT)) {
      case "allkeys", "~*" -> allKeys();
      case "resetkeys" -> {
        allKeys = false;
        keys.clear();
      }
      case "allchannels", "&*" -> {
        allChannels = true;
        channels.clear();
      }
      case "resetchannels" -> {
        allChannels = false;
        channels.clear();
      }
      case "allcommands", "+@all" -> allCommands(true);
      case "nocommands", "-@all" -> allCommands(false);
      default -> applyPattern(rule);
    }
  }

  private void applyPattern(String rule) throws AclRuleException {
    char first = rule.isEmpty() ? ' ' : rule.charAt(0);
    switch (first) {
      case '~' -> addKeys(rule.substring(1), true, true);
      case '%' -> addKeysForUse(rule);
      case '&' -> addChannels(rule.substring(1));
      case '+', '-' -> {
        String name = rule.substring(1).toLowerCase(Locale.ROOT);
        if ((AbsentCommands.artifactOf(name) != null && catalog.find(name) < 0)
            || (keepsUnknown && isUnknown(name))) {
          recordRule(name, first == '+');
        } else if (name.startsWith("@")) {
          category(name, first == '+');
        } else {
          command(name, first == '+');
        }
      }
      default -> throw new AclRuleException(SYNTAX_ERROR);
    }
  }

  private boolean isUnknown(String name) {
    if (name.startsWith("@")) {
      return catalog.category(name.substring(1)) == null;
    }
    int id = catalog.find(name.split("\\|", 2)[0]);
    return catalog.find(name) < 0 && (id < 0 || !catalog.subcommands(id).isEmpty());
  }

  // ---- keys and channels

  private void allKeys() {
    allKeys = true;
    keys.clear();
  }

  private void addKeysForUse(String rule) throws AclRuleException {
    if (allKeys) {
      throw new AclRuleException(AFTER_ALL_KEYS); // before the syntax check, as in Redis
    }
    int tilde = rule.indexOf('~'); // without it, the pattern is empty
    String uses = Case.upper(rule.substring(1, tilde < 0 ? rule.length() : tilde));
    if (!uses.matches("R|W|RW|WR")) {
      throw new AclRuleException(SYNTAX_ERROR);
    }
    addKeys(tilde < 0 ? "" : rule.substring(tilde + 1), uses.contains("R"), uses.contains("W"));
  }

  private void addKeys(String pattern, boolean read, boolean write) throws AclRuleException {
    if (allKeys) {
      throw new AclRuleException(AFTER_ALL_KEYS);
    }
    keys.merge(
        pattern,
        new KeyPermission(slice(checkPattern(pattern)), read, write),
        (known, added) ->
            new KeyPermission(known.pattern(), read || known.read(), write || known.write()));
  }

  private void addChannels(String pattern) throws AclRuleException {
    if (allChannels) {
      throw new AclRuleException(AFTER_ALL_CHANNELS);
    }
    channels.putIfAbsent(pattern, slice(checkPattern(pattern)));
  }

  /** Rejects patterns and first arguments with blanks: the ACL file could not represent them. */
  private static String checkPattern(String pattern) throws AclRuleException {
    if (pattern.chars().anyMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'))) {
      throw new AclRuleException(SYNTAX_ERROR);
    }
    return pattern;
  }

  private static Slice slice(String pattern) {
    return Slice.of(pattern.getBytes(ISO_8859_1));
  }

  // ---- commands

  private void allCommands(boolean allow) {
    commands = new BitSet();
    if (allow) {
      commands.set(0, catalog.idLimit());
    }
    firstArguments.clear();
    commandRules.clear();
    recordRule("@all", allow);
  }

  private void category(String name, boolean allow) throws AclRuleException {
    BitSet ids = catalog.category(name.substring(1));
    if (ids == null) {
      throw new AclRuleException(UNKNOWN_COMMAND);
    }
    ids.stream().forEach(id -> set(id, allow));
    recordRule(name, allow);
  }

  private void command(String name, boolean allow) throws AclRuleException {
    int id = catalog.find(name);
    if (id >= 0) {
      set(id, allow);
      catalog.subcommands(id).stream().forEach(sub -> set(sub, allow));
    } else {
      firstArgument(name, allow);
    }
    recordRule(name, allow);
  }

  /** Applies {@code +select|0}: a command that is only allowed with this first argument. */
  private void firstArgument(String name, boolean allow) throws AclRuleException {
    int bar = name.indexOf('|');
    int last = name.lastIndexOf('|');
    int id = bar < 0 ? -1 : catalog.find(name.substring(0, bar));
    if (id < 0) {
      throw new AclRuleException(UNKNOWN_COMMAND);
    }
    boolean container = !catalog.subcommands(id).isEmpty();
    if (!allow || (bar == last ? container : catalog.find(name.substring(0, last)) < 0)) {
      throw new AclRuleException(UNKNOWN_COMMAND);
    }
    if (container) {
      throw new AclRuleException(FIRST_OF_SUBCOMMAND);
    }
    String word = checkPattern(name.substring(bar + 1));
    if (word.isBlank() || !word.equals(word.strip())) {
      throw new AclRuleException(SYNTAX_ERROR);
    }
    if (!commands.get(id)) {
      firstArguments.computeIfAbsent(id, first -> new LinkedHashSet<>()).add(word);
    }
  }

  private void set(int id, boolean allow) {
    commands.set(id, allow);
    firstArguments.remove(id);
  }

  /** Appends a rule to the selector's description, and removes the rules that it overrides. */
  private void recordRule(String name, boolean allow) {
    commandRules.subMap(name + '|', name + (char) ('|' + 1)).clear();
    commandRules.put(name, new CommandRule(nextRule++, (allow ? "+" : "-") + name));
  }
}
