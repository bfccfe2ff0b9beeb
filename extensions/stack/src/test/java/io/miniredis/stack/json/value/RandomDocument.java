package io.miniredis.stack.json.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;

/**
 * A random JSON value in some spelling, with the canonical text and the parts that it must have.
 */
final class RandomDocument {
  private static final int MAX_DEPTH = 3;

  /** Pairs of a canonical text and another spelling, which may have the same length. */
  private static final String[][] SCALARS = {
    {"7", "7"},
    {"-12.5", "-12.50"},
    {"100.0", "1.0e2"},
    {"true", "true"},
    {"null", "null"},
    {"\"\"", "\"\""},
    {"\"a/]\"", "\"a\\/]\""},
    {"\"{\\\",\\\\\"", "\"{\\u0022,\\\\\""},
    {"\"fifteen letters\\\"}\"", "\"fifteen letters\\u0022}\""},
    {"\"a text of more than a few words, é\"", "\"a text of more than a few words, \\u00e9\""}
  };

  final String spelling;
  private final String canonical;
  private final Random random;
  private final double oddity;
  private final List<RandomDocument> elements = new ArrayList<>();
  private final Map<String, RandomDocument> members = new LinkedHashMap<>();

  /**
   * @param oddity the probability of a blank, of another spelling and of a repeated name
   */
  RandomDocument(Random random, double oddity) {
    this(random, oddity, 0);
  }

  private RandomDocument(Random random, double oddity, int depth) {
    this.random = random;
    this.oddity = oddity;
    int kind = depth == MAX_DEPTH ? 2 : random.nextInt(2 + 2 * depth);
    int size = random.nextInt(random.nextInt(4) == 0 ? 45 : 5);
    String text;
    if (kind == 0) {
      text = fillArray(size, depth);
      StringJoiner all = new StringJoiner(",", "[", "]");
      elements.forEach(element -> all.add(element.canonical));
      canonical = all.toString();
    } else if (kind == 1) {
      text = fillObject(size, depth);
      StringJoiner all = new StringJoiner(",", "{", "}");
      members.forEach((name, value) -> all.add('"' + name + "\":" + value.canonical));
      canonical = all.toString();
      elements.addAll(members.values());
    } else {
      String[] scalar = SCALARS[random.nextInt(SCALARS.length)];
      canonical = scalar[0];
      text = scalar[isOdd() ? 1 : 0];
    }
    spelling = blank() + text + blank();
  }

  private String fillArray(int size, int depth) {
    StringJoiner text = new StringJoiner(",", "[", blank() + "]");
    for (int i = 0; i < size; i++) {
      elements.add(new RandomDocument(random, oddity, depth + 1));
      text.add(elements.get(i).spelling);
    }
    return text.toString();
  }

  private String fillObject(int size, int depth) {
    StringJoiner text = new StringJoiner(",", "{", blank() + "}");
    for (int i = 0; i < size; i++) {
      int number = isOdd() ? random.nextInt(i + 1) : i;
      RandomDocument value = new RandomDocument(random, oddity, depth + 1);
      members.put("k" + number, value);
      text.add((isOdd() ? "\"\\u006b" : "\"k") + number + '"' + blank() + ':' + value.spelling);
    }
    return text.toString();
  }

  private boolean isOdd() {
    return random.nextDouble() < oddity;
  }

  private String blank() {
    return isOdd() ? " " : "";
  }

  void assertIs(JsonNode node) {
    assertThat(node.toString()).isEqualTo(canonical);
    assertThat(node.size()).isEqualTo(elements.size());
    int position = 0;
    for (JsonNode value : node.values()) {
      elements.get(position++).assertIs(value);
    }
    List<String> found = new ArrayList<>();
    List<String> expected = new ArrayList<>();
    node.ifMember(JsonNodes.of("k"), (value, at) -> found.add("an absent name"));
    members.forEach((name, member) -> {
      node.ifMember(JsonNodes.of(name), (value, at) -> found.add(at + " " + value));
      assertThat(node.positionOf(JsonNodes.of(name))).isEqualTo(expected.size());
      expected.add(expected.size() + " " + member.canonical);
    });
    assertThat(found).isEqualTo(expected);
  }
}
