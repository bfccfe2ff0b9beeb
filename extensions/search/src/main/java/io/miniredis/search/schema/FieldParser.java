package io.miniredis.search.schema;

import io.miniredis.search.argument.SearchError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.stack.json.path.JsonPath;
import java.util.EnumSet;
import java.util.Set;

/** Reads one field of a schema. */
final class FieldParser {
  private static final Set<String> PHONETIC_MATCHERS = Set.of("dm:en", "dm:fr", "dm:pt", "dm:es");

  private final OptionReader args;
  private final boolean onJson;
  private final boolean allowsNullBytes;
  private final Set<FieldOption> options = EnumSet.noneOf(FieldOption.class);
  private double weight = 1;
  private String separator;

  FieldParser(OptionReader args, boolean onJson, boolean allowsNullBytes) {
    this.allowsNullBytes = allowsNullBytes;
    this.args = args;
    this.onJson = onJson;
    separator = onJson ? "" : ",";
  }

  Field parse(int number, String index) {
    String path = args.next();
    String name = args.accept("AS") ? value("AS") : path;
    if (name.isEmpty()) {
      throw SearchError.PARSE_ARGS.of("Field name cannot be empty");
    }
    if (!allowsNullBytes && (name.indexOf(0) >= 0 || path.indexOf(0) >= 0)) {
      throw SearchError.PARSE_ARGS.of(
          "Field " + (name.indexOf(0) >= 0 ? "name" : "path") + " cannot contain null bytes");
    }
    FieldType type = args.accept(FieldType.values());
    if (type == null) {
      throw SearchError.PARSE_ARGS.of(
          args.hasNext()
              ? "Invalid field type for field `" + name + "`"
              : "Field `" + name + "` does not have a type");
    }
    VectorOptions vector = type == FieldType.VECTOR ? VectorOptions.parse(args) : null;
    readOptions(type);
    if (options.contains(FieldOption.NOINDEX) && options.contains(FieldOption.INDEXMISSING)) {
      throw SearchError.PARSE_ARGS.of(
          "Field cannot be defined with both `NOINDEX` and `INDEXMISSING` `" + name + "`");
    }
    JsonPath jsonPath = onJson ? JsonPaths.parse(path) : null;
    if (onJson && jsonPath == null) {
      throw SearchError.PATH_BAD.of(
          "Invalid JSONPath '" + path + "' in attribute '" + name + "' in index '" + index + "'");
    }
    return new Field(number, name, path, jsonPath, type, options, weight, separator, vector);
  }

  /** As in Redis, SORTABLE and NOINDEX come after the options of the type. */
  private void readOptions(FieldType type) {
    boolean more = true;
    while (more) {
      more =
          flag(FieldOption.INDEXMISSING)
              || switch (type) {
                case TEXT -> textOption() || termOption();
                case TAG -> tagOption() || termOption();
                case GEOSHAPE -> flag(FieldOption.FLAT) || args.accept("SPHERICAL");
                case NUMERIC, GEO, VECTOR -> false;
              };
    }
    more = type != FieldType.VECTOR;
    while (more) {
      more = storageOption();
    }
    boolean unnormalized =
        onJson || type == FieldType.NUMERIC || options.contains(FieldOption.CASESENSITIVE);
    if (unnormalized && options.contains(FieldOption.SORTABLE)) {
      options.add(FieldOption.UNF);
    }
  }

  private boolean textOption() {
    if (args.accept("WEIGHT")) {
      weight = args.number("weight");
      return true;
    }
    if (!flag(FieldOption.PHONETIC)) {
      return flag(FieldOption.NOSTEM);
    }
    if (!PHONETIC_MATCHERS.contains(value("PHONETIC"))) {
      throw SearchError.QUERY_BAD.of(
          "Matcher Format: <2 chars algorithm>:<2 chars language>. Support algorithms: double metaphone (dm). Supported languages: English (en), French (fr), Portuguese (pt) and Spanish (es)");
    }
    return true;
  }

  private boolean tagOption() {
    if (!args.accept("SEPARATOR")) {
      return flag(FieldOption.CASESENSITIVE);
    }
    separator = value("SEPARATOR");
    if (separator.length() != 1) {
      throw SearchError.PARSE_ARGS.of(
          "Tag separator must be a single character. Got `" + separator + "`");
    }
    return true;
  }

  private boolean termOption() {
    return flag(FieldOption.WITHSUFFIXTRIE) || flag(FieldOption.INDEXEMPTY);
  }

  private boolean storageOption() {
    return flag(FieldOption.SORTABLE)
        || flag(FieldOption.NOINDEX)
        || (options.contains(FieldOption.SORTABLE) && flag(FieldOption.UNF));
  }

  private boolean flag(FieldOption option) {
    boolean found = args.accept(option.name());
    if (found) {
      options.add(option);
    }
    return found;
  }

  private String value(String option) {
    if (!args.hasNext()) {
      throw SearchError.PARSE_ARGS.of(option + " requires an argument");
    }
    return args.next();
  }
}
