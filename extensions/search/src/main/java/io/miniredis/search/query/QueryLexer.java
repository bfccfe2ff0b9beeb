package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.text.Tokenizer;
import io.miniredis.server.engine.spec.CommandError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The tokens of a query, read one at a time. Punctuation without a meaning counts as a blank. */
final class QueryLexer {
  private static final int MAX_TOKENS = 1 << 18;

  /** A parameter is copied for each use, so many uses of a long one would be quadratic. */
  private static final int MAX_REPEATED_BYTES = 4 << 20;

  /** A token with the nodes and the iterators that it becomes. */
  private static final int TOKEN_BYTES = 600;

  private static final Pattern NUMBER =
      Pattern.compile(
          "[+-]?(?:(?:\\d++(?:\\.\\d++|\\.(?=[eE][+-]?\\d))?|(?<!\\w)\\.\\d++)(?:[eE][+-]?\\d++)?|(?i:inf(?:inity)?)\\b)");
  private static final String NUMBER_STARTS = "0123456789+-.iI";
  static final List<String> COMPARISONS = List.of("==", "!=", ">=", "<=", ">", "<");
  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(?:(')|.)");
  private static final String SYMBOLS = "(){}[]|-~*%:;\"";

  enum Kind {
    WORD,
    NUMBER,
    FIELD,
    PARAMETER,
    QUOTED,
    PREFIX,
    SUFFIX,
    INFIX,
    WILDCARD,
    SYMBOL,
    END
  }

  /** The text keeps its escapes, and a parameter's {@code $}, but no quotes, stars or {@code @}. */
  record QueryToken(Kind kind, String text, int offset) {
    boolean is(String symbol) {
      return kind == Kind.SYMBOL && text.equals(symbol);
    }
  }

  private final String query;
  private final QueryOptions options;
  private final Matcher number;
  private final List<QueryToken> tokens = new ArrayList<>();
  private final Map<String, Set<Integer>> usesOfParameters = new HashMap<>();
  private long repeatedBytes;
  private int next;

  QueryLexer(String query, QueryOptions options) {
    this.query = query;
    this.options = options;
    number = NUMBER.matcher(query).useTransparentBounds(true);
    int at = 0;
    while (at < query.length()) {
      at = scan(at);
    }
    tokens.add(new QueryToken(Kind.END, "", tokens.isEmpty() ? 0 : tokens.getLast().offset));
  }

  /** Whether the query is in dialect 1. */
  boolean isLegacy() {
    return options.dialect == 1;
  }

  /** Adds the token that begins at an index, if any; returns the index after it. */
  private int scan(int at) {
    int quoted = scanQuoted(at);
    if (quoted > at) {
      return quoted;
    }
    char c = query.charAt(at);
    if (c == '@' && endOfWord(at + 1) > at + 1) {
      return add(Kind.FIELD, at, at + 1, endOfWord(at + 1));
    }
    int start = c == '*' ? at + 1 : at;
    int end = endOfValue(start);
    if (end == start) {
      return scanSymbol(at);
    }
    if (query.startsWith("*", end)) {
      return add(c == '*' ? Kind.INFIX : Kind.PREFIX, at, start, end) + 1;
    }
    Kind kind =
        switch (c) {
          case '*' -> Kind.SUFFIX;
          case '$' -> Kind.PARAMETER;
          default -> endOfNumber(at) == end ? Kind.NUMBER : Kind.WORD;
        };
    return add(kind, at, start, end);
  }

  /** Scans text in quotes, with its stars or its {@code w}; returns {@code at} if there is none. */
  private int scanQuoted(int at) {
    boolean wildcard = !isLegacy() && query.startsWith("w'", at);
    boolean starred = !isLegacy() && query.charAt(at) == '*';
    int open = wildcard || starred ? at + 1 : at;
    boolean quote = query.startsWith("\"", open) || (!isLegacy() && query.startsWith("'", open));
    int close = quote ? closingQuote(open) : -1;
    if (close < 0) {
      return at;
    }
    if (wildcard) {
      return add(Kind.WILDCARD, at, open + 1, close) + 1;
    }
    if (!isLegacy() && query.startsWith("*", close + 1)) {
      return add(starred ? Kind.INFIX : Kind.PREFIX, at, open + 1, close) + 2;
    }
    return add(starred ? Kind.SUFFIX : Kind.QUOTED, at, open + 1, close) + 1;
  }

  private int scanSymbol(int at) {
    if (query.startsWith("=>", at)) {
      return add(Kind.SYMBOL, at, at, at + 2);
    }
    boolean compares = !isLegacy() && !tokens.isEmpty() && tokens.getLast().kind == Kind.FIELD;
    for (String comparison : COMPARISONS) {
      if (compares
          && !isComparisonSign(at - 1)
          && query.startsWith(comparison, at)
          && !isComparisonSign(afterBlanks(at + comparison.length()))) {
        return add(Kind.SYMBOL, at, at, at + comparison.length());
      }
    }
    return SYMBOLS.indexOf(query.charAt(at)) < 0 ? at + 1 : add(Kind.SYMBOL, at, at, at + 1);
  }

  private int afterBlanks(int start) {
    int at = start;
    while (at < query.length() && query.charAt(at) == ' ') {
      at++;
    }
    return at;
  }

  private boolean isComparisonSign(int at) {
    return at < query.length() && "=<>!".indexOf(query.charAt(at)) >= 0;
  }

  private int add(Kind kind, int offset, int start, int end) {
    if (tokens.size() == MAX_TOKENS) {
      throw SearchError.LIMIT_OVER.of("Query is limited to " + MAX_TOKENS + " tokens");
    }
    options.heap.add(TOKEN_BYTES);
    tokens.add(new QueryToken(kind, query.substring(start, end), offset));
    return end;
  }

  private int closingQuote(int open) {
    int at = open + 1;
    while (at < query.length() && query.charAt(at) != query.charAt(open)) {
      at += query.charAt(at) == '\\' ? 2 : 1;
    }
    return at < query.length() ? at : -1;
  }

  private int endOfValue(int start) {
    if (query.startsWith("$", start) && endOfWord(start + 1) > start + 1) {
      return endOfWord(start + 1);
    }
    return Math.max(endOfWord(start), endOfNumber(start));
  }

  private int endOfNumber(int start) {
    boolean mayBegin = start < query.length() && NUMBER_STARTS.indexOf(query.charAt(start)) >= 0;
    return mayBegin && number.region(start, query.length()).lookingAt() ? number.end() : start;
  }

  private int endOfWord(int start) {
    int at = start;
    while (at < query.length()) {
      char c = query.charAt(at);
      if (Tokenizer.isEscape(query, at)) {
        at++;
      } else if (c < ' ' || c == '\\' || Tokenizer.isSeparator(c)) {
        break;
      }
      at++;
    }
    return at;
  }

  // ---- reading

  QueryToken peek() {
    return peek(0);
  }

  QueryToken peek(int ahead) {
    return tokens.get(Math.min(next + ahead, tokens.size() - 1));
  }

  boolean at(Kind kind) {
    return peek().kind == kind;
  }

  QueryToken take() {
    return tokens.get(next++);
  }

  QueryToken expect(Kind kind) {
    if (!at(kind)) {
      throw syntaxError();
    }
    return take();
  }

  boolean accept(String symbol) {
    boolean found = peek().is(symbol);
    next += found ? 1 : 0;
    return found;
  }

  void expect(String symbol) {
    if (!accept(symbol)) {
      throw syntaxError();
    }
  }

  boolean acceptKeyword(String keyword) {
    boolean found = at(Kind.WORD) && peek().text.equalsIgnoreCase(keyword);
    next += found ? 1 : 0;
    return found;
  }

  /** Whether a word, a number or a parameter comes next. */
  boolean atValue() {
    return at(Kind.WORD) || at(Kind.NUMBER) || (at(Kind.PARAMETER) && !isLegacy());
  }

  /** Reads a word, a number, or the value of a parameter. */
  String value() {
    if (!atValue()) {
      throw syntaxError();
    }
    return resolve(take());
  }

  /** Whether a value or, from dialect 2 on, a text in quotes comes next. */
  boolean atText() {
    return atValue() || (at(Kind.QUOTED) && !isLegacy());
  }

  /** Reads a value or a text in quotes. */
  String text() {
    return atText() && !atValue() ? withPlainQuotes(take().text) : value();
  }

  private static String withPlainQuotes(String text) {
    return ESCAPE.matcher(text).replaceAll(escape -> escape.group(1) == null ? "$0" : "'");
  }

  /** The text of a token, or its value if it names a parameter. */
  String resolve(QueryToken token) {
    return token.text.startsWith("$") ? Utf8.decode(parameter(token)) : token.text;
  }

  byte[] parameter(QueryToken token) {
    String name = token.text.substring(1);
    byte[] value = options.params.get(name);
    if (value == null) {
      throw SearchError.PARAM_NOT_FOUND.of("Parameter not found `" + name + "`");
    }
    Set<Integer> offsets = usesOfParameters.computeIfAbsent(name, first -> new HashSet<>());
    repeatedBytes += offsets.add(token.offset) && offsets.size() > 1 ? value.length : 0;
    if (repeatedBytes > MAX_REPEATED_BYTES) {
      throw SearchError.LIMIT_OVER.of(
          "Repeated parameters are limited to " + MAX_REPEATED_BYTES + " bytes");
    }
    return value;
  }

  /** Reads a prefix, suffix, infix or wildcard pattern; null if none comes next. */
  QueryNode.@Nullable TermPattern pattern(UnaryOperator<String> normalize) {
    QueryNode.PatternKind kind =
        switch (peek().kind) {
          case PREFIX -> QueryNode.PatternKind.PREFIX;
          case SUFFIX -> QueryNode.PatternKind.SUFFIX;
          case INFIX -> QueryNode.PatternKind.INFIX;
          case WILDCARD -> QueryNode.PatternKind.WILDCARD;
          default -> null;
        };
    if (kind == null) {
      return null;
    }
    QueryToken token = take();
    boolean quoted =
        "\"'".indexOf(query.charAt(token.offset + (kind == QueryNode.PatternKind.PREFIX ? 0 : 1)))
            >= 0;
    String text =
        normalize.apply(quoted && token.kind != Kind.WILDCARD ? token.text : resolve(token));
    return new QueryNode.TermPattern(
        kind,
        kind == QueryNode.PatternKind.WILDCARD ? withPlainQuotes(text) : Tokenizer.unescape(text));
  }

  /** The error for the next token. It quotes the last token up to there that is not a symbol. */
  CommandError syntaxError() {
    String near = "";
    for (QueryToken token : tokens.subList(0, Math.min(next + 1, tokens.size() - 1))) {
      if (token.kind != Kind.SYMBOL) {
        near = token.kind == Kind.PARAMETER ? token.text.substring(1) : token.text;
      }
    }
    return error("Syntax error", new QueryToken(Kind.WORD, near, peek().offset));
  }

  CommandError error(String problem, QueryToken token) {
    int offset = Utf8.encode(query.substring(0, token.offset)).length;
    return SearchError.SYNTAX.of(problem + " at offset " + offset + " near " + token.text);
  }
}
