package io.miniredis.search.command;

import static io.miniredis.server.engine.CommandDefinition.command;
import static java.util.Map.entry;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.SettingReplication;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The settings {@code search-*} under the names that they had before Redis 8. */
final class FtConfig {
  /** The limit of results that stands for none. */
  private static final String UNLIMITED = Long.toString(1L << 31);

  /** The old names that do not follow from the new ones, by the new ones without their prefix. */
  private static final Map<String, List<String>> IRREGULAR_NAMES =
      Map.ofEntries(
          entry("min-prefix", List.of("MINPREFIX")),
          entry("min-stem-len", List.of("MINSTEMLEN")),
          entry("max-search-results", List.of("MAXSEARCHRESULTS")),
          entry("max-aggregate-results", List.of("MAXAGGREGATERESULTS")),
          entry("max-prefix-expansions", List.of("MAXEXPANSIONS", "MAXPREFIXEXPANSIONS")),
          entry("max-doctablesize", List.of("MAXDOCTABLESIZE")),
          entry("gc-scan-size", List.of("GCSCANSIZE")),
          entry("no-gc", List.of("NOGC")),
          entry("fork-gc-sleep-before-exit", List.of("FORKGC_SLEEP_BEFORE_EXIT")),
          entry("ext-load", List.of("EXTLOAD")),
          entry("friso-ini", List.of("FRISOINI")),
          entry("threads", List.of("SEARCH_THREADS")),
          entry("io-threads", List.of("SEARCH_IO_THREADS")));

  /** A setting under an old name. Its flags are {@code true} and {@code false}. */
  private record Option(String name, Setting<?> setting) {
    static Stream<Option> all() {
      return SearchSettings.SEARCH.rows().stream().flatMap(Option::of);
    }

    private static Stream<Option> of(Setting<?> setting) {
      String name = setting.name().substring("search-".length());
      String regular = name.toUpperCase(Locale.ROOT).replace('-', '_');
      return IRREGULAR_NAMES.getOrDefault(name, List.of(regular)).stream()
          .map(old -> new Option(old, setting));
    }

    boolean limitsResults() {
      return setting == SearchSettings.SEARCH_MAX_SEARCH_RESULTS
          || setting == SearchSettings.SEARCH_MAX_AGGREGATE_RESULTS;
    }

    String value(Config config) {
      String text =
          config.get(setting) instanceof Boolean flag ? flag.toString() : config.text(setting);
      return limitsResults() && text.equals(UNLIMITED) ? "unlimited" : text;
    }

    /** Reads a value, and returns it as CONFIG SET takes it. */
    String read(OptionReader args) {
      if (limitsResults() && args.accept("-1")) {
        return UNLIMITED;
      }
      if (setting.defaultValue() instanceof Number) {
        return Long.toString(args.integer("", 0, Long.MAX_VALUE));
      }
      if (setting.defaultValue() instanceof Boolean) {
        return args.accept("TRUE") ? "yes" : args.accept("FALSE") ? "no" : args.next();
      }
      return args.next();
    }
  }

  private final Config config;
  private final SettingReplication replication;

  private FtConfig(Config config, SettingReplication replication) {
    this.config = config;
    this.replication = replication;
  }

  static CommandDefinition container(Config config, SettingReplication replication) {
    FtConfig commands = new FtConfig(config, replication);
    return CommandDefinition.container(
        CommandGroup.SEARCH,
        "FT.CONFIG",
        "1.0.0",
        "Commands about the settings of search.",
        command(FT_CONFIG_GET, commands::get),
        command(FT_CONFIG_HELP, commands::help),
        command(FT_CONFIG_SET, commands::set));
  }

  private static CommandSpec spec(CommandSpec.Builder builder, String summary) {
    return builder
        .acl(AclCategory.SEARCH, AclCategory.ADMIN)
        .tips("dont_cache")
        .deprecated("8.0.0", "CONFIG")
        .docs("1.0.0", "O(1)", summary);
  }

  private static final CommandSpec FT_CONFIG_GET =
      spec(SearchCommands.reading("FT.CONFIG GET", -3, "option"), "Returns settings of search.");

  private void get(Call call) {
    reply(call, /* describes= */ false);
  }

  private static final CommandSpec FT_CONFIG_HELP =
      spec(SearchCommands.reading("FT.CONFIG HELP", -3, "option"), "Describes settings of search.");

  private void help(Call call) {
    reply(call, /* describes= */ true);
  }

  private void reply(Call call, boolean describes) {
    List<Option> options =
        Option.all().filter(option -> call.argIs(2, "*") || call.argIs(2, option.name())).toList();
    ReplyWriter reply = call.reply();
    if (reply.protocol() == 3) {
      reply.map(options.size());
    } else {
      reply.array(options.size());
    }
    for (Option option : options) {
      if (reply.protocol() == 2) {
        reply.array(describes ? 5 : 2);
      }
      reply.simple(option.name());
      if (describes) {
        describe(reply, option.setting);
      }
      reply.bulk(option.value(config));
    }
  }

  private static void describe(ReplyWriter reply, Setting<?> setting) {
    if (reply.protocol() == 3) {
      reply.map(2);
    }
    reply.simple("Description");
    reply.simple("The setting " + setting.name() + ": " + setting.takes());
    reply.simple("Value");
  }

  private static final CommandSpec FT_CONFIG_SET =
      spec(
          SearchCommands.writing("FT.CONFIG SET", -3, "option value").changesConfig(),
          "Changes a setting of search.");

  private void set(Call call) {
    Option option =
        Option.all()
            .filter(each -> call.argIs(2, each.name))
            .findFirst()
            .orElseThrow(() -> SearchError.OPTION_INVALID.of("Invalid option"));
    if (!option.setting.mutable()) {
      throw SearchError.OPTION_INVALID.of("Not modifiable at runtime");
    }
    OptionReader args = SearchOptions.reader(call, 3);
    String value = option.read(args);
    try {
      replication.set(call, List.of(new Config.Pair(option.setting.name(), value)), false);
    } catch (ConfigException e) {
      throw SearchError.PARSE_ARGS.of(
          option.name
              + " must be "
              + option
                  .setting
                  .takes()
                  .replaceAll("^(\\d+) to (\\d+)$", "between $1 and $2 inclusive"));
    }

    call.reply().simple(args.hasNext() ? "EXCESSARGS" : "OK");
  }
}
