package io.miniredis.search.index;

import io.miniredis.search.argument.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Expresses a server's indexes, aliases and dictionaries as the commands that create them. The
 * shards of a cluster exchange definitions in this form.
 */
final class DefinitionCommands {
  private final List<List<String>> commands = new ArrayList<>();

  private DefinitionCommands() {}

  /**
   * Returns the FT.* commands that recreate all indexes, synonyms, aliases and dictionaries, each
   * as a list of its words.
   */
  static List<List<String>> of(Indexes indexes) {
    DefinitionCommands all = new DefinitionCommands();
    for (SearchIndex index : indexes.all()) {
      all.addIndex(index);
      // Aliases directly follow their index: an alias is refused if an index of the same name has
      // already been created.
      indexes
          .aliases()
          .forEach((alias, target) -> {
            if (target == index) {
              all.add(List.of(), "FT.ALIASUPDATE", alias, index.name());
            }
          });
    }
    indexes
        .dictionaries()
        .forEach(
            (name, terms) -> terms.forEach(term -> all.add(List.of(), "FT.DICTADD", name, term)));
    return all.commands;
  }

  /**
   * Returns the command that undoes {@code definition}, a command such as FT.CREATE or FT.DICTADD.
   * A field or a synonym can be removed only by dropping its index.
   */
  static List<String> removal(List<String> definition) {
    return switch (definition.get(0)) {
      case "FT.ALIASUPDATE" -> List.of("FT.ALIASDEL", definition.get(1));
      case "FT.DICTADD" -> List.of("FT.DICTDEL", definition.get(1), definition.get(2));
      default -> List.of("FT.DROPINDEX", definition.get(1));
    };
  }

  private void addIndex(SearchIndex index) {
    List<List<byte[]>> sources = index.definition().sources();
    add(sources.get(0), "FT.CREATE", index.name());
    sources.stream()
        .skip(1)
        .forEach(fields -> add(fields, "FT.ALTER", index.name(), "SCHEMA", "ADD"));
    index
        .variants()
        .synonymGroups()
        .forEach((word, groups) -> groups.forEach(group -> addSynonym(index, group, word)));
  }

  private void addSynonym(SearchIndex index, String group, String word) {
    // A synonym that is the word SKIPINITIALSCAN is written twice, because FT.SYNUPDATE parses the
    // first occurrence as its option.
    int times = word.equalsIgnoreCase("SKIPINITIALSCAN") ? 2 : 1;
    add(Collections.nCopies(times, Utf8.encode(word)), "FT.SYNUPDATE", index.name(), group);
  }

  private void add(List<byte[]> lastWords, String... firstWords) {
    commands.add(
        Stream.concat(Stream.of(firstWords).map(Utf8::encode), lastWords.stream())
            .map(word -> new String(word, StandardCharsets.ISO_8859_1))
            .toList());
  }
}
