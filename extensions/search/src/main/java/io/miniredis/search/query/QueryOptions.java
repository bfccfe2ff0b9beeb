package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.text.Language;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.GatherStep;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The options that decide which documents match a query, and their scores. */
public final class QueryOptions {
  public static final int MAX_DIALECT = 4;

  private static final int EXPANDING_DIALECT = 3;
  private static final QueryNode.Bound ZERO = new QueryNode.Bound(0, true);

  /** Few queries run at a time, so even a full server has room for a small one. */
  private static final int FREE_BYTES = 4 << 20;

  /** The default timeout in a transaction or script, which keeps all other clients waiting. */
  private static final long NESTED_TIMEOUT_MILLIS = 500;

  public final Map<String, byte[]> params = new HashMap<>();

  /** The working memory of the query and of the steps after it. */
  public final HeapMeter heap;

  public int dialect;
  public boolean verbatim;
  public boolean keepsStopWords;
  public String scorer;
  public long tanhFactor;
  public boolean explainsScores;

  /** Whether iterators measure their time. */
  public boolean profiles;

  public boolean scoresTags = true;

  /** FORMAT EXPAND: replies have JSON values and numbers as types of RESP3, not as texts. */
  public boolean expandsJson;

  /** Whether a timeout is an error. Otherwise the hits so far are the result. */
  public final boolean failsAtTimeout;

  /** -1 for no limit. */
  public int slop = -1;

  public boolean inOrder;

  /** The bytes that the scorer HAMMING compares. */
  public byte[] payload = {};

  /** The filters that options add to the query. */
  final List<Function<IndexDefinition, QueryNode>> filters = new ArrayList<>();

  List<String> inFields = List.of();
  Expander expander = Expander.DEFAULT;
  @Nullable Language language;
  private long timeoutMillis; // 0 for no limit
  private boolean hasDefaultTimeout;
  private boolean hasDialect;
  private GatherStep step;
  private boolean hasEmptyFilterValue;

  /** The values of EXPANDER: all kinds of variants, or one. An unknown name stands for none. */
  enum Expander {
    DEFAULT,
    SBSTEM,
    SYNONYM,
    PHONETIC,
    NONE
  }

  /** Begins with the server's defaults. */
  public QueryOptions(Call call) {
    heap = call.memory().newMeter().withFree(FREE_BYTES);
    Config config = Indexes.of(call).config();
    step = call.session().cluster().step();
    dialect = config.integer(SearchSettings.SEARCH_DEFAULT_DIALECT);
    scorer = config.get(SearchSettings.SEARCH_DEFAULT_SCORER);
    tanhFactor = config.number(SearchSettings.SEARCH_BM25STD_TANH_FACTOR);
    timeoutMillis = config.number(SearchSettings.SEARCH_TIMEOUT);
    hasDefaultTimeout = config.isDefault(SearchSettings.SEARCH_TIMEOUT);
    failsAtTimeout = config.get(SearchSettings.SEARCH_ON_TIMEOUT).equals("fail") || isPart();
  }

  /** Sets the timeout of the query, and of each read of its cursor; 0 for no limit. */
  public void setTimeout(long millis) {
    timeoutMillis = millis;
    hasDefaultTimeout = false;
  }

  /** The timeout of a command that runs the query or reads its cursor; 0 for no limit. */
  public long timeoutMillis(Call call) {
    return hasDefaultTimeout && call.isNested() ? NESTED_TIMEOUT_MILLIS : timeoutMillis;
  }

  /** Reads the next option; false if it is none of these. */
  public boolean accept(OptionReader args) {
    if (args.accept("PARAMS")) {
      readParams(args.list("PARAMS"));
    } else if (args.accept("DIALECT")) {
      readDialect(args);
    } else if (args.accept("TIMEOUT")) {
      setTimeout(
          SearchOptions.natural(
              args,
              args.hasNext()
                  ? "TIMEOUT requires a non negative integer"
                  : "Need argument for TIMEOUT"));
    } else if (args.accept("FORMAT")) {
      readFormat(args);
    } else if (args.accept("SCORER")) {
      scorer = args.text("SCORER");
    } else if (args.accept("BM25STD_TANH_FACTOR")) {
      tanhFactor = args.integer("BM25STD_TANH_FACTOR", 1, 10_000);
    } else if (args.accept("PAYLOAD")) {
      payload = args.bytes("PAYLOAD");
    } else if (args.accept("INKEYS")) {
      QueryNode keys = new QueryNode.Keys(args.list("INKEYS").rest());
      filters.add(definition -> keys);
    } else {
      return acceptTextOption(args);
    }
    return true;
  }

  private boolean acceptTextOption(OptionReader args) {
    if (args.accept("VERBATIM")) {
      verbatim = true;
    } else if (args.accept("NOSTOPWORDS")) {
      keepsStopWords = true;
    } else if (args.accept("SLOP")) {
      slop = (int) args.integer("SLOP", -1, Integer.MAX_VALUE);
    } else if (args.accept("INORDER")) {
      inOrder = true;
    } else if (args.accept("INFIELDS")) {
      inFields = args.list("INFIELDS").rest();
    } else if (args.accept("EXPANDER")) {
      Expander named = Slice.of(args.bytes("EXPANDER")).oneOf(Expander.values());
      expander = named == null ? Expander.NONE : named;
    } else if (args.accept("LANGUAGE")) {
      language = Language.named(args.text("LANGUAGE"));
      if (language == null) {
        throw SearchError.QUERY_BAD.of("No such language");
      }
    } else {
      return false;
    }
    return true;
  }

