package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a node. Null means that the query's default applies.
 *
 * @param slop the maximum number of other words between those of an intersection; -1 if not given
 */
public record QueryAttributes(
    double weight, int slop, @Nullable Boolean inOrder, @Nullable Boolean phonetic) {
  public static final QueryAttributes NONE = new QueryAttributes(1, -1, null, null);

  QueryAttributes with(String name, String value) {
    Slice number = Slice.of(value);
    return switch (Case.lower(name)) {
      case "weight" -> {
        check(number.isDouble() && number.asDouble() >= 0, name, value);
        yield new QueryAttributes(number.asDouble(), slop, inOrder, phonetic);
      }
      case "slop" -> {
        check(number.isLong() && number.asLong() >= -1, name, value);
        yield new QueryAttributes(
            weight, Math.clamp(number.asLong(), -1, Integer.MAX_VALUE), inOrder, phonetic);
      }
      case "inorder" -> new QueryAttributes(weight, slop, bool(name, value), phonetic);
      case "phonetic" -> new QueryAttributes(weight, slop, inOrder, bool(name, value));
      default -> throw SearchError.OPTION_INVALID.of("Invalid attribute " + name);
    };
  }

  private static boolean bool(String name, String value) {
    boolean yes = value.equalsIgnoreCase("true") || value.equals("1");
    check(yes || value.equalsIgnoreCase("false") || value.equals("0"), name, value);
    return yes;
  }

  private static void check(boolean valid, String name, String value) {
    if (!valid) {
      throw SearchError.SYNTAX.of("Invalid value (" + value + ") for `" + name + "`");
    }
  }
}
