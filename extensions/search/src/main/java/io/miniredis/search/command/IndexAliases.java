package io.miniredis.search.command;

import static io.miniredis.search.command.SearchCommands.changed;
import static io.miniredis.search.command.SearchCommands.reading;
import static io.miniredis.search.command.SearchCommands.text;
import static io.miniredis.search.command.SearchCommands.writing;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.index.IndexErrors;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;
import java.util.Map;

/** Further names of indexes. An alias is deleted with its index. */
final class IndexAliases {
  private IndexAliases() {}

  static final CommandSpec FT_ALIASADD =
      writing("FT.ALIASADD", 3, "alias index_name")
          .denyOom()
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Gives an index an alias.");

  static void add(Call call) {
    put(call, false);
  }

  static final CommandSpec FT_ALIASUPDATE =
      writing("FT.ALIASUPDATE", 3, "alias index_name")
          .denyOom()
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Points an alias, new or not, at an index.");

  static void update(Call call) {
    put(call, true);
  }

  private static void put(Call call, boolean replaces) {
    Indexes indexes = Indexes.of(call);
    String alias = text(call, 1);
    if (!indexes.contains(text(call, 2))) {
      throw IndexErrors.of(
          call, SearchError.INDEX_NOT_FOUND, "Unknown index name (or name is an alias itself)");
    }
    SearchIndex index = indexes.find(call, text(call, 2));
    if (indexes.contains(alias)) {
      throw SearchError.ALIAS_CONFLICT.of("Alias conflicts with an existing index name");
    }
    SearchIndex old = indexes.aliases().get(alias);
    if (old != null) {
      IndexRights.require(call, old.definition());
      if (!replaces) {
        throw IndexErrors.of(call, SearchError.INDEX_EXISTS, "Alias already exists");
      }
    }
    indexes.aliases().put(alias, index);
    changed(call);
  }

  static final CommandSpec FT_ALIASDEL =
      writing("FT.ALIASDEL", 2, "alias")
          .frees()
          .tips("dont_cache")
          .docs("1.0.0", "O(1)", "Deletes an alias.");

  static void delete(Call call) {
    Map<String, SearchIndex> aliases = Indexes.of(call).aliases();
    SearchIndex index = aliases.get(text(call, 1));
    if (index == null) {
      throw CommandError.of("Alias does not exist");
    }
    IndexRights.require(call, index.definition());
    aliases.remove(text(call, 1));
    changed(call);
  }

  static final CommandSpec FT_ALIASLIST =
      reading("FT.ALIASLIST", 2, "index_name")
          .tips("dont_cache")
          .docs("8.10.0", "O(N) for N aliases", "Lists the aliases of an index.");

  static void list(Call call) {
    Indexes indexes = Indexes.of(call);
    if (!indexes.contains(text(call, 1))) {
      throw IndexErrors.missing(call, text(call, 1));
    }
    SearchIndex index = indexes.find(call, text(call, 1));
    List<String> names =
        indexes.aliases().entrySet().stream()
            .filter(alias -> alias.getValue() == index)
            .map(Map.Entry::getKey)
            .toList();
    call.reply().set(names.size());
    names.forEach(name -> call.reply().bulk(Utf8.encode(name)));
  }
}
