package io.miniredis.search.command;

import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.execution.PartCodec;
import io.miniredis.search.execution.Query;
import io.miniredis.search.execution.QueryContext;
import io.miniredis.search.execution.QueryRunner;
import io.miniredis.search.execution.SearchQuery;
import io.miniredis.search.index.IndexRights;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.InvertedIndex;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.search.index.TermDictionary;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.query.QueryOptions;
import io.miniredis.search.query.QueryParser;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replies with corrections for the words of a query that no document has. The score of a correction
 * is the share of the documents that have it, and with FULLSCOREINFO their number.
 *
 * <p>Checked in this order: the index, the options and their dictionaries, the query.
 */
final class FtSpellCheck implements Query {
  /** The work of one edit distance, in the steps of a query. */
  private static final int DISTANCE_STEPS = 16;

  private static final Set<String> OPTIONS =
      Set.of("DISTANCE", "TERMS", "DIALECT", "PARAMS", "FULLSCOREINFO");
  private static final int MAX_DISTANCE = 4;
  private static final String BAD_DISTANCE =
      "bad distance given, distance must be a natural number between 1 to " + MAX_DISTANCE;

  private final SearchIndex index;
  private final QueryOptions options;
  private final List<Set<String>> included = new ArrayList<>();
  private final List<Set<String>> excluded = new ArrayList<>();

  /** For each unknown word, its corrections with the number of their documents. */
  private final Map<String, Map<String, Integer>> corrections = new LinkedHashMap<>();

  private int documents;
  private final QueryNode root;
  private long distance = 1;
  private boolean withCounts;

  private record Correction(String term, double score) {}

  private FtSpellCheck(Call call, SearchIndex index) {
    this.index = index;
    options = new QueryOptions(call);
    OptionReader args = SearchOptions.reader(call, 3);
    while (args.hasNext()) {
      if (args.accept("DISTANCE")) {
        distance = SearchOptions.natural(args, BAD_DISTANCE);
      } else if (args.accept("FULLSCOREINFO")) {
        withCounts = true;
      } else if (args.accept("TERMS")) {
        readTerms(args, call);
      } else if (!options.accept(args)) {
        throw SearchOptions.unknown(args);
      }
    }
    if (distance < 1 || distance > MAX_DISTANCE) {
      throw CommandError.of(BAD_DISTANCE);
    }
    options.verbatim = true;
    root = QueryParser.parse(SearchCommands.text(call, 2), index.definition(), options);
  }

  static final CommandSpec FT_SPELLCHECK =
      SearchCommands.reading(
              "FT.SPELLCHECK",
              -3,
              "index_name query [DISTANCE distance] [TERMS <INCLUDE | EXCLUDE> dictionary [term [term ...]]]"
                  + " [DIALECT dialect]")
          .tips("dont_cache")
          .docs("1.4.0", "O(N) for N terms", "Proposes corrections for the words of a query.");

  static void execute(Call call) {
    QueryRunner.execute(call, SearchCommands.text(call, 1), index -> new FtSpellCheck(call, index));
  }

  @Override
  public QueryOptions options() {
    return options;
  }

  @Override
  public void run(QueryContext context) {
    PartCodec codec = new PartCodec(context, options);
    if (options.merges()) {
      merge(codec.read(options.takeParts()));
    } else {
      visit(context, root, UnaryOperator.identity());
      documents = context.view().count();
    }
    if (options.isPart()) {
      codec.reply(context.reply(), List.of(documents, corrections));
    } else {
      TreeReply.write(context.reply(), context.reply().protocol() == 2 ? resp2() : resp3());
    }
  }

  /** A word is unknown only if no group of the cluster has it. */
  @SuppressWarnings("unchecked") // see run
  private void merge(List<List<?>> parts) {
    documents = parts.stream().mapToInt(part -> (Integer) part.get(0)).sum();
    List<Map<String, Map<String, Integer>>> all =
        parts.stream().map(part -> (Map<String, Map<String, Integer>>) part.get(1)).toList();
    for (String word : all.get(0).keySet()) {
      if (all.stream().allMatch(part -> part.containsKey(word))) {
        Map<String, Integer> sums = new HashMap<>();
        all.forEach(part ->
            part.getOrDefault(word, Map.of())
                .forEach((term, count) -> sums.merge(term, count, Integer::sum)));
        corrections.put(word, sums);
      }
    }
  }

