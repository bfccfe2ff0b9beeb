package io.miniredis.server.value.regex;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Parses the regular expressions of JSONPath: Perl's syntax on Unicode characters, without
 * back-references and look-around, as in RE2.
 */
final class UnicodeRegexParser {
  private static final int MAX_LENGTH = 20_000;
  private static final int MAX_NESTING = 100;
  private static final int MAX_CLASS_LENGTH = 500;
  private static final Pattern QUANTIFIER =
      Pattern.compile("(?:([*+?])|\\{(\\d{1,5})(?:,(\\d{0,5}))?})\\??");
  private static final Pattern GROUP_NAME = Pattern.compile("\\?P?<\\w+>");
  private static final Pattern FLAGS = Pattern.compile("\\?([imsuU]*)-?([imsU]*)([:)])");
  private static final Pattern ESCAPE =
      Pattern.compile("[pPx]\\{[\\w=]+}|[pP]\\w|x\\w{2}|u\\w{4}|[dDsSwWafnrtv\\p{Punct} ]");
  private static final Pattern CLASS_OPENING = Pattern.compile("\\[\\^?]?");

  private final String pattern;
  private int at;
  private int flags;

  UnicodeRegexParser(String pattern) {
    this.pattern = pattern;
  }

  RegexNode parse() {
    require(pattern.length() <= MAX_LENGTH, "too long");
    RegexNode all = choice(0);
    require(at == pattern.length(), "unopened group");
    return all;
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new PatternSyntaxException(problem, pattern, at);
    }
  }

  private boolean skip(String text) {
    boolean isNext = pattern.startsWith(text, at);
    at += isNext ? text.length() : 0;
    return isNext;
  }

  private @Nullable Matcher read(Pattern token) {
    Matcher matcher = token.matcher(pattern).region(at, pattern.length());
    if (!matcher.lookingAt()) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }

  private RegexNode choice(int depth) {
    require(depth <= MAX_NESTING, "nested too deeply");
    List<RegexNode> alternatives = new ArrayList<>();
    do {
      List<RegexNode> parts = new ArrayList<>();
      while (at < pattern.length() && "|)".indexOf(pattern.charAt(at)) < 0) {
        parts.add(repetition(atom(depth)));
      }
      alternatives.add(new RegexNode.Sequence(parts));
    } while (skip("|"));
    return new RegexNode.Choice(alternatives);
  }

  private RegexNode repetition(RegexNode part) {
    Matcher quantifier = read(QUANTIFIER);
    if (quantifier == null) {
      return part;
    }
    String symbol = quantifier.group(1);
    if (symbol != null) {
      return new RegexNode.Repetition(
          part, symbol.equals("+") ? 1 : 0, symbol.equals("?") ? 1 : RegexNode.UNLIMITED);
    }
    int min = Integer.parseInt(quantifier.group(2));
    String upper = Objects.requireNonNullElse(quantifier.group(3), quantifier.group(2));
    int max = upper.isEmpty() ? RegexNode.UNLIMITED : Integer.parseInt(upper);
    require(upper.isEmpty() || max >= min, "invalid range of repetitions");
    return new RegexNode.Repetition(part, min, max);
  }

  private RegexNode atom(int depth) {
    if (skip("(")) {
      return group(depth);
    }
    RegexNode.Place place = place();
    if (place != null) {
      return new RegexNode.At(place);
    }
    int from = at;
    if (skip("\\")) {
      require(read(ESCAPE) != null, "unknown escape");
    } else if (read(CLASS_OPENING) != null) {
      skipClass(from);
    } else {
      require("*+?{".indexOf(pattern.charAt(at)) < 0, "nothing to repeat");
      at = pattern.offsetByCodePoints(at, 1);
    }
    return new RegexNode.OneOf(new CodePointClass(pattern.substring(from, at), flags));
  }

  private RegexNode.@Nullable Place place() {
    boolean hasLines = (flags & Pattern.MULTILINE) != 0;
    String token =
        pattern.substring(
            at, Math.min(pattern.length(), at + (pattern.charAt(at) == '\\' ? 2 : 1)));
    RegexNode.Place place =
        switch (token) {
          case "^" -> hasLines ? RegexNode.Place.LINE_BEGIN : RegexNode.Place.BEGIN;
          case "$" -> hasLines ? RegexNode.Place.LINE_END : RegexNode.Place.END;
          case "\\A" -> RegexNode.Place.BEGIN;
          case "\\z" -> RegexNode.Place.END;
          case "\\<" -> RegexNode.Place.WORD_BEGIN;
          case "\\>" -> RegexNode.Place.WORD_END;
          case "\\b" -> RegexNode.Place.WORD_BOUNDARY;
          case "\\B" -> RegexNode.Place.NO_WORD_BOUNDARY;
          default -> null;
        };
    at += place == null ? 0 : token.length();
    return place;
  }

  private void skipClass(int from) {
    int open = 1;
    while (open > 0) {
      require(at < pattern.length() && at - from < MAX_CLASS_LENGTH, "unclosed class");
      if (skip("\\")) {
        require(read(ESCAPE) != null, "unknown escape");
      } else if (read(CLASS_OPENING) != null) {
        open++;
      } else if (pattern.charAt(at++) == ']') {
        open--;
      }
    }
  }

  private RegexNode group(int depth) {
    int outerFlags = flags;
    Matcher options = read(GROUP_NAME) == null ? read(FLAGS) : null;
    if (options != null) {
      flags = (flags | flagsOf(options.group(1))) & ~flagsOf(options.group(2));
      if (options.group(3).equals(")")) {
        return new RegexNode.Sequence(List.of()); // the flags hold for the rest of the outer group
      }
    }
    RegexNode inner = choice(depth + 1);
    require(skip(")"), "unclosed group");
    flags = outerFlags;
    return inner;
  }

  private static int flagsOf(String letters) {
    return (letters.contains("i") ? Pattern.CASE_INSENSITIVE : 0)
        | (letters.contains("m") ? Pattern.MULTILINE : 0)
        | (letters.contains("s") ? Pattern.DOTALL : 0);
  }
}
