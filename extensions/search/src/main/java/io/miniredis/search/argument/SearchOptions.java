package io.miniredis.search.argument;

import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.List;

/** Makes readers of options that refuse a bad value with the texts of search. */
public final class SearchOptions {
  private SearchOptions() {}

  /** Reads a command's arguments from {@code first} on. */
  public static OptionReader reader(Arguments arguments, int first) {
    return new OptionReader(arguments, SearchOptions::error).from(first);
  }

  /** Reads arguments that were kept, such as the definition of an index. */
  public static OptionReader reader(List<byte[]> words) {
    return reader(Arguments.of(words), 0);
  }

  /** Reads a whole number from 0 on, or throws an error with this text. */
  public static long natural(OptionReader args, String error) {
    return args.integer(0, Long.MAX_VALUE, SearchError.PARSE_ARGS.of(error));
  }

  /** The error for the next argument, which is not a query option. */
  public static CommandError unknown(OptionReader args) {
    int position = args.consumed() + 1;
    return SearchError.ARG_UNRECOGNIZED.of(
        "Unknown argument `" + args.peek() + "` at position " + position + " for <main>");
  }

  /** The error for a bad value of an option. */
  public static CommandError bad(String option, String problem) {
    return SearchError.PARSE_ARGS.of("Bad arguments for " + option + ": " + problem);
  }

  private static CommandError error(OptionReader.Problem problem, String option) {
    String text =
        switch (problem) {
          case MISSING -> "Expected an argument, but none provided";
          case NOT_INTEGER, NOT_FLOAT -> "Could not convert argument to expected type";
          case OUT_OF_RANGE -> "Value is outside acceptable bounds";
          case UNKNOWN -> "Unknown argument";
        };
    return option.isEmpty() ? SearchError.PARSE_ARGS.of(text) : bad(option, text);
  }
}