  private void readTerms(OptionReader args, Call call) {
    if (args.remaining() < 2) {
      throw CommandError.of("TERM arg is given but no TERM params comes after");
    }
    boolean includes = args.accept("INCLUDE");
    if (!includes && !args.accept("EXCLUDE")) {
      throw CommandError.of("bad format, exclude/include operation was not given");
    }
    String name = args.next();
    IndexRights.requireDictionary(call, name);
    Set<String> terms = Indexes.of(call).dictionaries().terms(name);
    if (terms.isEmpty()) {
      throw CommandError.of("Dict does not exist: " + Slice.of(Utf8.encode(name)));
    }
    List<Set<String>> target = includes ? included : excluded;
    target.add(terms);
    while (args.hasNext() && !OPTIONS.contains(Case.upper(args.peek()))) {
      target.add(Set.of(args.next()));
    }
  }

  /** Checks the words below a node. The scope restricts a query to the fields around that node. */
  private void visit(QueryContext context, QueryNode node, UnaryOperator<QueryNode> scope) {
    if (node instanceof QueryNode.Term term) {
      if (!isKnown(context, term.text())) {
        corrections.computeIfAbsent(term.text(), word -> correct(context, word, scope));
      }
    } else if (node instanceof QueryNode.InFields in) {
      visit(context, in.child(), query -> scope.apply(new QueryNode.InFields(in.fields(), query)));
    } else if (node instanceof QueryNode.Tags) {

    } else {
      node.children().forEach(child -> visit(context, child, scope));
    }
  }

  private boolean isKnown(QueryContext context, String word) {
    return context.view().dictionary(InvertedIndex.WORDS).documentFrequency(word) > 0
        || terms(context, excluded).anyMatch(word::equalsIgnoreCase);
  }

  private static Stream<String> terms(QueryContext context, List<Set<String>> dictionaries) {
    dictionaries.forEach(terms -> context.deadline().spend((long) DISTANCE_STEPS * terms.size()));
    return dictionaries.stream().flatMap(Set::stream);
  }

  private Map<String, Integer> correct(
      QueryContext context, String word, UnaryOperator<QueryNode> scope) {
    TermDictionary words = context.view().dictionary(InvertedIndex.WORDS);
    List<String> similar = new ArrayList<>();
    words.similar(word, (int) distance, similar::add);
    Stream<String> indexed =
        similar.stream().filter(term -> !term.isEmpty() && occurs(context, term, scope));
    Stream<String> listed =
        terms(context, included)
            .filter(term -> TermDictionary.isWithin(word, Tokenizer.fold(term), (int) distance));
    return Stream.concat(indexed, listed)
        .distinct()
        .collect(Collectors.toMap(term -> term, words::documentFrequency));
  }

  private Stream<Correction> ranked(Map<String, Integer> counts) {
    double divisor = withCounts ? 1 : Math.max(1, documents);
    return counts.entrySet().stream()
        .map(count -> new Correction(count.getKey(), count.getValue() / divisor))
        .sorted(
            Comparator.comparingDouble(Correction::score)
                .reversed()
                .thenComparing(Correction::term));
  }

  private boolean occurs(QueryContext context, String term, UnaryOperator<QueryNode> scope) {
    QueryNode query = scope.apply(new QueryNode.Term(term, true));
    long mark = options.heap.used();
    boolean occurs =
        query instanceof QueryNode.Term
            || SearchQuery.of(index, query, options).stream(context, false).next() != null;
    options.heap.rewind(mark);
    return occurs;
  }

  private Object resp2() {
    List<Object> terms = new ArrayList<>(withCounts ? List.of(documents) : List.of());
    corrections.forEach((word, found) ->
        terms.add(
            List.of(
                Utf8.encode("TERM"),
                Utf8.encode(word),
                ranked(found).map(each -> List.of(each.score, Utf8.encode(each.term))).toList())));
    return terms;
  }

  private Object resp3() {
    Map<Object, Object> terms = TreeReply.map();
    corrections.forEach((word, found) ->
        terms.put(
            Utf8.encode(word),
            ranked(found).map(each -> TreeReply.map(Utf8.encode(each.term), each.score)).toList()));
    return withCounts
        ? TreeReply.map("total_docs", documents, "results", terms)
        : Map.of("results", terms);
  }
}
