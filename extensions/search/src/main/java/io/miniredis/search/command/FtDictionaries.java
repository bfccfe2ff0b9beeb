package io.miniredis.search.command;

import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.Indexes;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntBiFunction;

/** FT.DICTADD, FT.DICTDEL and FT.DICTDUMP. */
final class FtDictionaries {
  private FtDictionaries() {}

  static final CommandSpec FT_DICTADD =
      SearchCommands.writing("FT.DICTADD", -3, "dict term [term ...]")
          .denyOom()
          .tips("dont_cache")
          .docs("1.4.0", "O(log N) for each term", "Adds terms to a dictionary for spell checks.");

  static void add(Call call) {
    change(call, Indexes.of(call).dictionaries()::add);
  }

  static final CommandSpec FT_DICTDEL =
      SearchCommands.writing("FT.DICTDEL", -3, "dict term [term ...]")
          .frees()
          .tips("dont_cache")
          .docs("1.4.0", "O(log N) for each term", "Deletes terms from a dictionary.");

  static void delete(Call call) {
    change(call, Indexes.of(call).dictionaries()::remove);
  }

  private static void change(Call call, ToIntBiFunction<String, List<String>> change) {
    IndexRights.requireDictionary(call, SearchCommands.text(call, 1));
    OptionReader args = SearchOptions.reader(call, 1);
    int count = change.applyAsInt(args.next(), args.rest());
    if (count > 0) {
      Indexes.of(call).definitionChanged(call);
    }
    call.reply().integer(count);
  }

  static final CommandSpec FT_DICTDUMP =
      SearchCommands.reading("FT.DICTDUMP", 2, "dict")
          .tips("dont_cache")
          .docs("1.4.0", "O(N)", "Returns the terms of a dictionary.");

  static void dump(Call call) {
    IndexRights.requireDictionary(call, SearchCommands.text(call, 1));
    Set<String> terms = Indexes.of(call).dictionaries().terms(SearchCommands.text(call, 1));
    call.reply().set(terms.size());
    terms.forEach(term -> call.reply().bulk(Utf8.encode(term)));
  }
}
