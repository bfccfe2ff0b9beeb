package io.miniredis.it.conformance;

import io.miniredis.it.conformance.CompatibilityNote.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code docs/reference/compatibility.md} from the commands of the server. */
final class CompatibilityDoc {
  /** A table of the page: a command group, as {@code commands.tsv} names it. */
  private record Section(String group, String title) {}

  private static final List<Section> SECTIONS =
      List.of(
          new Section("string", "Strings"),
          new Section("bitmap", "Bitmaps"),
          new Section("hyperloglog", "HyperLogLogs"),
          new Section("list", "Lists"),
          new Section("hash", "Hashes"),
          new Section("set", "Sets"),
          new Section("sorted-set", "Sorted sets"),
          new Section("geo", "Geospatial indices"),
          new Section("stream", "Streams"),
          new Section("array", "Arrays"),
          new Section("queue", "Queues"),
          new Section("generic", "Keys"),
          new Section("transactions", "Transactions"),
          new Section("pubsub", "Publish and subscribe"),
          new Section("connection", "Connections"),
          new Section("server", "Server"),
          new Section("scripting", "Scripts and functions"),
          new Section("cluster", "Cluster"),
          new Section("vectorset", "Vector sets"),
          new Section("json", "JSON"),
          new Section("search", "Search"),
          new Section("timeseries", "Time series"),
          new Section("probabilistic", "Probabilistic types"),
          new Section("internal", "Internal commands"));

  private static final String WORKS = "works";
  private static final String NOT_IMPLEMENTED = "not implemented";
  private static final String NOT_PLANNED = "not planned";

  private final Set<String> there;
  private final List<CompatibilityNote> notes;
  private final Map<String, String> sources;

  /**
   * @param there the commands and subcommands of the server, as {@link CommandMetadata} names them
   * @param sources as {@link CommandSources} finds them
   */
  CompatibilityDoc(Set<String> there, List<CompatibilityNote> notes, Map<String, String> sources) {
    this.sources = sources;
    this.there = there;
    this.notes = notes;
  }

  /** A row of the command tables. */
  record Row(String name, String group, String since) {
    static Row of(String line) {
      String[] c = line.split("\t", -1);
      return new Row(c[0], c[1], c[2]);
    }

    /** The name as in COMMAND LIST. */
    String fullName() {
      return name.toLowerCase(Locale.ROOT).replace(' ', '|');
    }
  }

  String text() {
    return head()
        + SECTIONS.stream().map(this::overview).collect(Collectors.joining())
        + SECTIONS.stream().map(this::section).collect(Collectors.joining())
        + suite()
        + searchSuite()
        + examples();
  }

  /** The pages of {@code doc-examples.tsv}, by reason. */
  private static String examples() {
    Map<String, List<String>> byReason = new TreeMap<>();
    for (String line : CommandCatalogue.rows("/doc-examples.tsv")) {
      String[] c = line.split("\t", -1);
      byReason
          .computeIfAbsent(c[2], reason -> new ArrayList<>())
          .add("`%s` (%s)".formatted(c[0], c[1]));
    }
    StringBuilder text =
        new StringBuilder(
            """

            ## Examples from Redis's documentation

            The example sessions for JSON, search, time series and the probabilistic types were run against this server. These replies differ:

            | page (examples) | reason |
            | --- | --- |
            """);
    byReason.forEach(
        (reason, pages) -> text.append("| " + String.join(", ", pages) + " | " + reason + " |\n"));
    return text.toString();
  }

  private static String suite() {
    return """

        ## Redis's test suite

        `integration-tests/redis-suite` runs the suite of Redis 8.8 against Redis 8.8 and against this server, with its default settings. It leaves out the tests that are tagged
        `slow`, `cluster` or `defrag`, the fuzzer, and the units `psync2*`, `replication-buffer` and `failover`. A test that is not run counts as a failure.

        | units | Redis 8.8 passes | this server passes |
        | --- | --- | --- |
        | `unit/` | 3,700 | 3,564 (96.3 %) |
        | `integration/` | 597 | 489 (81.9 %) |
        | all | 4,297 | 4,053 (94.3 %) |

        The figures come from one run on two cores, two units at a time. `unit/wait` was repeated after a fix.

        These tests fail (timing-dependent ones only intermittently):

        """
        + failures("/redis-suite.tsv");
  }

  private static String searchSuite() {
    return String.format(
            Locale.ROOT,
            """

            ## RediSearch's test suite

            The flow tests of RediSearch 8.10 were run against one server, without those that need internal commands, replicas or a cluster.
            Of 1,027 tests, %d fail:

            """,
            CommandCatalogue.rows("/search-suite.tsv").size())
        + failures("/search-suite.tsv");
  }

