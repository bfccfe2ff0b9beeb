package io.miniredis.server.command.array;

import io.miniredis.protocol.ByteSearch;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.regex.RegexPattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** A predicate of ARGREP. */
final class ElementPredicate {
  static final Kind[] KINDS = Kind.values();

  private static final int MAX_REGEX_BYTES = 2048;
  private static final CommandError EMPTY_REGEX =
      CommandError.of("ERR regular expression is empty");
  private static final CommandError BACK_REFERENCE =
      CommandError.of("ERR regular expression backreferences are not supported");

  /** The predicates by their names in the command. */
  enum Kind {
    EXACT,
    /** The element contains the text. */
    MATCH,
    GLOB,
    RE
  }

  private final Kind kind;
  private final Slice text;
  private final byte[] word; // of EXACT and MATCH
  private boolean ignoresCase;
  private @Nullable RegexPattern regex;

  ElementPredicate(Kind kind, Slice text) {
    if (kind == Kind.RE && text.length() > MAX_REGEX_BYTES) {
      throw CommandError.of(
          "ERR regular expression is too long, maximum is " + MAX_REGEX_BYTES + " bytes");
    }
    this.kind = kind;
    this.text = text;
    word = text.toBytes();
  }

  /** Ends the construction, when all options are known. */
  void prepare(boolean ignoresCase) {
    this.ignoresCase = ignoresCase;
    if (kind == Kind.RE) {
      regex = compile();
    }
  }

  private RegexPattern compile() {
    if (text.isEmpty()) {
      throw EMPTY_REGEX;
    }
    try {
      RegexPattern compiled = new RegexPattern(text, ignoresCase);
      if (compiled.hasBackReferences()) {
        throw BACK_REFERENCE;
      }
      return compiled;
    } catch (PatternSyntaxException e) {
      throw CommandError.of("ERR invalid regular expression: " + e.getDescription());
    }
  }

  boolean accepts(Slice element) {
    return switch (kind) {
      case EXACT -> element.length() == text.length() && isIn(element);
      case MATCH -> isIn(element);
      case GLOB ->
          GlobPattern.matches(
              text.array(),
              text.offset(),
              text.length(),
              element.array(),
              element.offset(),
              element.length(),
              ignoresCase);
      case RE -> regex != null && regex.find(element);
    };
  }

  private boolean isIn(Slice element) {
    int from = element.offset();
    return ByteSearch.indexOf(element.array(), from, from + element.length(), word, ignoresCase)
        >= 0;
  }
}
