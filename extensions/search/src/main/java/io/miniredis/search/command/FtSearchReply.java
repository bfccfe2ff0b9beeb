package io.miniredis.search.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.command.FtSearch.RankedHit;
import io.miniredis.search.execution.Deadline;
import io.miniredis.search.execution.GatheredHits;
import io.miniredis.search.execution.Hit;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.ScoreExplanation;
import io.miniredis.search.execution.SearchQuery;
import io.miniredis.search.expression.Values;
import io.miniredis.search.index.DocumentSource;
import io.miniredis.search.index.IndexView;
import io.miniredis.search.index.IndexedDocument;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.command.shared.PrintfDouble;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reply of FT.SEARCH: one flat array in RESP2, maps in RESP3. */
final class FtSearchReply {
  // The work of writing, in the steps of a query.
  private static final int ROW_STEPS = 16;
  private static final int BYTES_PER_STEP = 32;

  private final QueryContext context;
  private final SearchIndex index;
  private final FtSearchOptions options;
  private final @Nullable GatheredHits gathered;
  private final BiPredicate<IndexedDocument, IndexView> stillMatches;
  private final ReplyWriter reply;
  private long written;
  private long leftOut;

  /** A text to highlight, which needs no lock any more. */
  private record Text(Field field, String text, Language language) {}

  FtSearchReply(
      QueryContext context,
      SearchIndex index,
      FtSearchOptions options,
      @Nullable GatheredHits gathered,
      BiPredicate<IndexedDocument, IndexView> stillMatches) {
    this.context = context;
    this.index = index;
    this.options = options;
    this.gathered = gathered;
    this.stillMatches = stillMatches;
    reply = context.reply();
  }

  /** A key that is gone or no longer matches is left out, also of the total. */
  void write(long total, List<RankedHit> page, List<String> warnings) {
    long parts =
        1
            + Stream.of(
                    options.withScores,
                    options.withRawIds,
                    options.withPayloads,
                    options.withSortKeys,
                    options.withContent)
                .filter(wanted -> wanted)
                .count();
    if (reply.protocol() == 2) {
      long array = reply.beginArray();
      long count = reply.beginInteger();
      writeRows(page, parts);
      reply.endInteger(count, total - leftOut);
      reply.endArray(array, 1 + parts * written);
      return;
    }
    reply.map(5);
    named("attributes").array(0);
    named("format").simple(options.query.format());
    long results = named("results").beginArray();
    writeRows(page, parts);
    reply.endArray(results, written);
    named("total_results").integer(total - leftOut);
    List<String> all = context.warnings(warnings);
    named("warning").array(all.size());
    all.forEach(reply::simple);
  }

  /** Replies with the part of a group: the hits with their sort keys and their contents. */
  void writePart(SearchQuery query, long total, List<RankedHit> page) {
    Map<Hit, RankedHit> ranks = new IdentityHashMap<>();
    page.forEach(ranked -> ranks.put(ranked.hit(), ranked));
    GatheredHits.reply(
        context,
        List.of(query),
        List.of(page.stream().map(RankedHit::hit).toList()),
        total,
        hit -> {
          RankedHit ranked = Objects.requireNonNull(ranks.get(hit));
          context.deadline().spend(ROW_STEPS);
          Map<String, Object> content = options.withContent ? content(ranked) : Map.of();
          return content == null ? null : Arrays.asList(ranked.sortKey(), content);
        });
  }

  /** The sort key from {@link #writePart}. */
  static @Nullable Object sortKeyOf(GatheredHits gathered, Hit hit) {
    return gathered.values(hit.document()).get(0);
  }

  @SuppressWarnings("unchecked") // see writePart
  private static @Nullable Map<String, Object> contentOf(GatheredHits gathered, Hit hit) {
    return (Map<String, Object>) gathered.values(hit.document()).get(1);
  }

  private void writeRows(List<RankedHit> page, long parts) {
    try {
      for (RankedHit ranked : page) {
        context.deadline().spend(ROW_STEPS);
        Map<String, Object> content = options.withContent ? content(ranked) : Map.of();
        if (content == null) {
          leftOut++;
        } else {
          writeRow(ranked, content, parts);
        }
      }
    } catch (Deadline.Exceeded e) {
      context.timedOut();
    }
  }

  private void writeRow(RankedHit ranked, Map<String, Object> content, long parts) {
    long before = reply.size();
    if (reply.protocol() == 2) {
      writeHit(ranked, content);
    } else {
      reply.map(parts + 1);
      writeHit(ranked, content);
      named("values").array(0);
    }
    written++;
    context.deadline().count((reply.size() - before) / BYTES_PER_STEP);
  }