  /** The failing tests of a table, by reason and unit. */
  private static String failures(String table) {
    Map<String, Map<String, List<String>>> byReason = new LinkedHashMap<>();
    for (String line : CommandCatalogue.rows(table)) {
      String[] c = line.split("\t", -1);
      if (c.length != 3) {
        throw new IllegalArgumentException("not three columns: " + line);
      }
      byReason
          .computeIfAbsent(c[2], reason -> new TreeMap<>())
          .computeIfAbsent(c[0], unit -> new ArrayList<>())
          .add("`" + c[1] + "`");
    }
    StringBuilder text = new StringBuilder();
    byReason.forEach(
        (reason, units) -> {
          text.append("- " + reason + "\n");
          units.forEach(
              (unit, tests) -> text.append("  - " + unit + ": " + String.join(", ", tests) + "\n"));
        });
    return text.toString();
  }

  /** Command groups without a section in the page. */
  static Set<String> forgottenGroups() {
    Set<String> groups = rows().map(Row::group).collect(Collectors.toCollection(TreeSet::new));
    SECTIONS.forEach(section -> groups.remove(section.group()));
    return groups;
  }

  private String head() {
    List<Row> own = CommandCatalogue.own().stream().map(Row::of).toList();
    List<Row> redis = rows().filter(row -> !own.contains(row)).toList();
    return String.format(
        Locale.ROOT,
        """
    # Compatibility

    Use this page to check whether Mini-Redis is a drop-in replacement for the Redis commands that you use. It implements the command set of Redis 8.12, is tested against Redis 8.8, and reports version 8.8.
    Of the %d commands and subcommands of Redis 8.12 and its built-in modules, %d work. The tables also include Valkey's additional commands and the
    [job queue](../guides/queue.md) commands.

    - **works**: supported with all options, errors and edge cases. [Test cases](../../integration-tests/compatibility/src/test/resources/conformance/README.md)
      and random command sequences compare the replies of the core commands and of vector sets byte for byte with a real Redis.
      JSON, search, time series, probabilistic types and commands newer than 8.8 follow Redis's documentation instead.
    - **not implemented**: the command is unknown, or always returns an error.
    - **not planned**: omitted on purpose, for the reason given.

    Command names link to their source code. For settings, see [Configuration](configuration.md). This page is generated by `%s`.

    ## General differences

    %s
    ## Overview

    | | works | not implemented | not planned |
    | --- | --- | --- | --- |
    """,
        redis.size(),
        redis.stream().filter(in(WORKS)).count(),
        CompatibilityDocTest.COMMAND,
        notes("*").map(note -> "- " + note.text() + "\n").collect(Collectors.joining()));
  }

  private String overview(Section section) {
    return String.format(
        Locale.ROOT,
        "| [%s](#%s) | %d | %d | %d |\n",
        section.title(),
        section.title().toLowerCase(Locale.ROOT).replace(' ', '-'),
        rows(section).filter(in(WORKS)).count(),
        rows(section).filter(in(NOT_IMPLEMENTED)).count(),
        rows(section).filter(in(NOT_PLANNED)).count());
  }

  private String section(Section section) {
    return """

    ## %s

    | command | since | state | |
    | --- | --- | --- | --- |
    """
            .formatted(section.title())
        + rows(section).map(this::line).collect(Collectors.joining());
  }

  private String line(Row row) {
    return "| %s | %s | %s | %s|\n"
        .formatted(
            link(row.name()),
            row.since(),
            state(row),
            notes(row).map(note -> remark(note) + " ").collect(Collectors.joining()));
  }

  private String link(String command) {
    String source = sources.get(command);
    return source == null ? "`" + command + "`" : "[`" + command + "`](../../" + source + ")";
  }

  private String state(Row row) {
    if (there.contains(row.fullName()) && !has(row, Kind.LATER)) {
      return WORKS;
    }
    return has(row, Kind.NEVER) ? NOT_PLANNED : NOT_IMPLEMENTED;
  }

  private boolean has(Row row, Kind kind) {
    return notes(row).anyMatch(note -> note.kind() == kind);
  }

  private Predicate<Row> in(String state) {
    return row -> state(row).equals(state);
  }

  private static String remark(CompatibilityNote note) {
    return switch (note.kind()) {
      case DIFFERS -> "**Differs:** " + note.text();
      case NEWER -> "**Newer:** " + note.text();
      case PARTLY -> "**Not implemented:** " + note.text();
      case LATER, NEVER -> note.text();
    };
  }

  private Stream<CompatibilityNote> notes(Row row) {
    return Stream.concat(notes(row.name()), notes("@" + row.group()));
  }

  private Stream<CompatibilityNote> notes(String command) {
    return notes.stream().filter(note -> note.command().equals(command));
  }

  private static Stream<Row> rows(Section section) {
    return rows().filter(row -> row.group().equals(section.group()));
  }

  /** All commands, by name. */
  private static Stream<Row> rows() {
    return CommandCatalogue.all().map(Row::of).sorted(Comparator.comparing(Row::name));
  }
}
