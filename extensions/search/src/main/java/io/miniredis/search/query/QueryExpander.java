package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.query.QueryOptions.Expander;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldOption;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.IndexOption;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.SimplifiedChinese;
import io.miniredis.search.text.TermVariants;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.stack.json.path.JsonPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Replaces each word of a query by the union of it and its synonyms, sound and stem. */
public final class QueryExpander {
  private final IndexDefinition definition;
  private final TermVariants variants;
  private final QueryOptions options;
  private final Language language;
  private final List<Field> textFields;

  public QueryExpander(IndexDefinition definition, TermVariants variants, QueryOptions options) {
    this.definition = definition;
    this.variants = variants;
    this.options = options;
    language = Objects.requireNonNullElse(options.language, definition.language());
    textFields = definition.fields(FieldType.TEXT);
  }

  public QueryNode expand(QueryNode root) {
    return expand(root, textFields, null);
  }

  private QueryNode expand(QueryNode node, List<Field> fields, @Nullable Boolean phonetic) {
    UnaryOperator<QueryNode> inner = child -> expand(child, fields, phonetic);
    return switch (node) {
      case QueryNode.Term term -> term(term, fields, phonetic);
      case QueryNode.TermPattern n -> {
        checkSuffixes(n, fields);
        yield isSplit(n.text()) ? splitPattern(n) : n;
      }
      case QueryNode.Fuzzy n ->
          isSplit(n.text()) ? new QueryNode.Fuzzy(SimplifiedChinese.of(n.text()), n.distance()) : n;
      case QueryNode.Phrase n -> {
        checkOrder(options.slop >= 0 || options.inOrder, fields);
        yield new QueryNode.Phrase(n.children().stream().map(inner).toList());
      }
      case QueryNode.Intersection n -> {
        checkOrder(options.slop >= 0 || options.inOrder, fields);
        yield new QueryNode.Intersection(n.children().stream().map(inner).toList());
      }
      case QueryNode.Union n -> new QueryNode.Union(n.children().stream().map(inner).toList());
      case QueryNode.Not n -> new QueryNode.Not(inner.apply(n.child()));
      case QueryNode.Optional n -> new QueryNode.Optional(inner.apply(n.child()));
      case QueryNode.Knn n -> new QueryNode.Knn(n.vector(), n.k(), inner.apply(n.filter()));
      case QueryNode.InFields n ->
          new QueryNode.InFields(n.fields(), expand(n.child(), n.within(fields), phonetic));
      case QueryNode.Attributed n -> {
        if (n.child() instanceof QueryNode.Intersection || n.child() instanceof QueryNode.Phrase) {
          checkOrder(n.attributes().slop() >= 0 || n.attributes().inOrder() != null, fields);
        }
        Boolean given = n.attributes().phonetic();
        yield new QueryNode.Attributed(
            n.attributes(), expand(n.child(), fields, given == null ? phonetic : given));
      }
      case QueryNode.All _,
          QueryNode.Nothing _,
          QueryNode.Expansion _,
          QueryNode.Tags _,
          QueryNode.NumericRange _,
          QueryNode.GeoRadius _,
          QueryNode.Shape _,
          QueryNode.Missing _,
          QueryNode.VectorRange _,
          QueryNode.Keys _ ->
          node;
    };
  }

  /** The matches of a JSON path have no order, so their words have no distance. */
  private void checkOrder(boolean needed, List<Field> fields) {
    if (!needed || definition.has(IndexOption.NOOFFSETS)) {
      return;
    }
    for (Field field : fields) {
      JsonPath path = field.jsonPath();
      if (path != null && !path.isSingular() && !field.has(FieldOption.NOINDEX)) {
        throw SearchError.ORDER_OPTION_BAD.of(
            "slop/inorder are not supported for field with undefined ordering `"
                + field.name()
                + "`");
      }
    }
  }

  /** If some fields have WITHSUFFIXTRIE, Redis looks for suffixes in these only. */
  private void checkSuffixes(QueryNode.TermPattern pattern, List<Field> fields) {
    if (pattern.kind() != QueryNode.PatternKind.PREFIX
        && fields.size() < textFields.size()
        && textFields.stream().anyMatch(field -> field.has(FieldOption.WITHSUFFIXTRIE))
        && !fields.stream().allMatch(field -> field.has(FieldOption.WITHSUFFIXTRIE))) {
      throw SearchError.GENERIC.of("Contains query on fields without WITHSUFFIXTRIE support");
    }
  }

