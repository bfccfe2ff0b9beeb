package io.miniredis.search.command;

import io.miniredis.search.argument.Utf8;
import io.miniredis.search.index.Indexes;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * FT.DICTADD, FT.DICTDEL and FT.DICTDUMP. A dictionary is no key, and exists while it has terms.
 */
final class FtDictionaries {
  static final CommandSpec ADD =
      SearchCommands.writing("FT.DICTADD", -3, "dict term [term ...]")
          .denyOom()
          .docs("1.4.0", "O(log N) for each term", "Adds terms to a dictionary for spell checks.");
  static final CommandSpec DEL =
      SearchCommands.writing("FT.DICTDEL", -3, "dict term [term ...]")
          .docs("1.4.0", "O(log N) for each term", "Deletes terms from a dictionary.");
  static final CommandSpec DUMP =
      SearchCommands.reading("FT.DICTDUMP", 2, "dict")
          .docs("1.4.0", "O(N)", "Returns the terms of a dictionary.");

  private FtDictionaries() {}

  static void add(Call call) {
    change(call, Set::add);
  }

  static void delete(Call call) {
    change(call, Set::remove);
  }

  private static void change(Call call, BiConsumer<Set<String>, String> change) {
    Indexes indexes = Indexes.of(call);
    String name = SearchCommands.text(call, 1);
    Set<String> terms = indexes.dictionaries().computeIfAbsent(name, unused -> new TreeSet<>());
    int before = terms.size();
    for (int arg = 2; arg < call.argc(); arg++) {
      if (call.length(arg) > 0) {
        change.accept(terms, SearchCommands.text(call, arg));
      }
    }
    if (terms.isEmpty()) {
      indexes.dictionaries().remove(name);
    }
    if (terms.size() != before) {
      indexes.definitionChanged(call);
    }
    call.reply().integer(Math.abs(terms.size() - before));
  }

  static void dump(Call call) {
    Set<String> terms =
        Indexes.of(call)
            .dictionaries()
            .getOrDefault(SearchCommands.text(call, 1), Collections.emptyNavigableSet());
    call.reply().set(terms.size());
    terms.forEach(term -> call.reply().bulk(Utf8.encode(term)));
  }
}