  private void readParams(OptionReader pairs) {
    if (!params.isEmpty()) {
      throw SearchError.ADD_ARGS.of(
          "Multiple PARAMS are not allowed. Parameters can be defined only once");
    }
    if (!pairs.hasNext() || pairs.remaining() % 2 != 0) {
      throw SearchError.ADD_ARGS.of("Parameters must be specified in PARAM VALUE pairs");
    }
    while (pairs.hasNext()) {
      String name = pairs.next();
      if (params.put(name, pairs.nextBytes()) != null) {
        throw SearchError.ADD_ARGS.of("Duplicate parameter `" + name + "`");
      }
    }
  }

  private void readFormat(OptionReader args) {
    expandsJson = args.accept("EXPAND");
    if (!expandsJson && !args.accept("STRING")) {
      throw SearchError.PARSE_ARGS.of(
          args.hasNext()
              ? "FORMAT " + args.next() + " is not supported"
              : "Need an argument for FORMAT");
    }
  }

  /** Checks FORMAT EXPAND, which implies dialect 3. All options must have been read. */
  public void checkFormat(int protocol, IndexDefinition definition) {
    if (!expandsJson) {
      return;
    }
    if (hasDialect && dialect < EXPANDING_DIALECT) {
      throw SearchError.LIMIT_OVER.of("EXPAND format requires dialect 3 or greater");
    }
    if (protocol < 3 || !definition.onJson()) {
      throw SearchError.VALUE_BAD.of(
          "EXPAND format is only supported with " + (protocol < 3 ? "RESP3" : "JSON"));
    }
    dialect = Math.max(dialect, EXPANDING_DIALECT);
  }

  /** Whether the command replies with a group's part. A timeout is an error then. */
  public boolean isPart() {
    return step instanceof GatherStep.Part;
  }

  /** Accepts the keys here that belong to another group of a cluster; null if there are none. */
  public @Nullable Predicate<Slice> hiddenKeys() {
    return step instanceof GatherStep.Part part ? part.hidden() : null;
  }

  /** Whether the command has yet to take the parts of all groups. */
  public boolean merges() {
    return step instanceof GatherStep.Merge;
  }

  /** Returns the parts to merge once, so that a cursor does not keep them. */
  public List<byte[]> takeParts() {
    List<byte[]> parts = ((GatherStep.Merge) step).parts();
    step = GatherStep.NONE;
    return parts;
  }

  /** The name of FORMAT in replies. */
  public String format() {
    return expandsJson ? "EXPAND" : "STRING";
  }

  private void readDialect(OptionReader args) {
    String error =
        args.hasNext()
            ? "DIALECT requires a non negative integer >=1 and <= " + MAX_DIALECT
            : "Need an argument for DIALECT";
    long given = SearchOptions.natural(args, error);
    if (given < 1 || given > MAX_DIALECT) {
      throw SearchError.PARSE_ARGS.of(error);
    }
    dialect = (int) given;
    hasDialect = true;
  }

  /** Reads FILTER or GEOFILTER of FT.SEARCH; false if neither comes next. */
  public boolean acceptFilter(OptionReader args) {
    if (args.accept("FILTER")) {
      require(args, 3, "FILTER");
      String name = args.next();
      QueryNode.Bound min = acceptEmpty(args) ? ZERO : bound(args.next(), "lower");
      QueryNode.Bound max = acceptEmpty(args) ? ZERO : bound(args.next(), "upper");
      addFilter(name, FieldType.NUMERIC, field -> new QueryNode.NumericRange(field, min, max));
    } else if (args.accept("GEOFILTER")) {
      require(args, 5, "GEOFILTER");
      String name = args.next();
      GeoCircle circle =
          new GeoCircle(
              acceptEmpty(args) ? 0 : args.number("<lon>"),
              acceptEmpty(args) ? 0 : args.number("<lat>"),
              acceptEmpty(args) ? 0 : args.number("<radius>"),
              unit(args.next()));
      addFilter(name, FieldType.GEO, field -> new QueryNode.GeoRadius(field, circle));
    } else {
      return false;
    }
    return true;
  }

  /** In dialect 1, an empty number of a filter is 0. */
  private boolean acceptEmpty(OptionReader args) {
    boolean empty = args.accept("");
    hasEmptyFilterValue |= empty;
    return empty;
  }

  private void addFilter(String name, FieldType type, Function<Field, QueryNode> node) {
    filters.add(definition -> {
      if (hasEmptyFilterValue && dialect > 1) {
        throw SearchError.PARSE_ARGS.of("Numeric/Geo filter value/s cannot be empty");
      }
      Field field = definition.field(name);
      if (field != null && field.type() == type) {
        return node.apply(field);
      }
      if (dialect == 1) {
        return new QueryNode.Nothing();
      }
      throw SearchError.QUERY_BAD.of(
          field == null
              ? "Unknown Field '" + name + "'"
              : "Field is not a " + Tokenizer.fold(type.name()) + " field, field: " + name);
    });
  }

  private static void require(OptionReader args, int count, String option) {
    if (args.remaining() < count) {
      throw SearchError.PARSE_ARGS.of(option + " requires " + count + " arguments");
    }
  }

  private static String unit(String name) {
    if (!GeoCircle.isUnit(name)) {
      throw SearchError.PARSE_ARGS.of("Unknown distance unit " + name);
    }
    return name;
  }

  private static QueryNode.Bound bound(String text, String end) {
    boolean inclusive = !text.startsWith("(");
    Slice number = Slice.of(inclusive ? text : text.substring(1));
    if (!number.isDouble()) {
      throw SearchError.PARSE_ARGS.of("Bad " + end + " range: " + text);
    }
    return new QueryNode.Bound(number.asDouble(), inclusive);
  }
}
