package io.miniredis.search.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.Map;
import java.util.Set;

/** The synonym groups of an index. */
final class Synonyms {
  private Synonyms() {}

  static final CommandSpec FT_SYNUPDATE =
      SearchCommands.writing(
              "FT.SYNUPDATE", -4, "index_name group [SKIPINITIALSCAN] term [term ...]")
          .denyOom()
          .tips("dont_cache")
          .docs("1.2.0", "O(N) for N documents with the words", "Adds words to a synonym group.");

  static void update(Call call) {
    IndexLifecycle.changeAndBuild(call, () -> addWords(call));
  }

  private static SearchIndex addWords(Call call) {
    OptionReader args = SearchOptions.reader(call, 1);
    SearchIndex index = Indexes.of(call).find(call, args.next());
    IndexRights.requireExpiry(call, index.definition());
    String group = args.next();
    boolean scans = !args.accept("SKIPINITIALSCAN");
    index.addSynonyms(group, args.rest(), scans);
    return index;
  }

  static final CommandSpec FT_SYNDUMP =
      SearchCommands.reading("FT.SYNDUMP", 2, "index_name")
          .tips("dont_cache")
          .docs("1.2.0", "O(N) for N synonyms", "Returns the synonym groups of each word.");

  static void dump(Call call) {
    SearchIndex index = Indexes.of(call).find(call, SearchCommands.text(call, 1));
    Map<String, Set<String>> words = index.variants().synonymGroups();
    ReplyWriter reply = call.reply();
    reply.map(words.size());
    words.forEach((word, groups) -> {
      reply.bulk(Utf8.encode(word));
      reply.array(groups.size());
      groups.forEach(group -> reply.bulk(Utf8.encode(group)));
    });
  }
}
