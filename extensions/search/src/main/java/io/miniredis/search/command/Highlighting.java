package io.miniredis.search.command;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.IndexOption;
import io.miniredis.search.text.Highlighter;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.Summarizer;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.search.text.Tokenizer.Word;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** HIGHLIGHT and SUMMARIZE of FT.SEARCH. The returned texts are analyzed again to find matches. */
final class Highlighting {
  /** Stands for the fields of an option without FIELDS. No field has this name. */
  private static final String ALL = "";

  /** The heap that the list of words may need, for each character. */
  private static final int WORK_BYTES = 40;

  private final Map<String, Highlighter> highlighters = new HashMap<>();
  private final Map<String, Summarizer> summarizers = new HashMap<>();
  private final Set<String> named = new LinkedHashSet<>();

  /** Reads one of the two options; false if neither comes next. */
  boolean accept(OptionReader args) {
    if (args.accept("HIGHLIGHT")) {
      List<String> fields = fields(args, "HIGHLIGHT");
      Highlighter highlighter =
          args.accept("TAGS")
              ? new Highlighter(args.text("HIGHLIGHT"), args.text("HIGHLIGHT"))
              : new Highlighter("<b>", "</b>");
      fields.forEach(field -> highlighters.put(field, highlighter));
    } else if (args.accept("SUMMARIZE")) {
      List<String> fields = fields(args, "SUMMARIZE");
      Summarizer summarizer = summarizer(args);
      fields.forEach(field -> summarizers.put(field, summarizer));
    } else {
      return false;
    }
    return true;
  }

  private List<String> fields(OptionReader args, String option) {
    List<String> fields = args.accept("FIELDS") ? args.list(option).rest() : List.of();
    named.addAll(fields);
    return fields.isEmpty() ? List.of(ALL) : fields;
  }

  private static Summarizer summarizer(OptionReader args) {
    int fragments = 3;
    int length = 20;
    String separator = "... ";
    while (true) {
      if (args.accept("FRAGS")) {
        fragments = (int) args.integer("SUMMARIZE", 0, Integer.MAX_VALUE);
      } else if (args.accept("LEN")) {
        length = (int) args.integer("SUMMARIZE", 0, Integer.MAX_VALUE);
      } else if (args.accept("SEPARATOR")) {
        separator = args.text("SUMMARIZE");
      } else {
        return new Summarizer(fragments, length, separator);
      }
    }
  }

  boolean isOn() {
    return !highlighters.isEmpty() || !summarizers.isEmpty();
  }

  void validate(IndexDefinition definition, Map<String, String> returned) {
    if (definition.has(IndexOption.NOHL)) {
      throw SearchError.QUERY_BAD.of(
          "Cannot use highlight/summarize because NOOFSETS was specified at index level");
    }
    if (definition.onJson()) {
      throw SearchError.QUERY_BAD.of("HIGHLIGHT/SUMMARIZE is not supported with JSON indexes");
    }
    for (String name : named) {
      if (definition.field(returned.getOrDefault(name, name)) == null) {
        throw SearchError.PROP_NOT_FOUND.of("No such property `" + name + "`");
      }
    }
  }

  boolean appliesTo(String name, Field field) {
    return field.type() == FieldType.TEXT
        && (named.contains(name) || highlighters.containsKey(ALL) || summarizers.containsKey(ALL));
  }

  /** Applies the options to the text of a field, which the reply has under {@code name}. */
  String apply(
      HeapMeter heap,
      String name,
      String text,
      Language language,
      IndexDefinition definition,
      Predicate<Word> matches) {
    Highlighter highlighter =
        highlighters.getOrDefault(name, highlighters.getOrDefault(ALL, Highlighter.NONE));
    Summarizer summarizer = summarizers.getOrDefault(name, summarizers.get(ALL));

    long work = (long) WORK_BYTES * text.length();
    heap.borrow(work);
    List<Word> words =
        text.isEmpty()
            ? List.of(new Word("", 0, 0))
            : Tokenizer.words(text, language).stream()
                .filter(word -> !definition.isStopWord(word.term()))
                .toList();
    long markup =
        (long) highlighter.open().length()
            + highlighter.close().length()
            + (summarizer == null ? 0 : summarizer.separator().length());
    heap.borrow(work + Character.BYTES * markup * words.size());
    return summarizer == null
        ? highlighter.highlight(text, 0, text.length(), words.stream().filter(matches).toList())
        : summarizer.summarize(text, words, matches, highlighter);
  }
}