  /** Whether documents have a word of the query in pieces. */
  private boolean isSplit(String word) {
    return language == Language.CHINESE && word.codePoints().anyMatch(Character::isIdeographic);
  }

  private List<QueryNode> pieces(String word) {
    return Tokenizer.words(word, language).stream()
        .<QueryNode>map(part -> new QueryNode.Term(part.term(), true))
        .toList();
  }

  /** An ideograph is a whole term, so only other letters at the open ends stay patterns. */
  private QueryNode splitPattern(QueryNode.TermPattern pattern) {
    if (pattern.kind() == QueryNode.PatternKind.WILDCARD) {
      return new QueryNode.TermPattern(pattern.kind(), SimplifiedChinese.of(pattern.text()));
    }
    List<QueryNode> pieces = new ArrayList<>(pieces(pattern.text()));
    if (pattern.kind() != QueryNode.PatternKind.PREFIX) {
      open(pieces, 0, QueryNode.PatternKind.SUFFIX);
    }
    if (pattern.kind() != QueryNode.PatternKind.SUFFIX) {
      open(pieces, pieces.size() - 1, QueryNode.PatternKind.PREFIX);
    }
    return new QueryNode.Phrase(pieces);
  }

  private void open(List<QueryNode> pieces, int at, QueryNode.PatternKind kind) {
    if (pieces.get(at) instanceof QueryNode.Term term && !isSplit(term.text())) {
      pieces.set(at, new QueryNode.TermPattern(kind, term.text()));
    }
  }

  private QueryNode term(QueryNode.Term term, List<Field> fields, @Nullable Boolean phonetic) {
    String word = term.text();

    if (term.verbatim() || word.isEmpty()) {
      return isSplit(word) ? new QueryNode.Term(SimplifiedChinese.of(word), true) : term;
    }
    QueryNode own = isSplit(word) ? new QueryNode.Phrase(pieces(word)) : term;
    List<QueryNode> any = new ArrayList<>(List.of(own));
    if (uses(Expander.SYNONYM)) {
      addSynonyms(word, any);
    }
    if (isSplit(word)) {
      return any.size() == 1 ? own : new QueryNode.Union(any);
    }
    if (uses(Expander.PHONETIC) && isPhonetic(fields, phonetic)) {
      variants.sounds(word).forEach(sound -> any.add(new QueryNode.Expansion(sound, true)));
    }
    if (uses(Expander.SBSTEM)) {
      addStem(word, fields, any);
    }
    return any.size() == 1 ? term : new QueryNode.Union(any);
  }

  private void addSynonyms(String word, List<QueryNode> any) {
    variants.synonyms(word).forEach(group -> any.add(new QueryNode.Expansion(group, true)));
    if (language == Language.CHINESE) {
      String simplified = SimplifiedChinese.of(word);
      if (!simplified.equals(word)) {
        addSynonyms(simplified, any);
      }
      variants.synonymousWords(word).stream()
          .filter(this::isSplit)
          .forEach(other -> any.add(new QueryNode.Phrase(pieces(other))));
    }
  }

  @SuppressWarnings("ReferenceEquality") // a query that names all fields has a list of its own
  private void addStem(String word, List<Field> fields, List<QueryNode> any) {
    List<Field> stemmed = fields.stream().filter(field -> !field.has(FieldOption.NOSTEM)).toList();
    if (stemmed.isEmpty()) {
      return;
    }
    String stem = variants.stem(word, language);
    boolean narrows = fields != textFields && stemmed.size() < fields.size();
    UnaryOperator<QueryNode> scope = node -> narrows ? new QueryNode.InFields(stemmed, node) : node;
    any.add(scope.apply(new QueryNode.Expansion(TermVariants.STEM + stem, true)));
    if (!stem.equals(word)) {
      any.add(scope.apply(new QueryNode.Expansion(stem, false)));
    }
  }

  private boolean uses(Expander expander) {
    return !options.verbatim
        && (options.expander == Expander.DEFAULT || options.expander == expander);
  }

  private static boolean isPhonetic(List<Field> fields, @Nullable Boolean asked) {
    boolean possible = fields.stream().anyMatch(field -> field.has(FieldOption.PHONETIC));
    if (asked != null && !possible) {
      throw SearchError.QUERY_BAD.of("field does not support phonetics");
    }
    return asked == null ? possible : asked;
  }
}
