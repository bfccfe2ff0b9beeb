package io.miniredis.it.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The commands of a server, and the tables of the commands that it should have. */
final class CommandCatalogue {
  private CommandCatalogue() {}

  /** The first columns of a row of the tables. */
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

  /** Returns the COMMAND INFO of all commands and subcommands, by {@link CommandMetadata#name}. */
  static Map<String, CommandMetadata> of(RawConnection rawConnection) throws IOException {
    List<String> question = new ArrayList<>(List.of("COMMAND", "INFO"));
    rawConnection
        .call("COMMAND", "LIST")
        .reply()
        .list()
        .forEach(name -> question.add(name.string()));
    Map<String, CommandMetadata> out = new TreeMap<>();
    for (Reply info : rawConnection.call(question).reply().list()) {
      add(info, out);
    }
    return out;
  }

  private static void add(Reply info, Map<String, CommandMetadata> out) {
    CommandMetadata facts = CommandMetadata.ofReply(info);
    out.put(facts.name(), facts);
    info.list().get(9).list().forEach(subcommand -> add(subcommand, out));
  }

  /** The rows of {@code commands.tsv}, {@code commands-newer.tsv} and {@code commands-own.tsv}. */
  static List<String> rows() {
    return Stream.of(redis74(), newer(), own()).flatMap(List::stream).toList();
  }

  /** Name, group, version, arity, flags and categories of the commands of Redis 8.10's modules. */
  static List<String> modules() {
    return rows("/commands-modules.tsv");
  }

  /** The rows of all tables. They begin with name, group and version. */
  static Stream<String> all() {
    return Stream.of(rows(), modules(), missing()).flatMap(List::stream);
  }

  /** Name, group and version of the commands of Redis 8.12 that our server does not know. */
  static List<String> missing() {
    return rows("/commands-missing.tsv");
  }

  /** Commands that exist in no Redis. */
  static List<String> own() {
    return rows("/commands-own.tsv");
  }

  /** Every command and subcommand of Redis 7.4. */
  static List<String> redis74() {
    return rows("/commands.tsv");
  }

  /** Commands that are newer than Redis 7.4. */
  static List<String> newer() {
    return rows("/commands-newer.tsv");
  }

  /** Returns the lines of a table in the resources, without the header. */
  static List<String> rows(String table) {
    try (InputStream in =
        Objects.requireNonNull(CommandCatalogue.class.getResourceAsStream(table))) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().skip(1).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
