package io.miniredis.it.fuzzers;

import java.util.List;
import java.util.PrimitiveIterator;
import java.util.StringJoiner;

/**
 * Reads any bytes as the choices for a shape in well-known text. Mutations of the text itself
 * rarely keep its parentheses and numbers intact, so they seldom get past the parser.
 */
final class ShapeGrammar {

  private static final List<String> TYPES = List.of("POLYGON", "POINT", "LINESTRING", "POINT Z");
  private static final List<String> NUMBERS =
      List.of("0 1 9 -1 60 -60 89.9 90 -90 120 -120 179 -179 180 -180 1e-300 1e308 NaN".split(" "));
  private static final int MAX_ELEMENTS = 6;

  private final PrimitiveIterator.OfInt choices;

  private ShapeGrammar(String bytes) {
    choices = bytes.chars().iterator();
  }

  static String shape(String bytes) {
    ShapeGrammar grammar = new ShapeGrammar(bytes);
    return grammar.oneOf(TYPES) + grammar.list(grammar.below(2));
  }

  private String list(int depth) {
    StringJoiner list = new StringJoiner(",", "(", ")");
    for (int left = below(MAX_ELEMENTS); left >= 0; left--) {
      list.add(depth > 0 ? list(depth - 1) : oneOf(NUMBERS) + " " + oneOf(NUMBERS));
    }
    return list.toString();
  }

  private String oneOf(List<String> all) {
    return all.get(below(all.size()));
  }

  private int below(int bound) {
    return choices.hasNext() ? choices.nextInt() % bound : 0;
  }
}
