package io.miniredis.search.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.command.FtSearch.RankedHit;
import io.miniredis.search.execution.Hit;
import io.miniredis.search.execution.ScoreExplanation;
import io.miniredis.search.expression.Values;
import io.miniredis.search.index.DocumentSource;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.command.shared.PrintfDouble;
import io.miniredis.server.engine.Call;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reply of FT.SEARCH: one flat array in RESP2, maps in RESP3. */
final class FtSearchReply {
  private final Call call;
  private final SearchIndex index;
  private final FtSearchOptions options;
  private final ReplyWriter reply;

  FtSearchReply(Call call, SearchIndex index, FtSearchOptions options) {
    this.call = call;
    this.index = index;
    this.options = options;
    reply = call.reply();
  }

  void write(int total, List<RankedHit> page, List<String> warnings) {
    long parts =
        1
            + Stream.of(
                    options.withScores,
                    options.withPayloads,
                    options.withSortKeys,
                    options.withContent)
                .filter(wanted -> wanted)
                .count();
    if (reply.protocol() == 2) {
      reply.array(1 + parts * page.size());
      reply.integer(total);
      page.forEach(this::writeHit);
      return;
    }
    reply.map(5);
    named("attributes").array(0);
    named("format").simple("STRING");
    named("results").array(page.size());
    for (RankedHit ranked : page) {
      reply.map(parts + 1);
      writeHit(ranked);
      named("values").array(0);
    }
    named("total_results").integer(total);
    named("warning").array(warnings.size());
    warnings.forEach(reply::simple);
  }

  /** Writes the name of the next value, in RESP3 only. */
  private ReplyWriter named(String name) {
    if (reply.protocol() == 3) {
      reply.simple(name);
    }
    return reply;
  }

  private void writeHit(RankedHit ranked) {
    Hit hit = ranked.hit();
    named("id").bulk(hit.document().key());
    if (options.withScores) {
      writeScore(hit);
    }
    if (options.withPayloads) {
      named("payload");
      writeValue(hit.document().payload());
    }
    if (options.withSortKeys) {
      named("sortkey");
      writeValue(
          switch (ranked.sortKey()) {
            case null -> null;
            case Double number -> "#" + PrintfDouble.of(number);
            case Object text -> "$" + Values.text(text);
          });
    }
    if (options.withContent) {
      Map<String, Object> content = content(ranked);
      named("extra_attributes").map(content.size());
      content.forEach(
          (name, value) -> {
            reply.bulk(Utf8.encode(name));
            writeValue(value);
          });
    }
  }

  private void writeScore(Hit hit) {
    ScoreExplanation explanation = hit.explanation();
    if (explanation == null) {
      named("score").doubleValue(hit.score());
    } else {
      named("score").array(2);
      reply.doubleValue(hit.score());
      explanation.write(reply);
    }
  }

  private void writeValue(@Nullable Object value) {
    if (value == null || value == Values.NULL) {
      reply.nil();
    } else {
      reply.bulk(Values.bytes(value));
    }
  }

  /** Distances come first, then the field of SORTBY, then the others. */
  private Map<String, Object> content(RankedHit ranked) {
    Hit hit = ranked.hit();
    DocumentSource source = Objects.requireNonNull(index.load(call, hit.document()));
    Map<String, Object> content = new LinkedHashMap<>(hit.distances());
    if (options.sortBy != null) {
      content.computeIfAbsent(options.sortBy, name -> source.get(name, options.query.dialect));
    }
    if (options.returned.isEmpty()) {
      content.putAll(source.all(options.query.dialect));
      content.putAll(hit.distances());
    } else {
      content.keySet().retainAll(options.returned.keySet());
      options.returned.forEach(
          (name, path) ->
              content.compute(
                  name,
                  (n, old) ->
                      hit.distances().containsKey(path)
                          ? hit.distances().get(path)
                          : source.get(path, options.query.dialect)));
    }
    if (options.highlighting.isOn()) {
      content.replaceAll(
          (name, value) ->
              value instanceof String text ? highlight(name, text, hit, source.language()) : value);
    }
    return content;
  }

  private String highlight(String name, String text, Hit hit, Language language) {
    Field field = index.definition().field(options.returned.getOrDefault(name, name));
    if (field == null) {
      return text;
    }
    Set<String> terms = Set.copyOf(hit.matchedTerms());
    Predicate<Tokenizer.Word> matches =
        word ->
            terms.contains(word.term())
                || !Collections.disjoint(
                    terms,
                    index
                        .variants()
                        .of(
                            word.term(),
                            language,
                            !field.has(FieldOption.NOSTEM),
                            field.has(FieldOption.PHONETIC)));
    return options.highlighting.apply(call, name, field, text, language, matches);
  }
}