  /** Writes the name of the next value, in RESP3 only. */
  private ReplyWriter named(String name) {
    if (reply.protocol() == 3) {
      reply.simple(name);
    }
    return reply;
  }

  private void writeHit(RankedHit ranked, Map<String, Object> content) {
    Hit hit = ranked.hit();
    named("id").bulk(hit.document().key());
    if (options.withScores) {
      writeScore(hit);
    }
    if (options.withRawIds) {
      named("id").integer(hit.document().id());
    }
    if (options.withPayloads) {
      named("payload");
      writeValue(hit.document().payload());
    }
    if (options.withSortKeys) {
      named("sortkey");
      writeValue(sortKey(ranked.sortKey()));
    }
    if (options.withContent) {
      named("extra_attributes").map(content.size());
      content.forEach((name, value) -> {
        reply.bulk(Utf8.encode(name));
        TreeReply.write(reply, new TreeReply.Rows(value, options.query.expandsJson));
      });
    }
  }

  /** A value as WITHSORTKEYS returns it, after a sign of its type. */
  static Object sortKey(@Nullable Object value) {
    if (value instanceof Double number) {
      return "#" + PrintfDouble.of(number);
    }
    return value == null || value == Values.NULL ? Values.NULL : "$" + Values.text(value);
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

  /** The fields of a row; null if its key is gone, or no longer matches. */
  private @Nullable Map<String, Object> content(RankedHit ranked) {
    Hit hit = ranked.hit();
    if (gathered != null) {
      return contentOf(gathered, hit);
    }
    Map<String, Object> content =
        context.read(
            hit.document(),
            alone -> stillMatches.test(hit.document(), alone),
            source -> hasMoved(ranked, source) ? null : read(ranked, source));
    if (content != null && options.highlighting.isOn()) {
      content.replaceAll(
          (name, value) -> value instanceof Text text ? highlight(name, text, hit) : value);
    }
    return content;
  }

  /** Whether a value for SORTBY has changed that the index does not keep. */
  private boolean hasMoved(RankedHit ranked, DocumentSource source) {
    IndexedDocument document = ranked.hit().document();
    Field field = options.sortBy == null ? null : index.definition().field(options.sortBy);
    return field != null
        && document.isDeleted()
        && !field.has(FieldOption.SORTABLE)
        && document.sortValue(field) == null
        && !Objects.deepEquals(ranked.sortKey(), source.first(field.name()));
  }

  /** Distances come first, then the field of SORTBY, then the others. */
  private Map<String, Object> read(RankedHit ranked, DocumentSource source) {
    Hit hit = ranked.hit();
    Map<String, Object> content = new LinkedHashMap<>(hit.distances());
    if (options.sortBy != null && ranked.sortKey() != null) {
      content.computeIfAbsent(
          options.sortBy,
          name -> index.definition().onJson() ? load(hit, source, name) : ranked.sortKey());
    }
    if (options.returned.isEmpty()) {
      content.putAll(source.all(options.query.dialect));
      content.putAll(hit.distances());
    } else {
      content.keySet().retainAll(options.returned.keySet());
      options.returned.forEach(
          (name, path) -> content.compute(name, (same, old) -> load(hit, source, path)));
    }
    if (options.highlighting.isOn()) {
      content.replaceAll((name, value) -> textOrValue(name, value, source));
    }
    return content;
  }

  private @Nullable Object load(Hit hit, DocumentSource source, String path) {
    if (path.equals("__key")) {
      return hit.document().key();
    }
    Double distance = hit.distances().get(path);
    return distance != null ? distance : source.get(path, options.query.dialect);
  }

  private Object textOrValue(String name, Object value, DocumentSource source) {
    Field field = index.definition().field(options.returned.getOrDefault(name, name));
    if (field == null
        || !options.highlighting.appliesTo(name, field)
        || !(source.first(field.name()) instanceof String text)) {
      return value;
    }
    return new Text(field, text, source.language());
  }

  private String highlight(String name, Text text, Hit hit) {
    context.deadline().spend(text.text.length());
    return options.highlighting.apply(
        options.query.heap,
        name,
        text.text,
        text.language,
        index.definition(),
        matcher(hit, text.field, text.language));
  }

  private Predicate<Tokenizer.Word> matcher(Hit hit, Field field, Language language) {
    Set<String> terms = field.has(FieldOption.NOINDEX) ? Set.of() : Set.copyOf(hit.matchedTerms());
    return word ->
        terms.contains(word.term())
            || !Collections.disjoint(
                terms, field.variants(index.variants(), word.term(), language));
  }
}
