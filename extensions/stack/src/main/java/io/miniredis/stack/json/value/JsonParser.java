package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses JSON (RFC 8259), with Redis's error messages. The last of two equal names wins. */
public final class JsonParser {
  private static final int END = -1;
  private static final int EXACT_DIGITS = 15; // this many survive a round trip through a double
  private static final int LONG_DIGITS = 18;

  /** A name and a value in the map that collects the members of an object. */
  private static final int MEMBER_BYTES = 104;

  /** More members are packed in their order: a map of them takes several times their text. */
  private static final int MAPPED_MEMBERS = 1024;

  /** Up to this many members are compared one by one, without a map. */
  private static final int LISTED_MEMBERS = 12;

  private final HeapMeter heap;
  private final byte[] text;
  private final int start;
  private final int end;

  // The listed members of the objects that are open, the innermost last.
  private final List<JsonNode> openNames = new ArrayList<>();
  private final List<JsonNode> openValues = new ArrayList<>();

  private int at;
  private int respelled; // counts the values whose canonical text differs by more than blanks

  private JsonParser(Slice source, HeapMeter heap) {
    this.heap = heap;
    text = source.array();
    start = source.offset();
    end = start + source.length();
    at = start;
  }

  /**
   * Parses a value in UTF-8. The result does not refer to the text.
   *
   * @throws JsonException if it is malformed, too deep or too long
   */
  public static JsonNode parse(Slice text) {
    return parse(text, HeapMeter.unlimited());
  }

  /** As {@link #parse(Slice)}, and counts the working memory for large objects. */
  public static JsonNode parse(Slice text, HeapMeter heap) {
    JsonNode.checkLength(text.length());
    checkUtf8(text);
    JsonParser parser = new JsonParser(text, heap);
    JsonNode value = parser.value(0);
    if (parser.nextToken() != END) {
      throw parser.error("trailing characters");
    }
    return value instanceof PackedJson ? new PackedJson(value.text().toBytes()) : value;
  }

  /**
   * Checks the encoding of a text.
   *
   * @throws JsonException if it is not UTF-8
   */
  public static void checkUtf8(Slice text) {
    if (!text.isUtf8()) {
      throw new JsonException("Couldn't parse as UTF-8 string");
    }
  }

  private int next() {
    return at < end ? text[at++] & 0xff : END;
  }

  private int next(String within) {
    return require(next(), within);
  }

  private int nextToken() {
    int c;
    do {
      c = next();
    } while (c == ' ' || c == '\n' || c == '\t' || c == '\r');
    return c;
  }

  private int nextToken(String within) {
    return require(nextToken(), within);
  }

  private int require(int c, String within) {
    if (c == END) {
      throw error("EOF while parsing " + within);
    }
    return c;
  }

  private boolean skip(char c) {
    boolean isNext = at < end && text[at] == c;
    at += isNext ? 1 : 0;
    return isNext;
  }

  private JsonNode value(int depth) {
    return value(nextToken("a value"), depth);
  }

  private JsonNode value(int first, int depth) {
    if (depth == JsonNode.MAX_DEPTH && (first == '[' || first == '{')) {
      throw error("recursion limit exceeded");
    }
    return switch (first) {
      case '{' -> object(depth + 1);
      case '[' -> array(depth + 1);
      case '"' -> string();
      case 't' -> literal("true", JsonNodes.TRUE);
      case 'f' -> literal("false", JsonNodes.FALSE);
      case 'n' -> literal("null", JsonNodes.NULL);
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw error("expected value");
    };
  }

  private JsonNode literal(String word, JsonNode value) {
    for (int i = 1; i < word.length(); i++) {
      if (next("a value") != word.charAt(i)) {
        throw error("expected ident");
      }
    }
    return value;
  }

  private JsonNode array(int depth) {
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    for (int c = nextToken("a list"); c != ']'; c = nextItem(']', "a list")) {
      elements.add(value(c, depth));
    }
    return ChunkedJson.array(elements.build());
  }

  private JsonNode object(int depth) {
    int from = at - 1;
    int respelledBefore = respelled;
    int first = openNames.size();
    long length = 1;
    int c = nextToken("an object");
    for (; c != '}' && openNames.size() - first < LISTED_MEMBERS; c = nextItem('}', "an object")) {
      JsonNode name = name(c);
      JsonNode value = value(depth);
      int position = positionOf(name, first);
      if (position < 0) {
        openNames.add(name);
        openValues.add(value);
        length += name.length() + value.length() + 2L;
      } else {
        openValues.set(position, value);
        respelled++;
      }
    }
    boolean isCanonical = c == '}' && respelled == respelledBefore && length == at - from;
    JsonNode object =
        isCanonical && length <= JsonNode.PACKED_LENGTH
            ? new PackedJson(text, from, at)
            : rebuiltObject(first, c, depth);
    for (int last = openNames.size() - 1; last >= first; last--) {
      openNames.remove(last);
      openValues.remove(last);
    }
    return object;
  }

  private int positionOf(JsonNode name, int firstMember) {
    for (int position = firstMember; position < openNames.size(); position++) {
      if (name.equals(openNames.get(position))) {
        return position;
      }
    }
    return -1;
  }

  /** Ends an object whose text cannot be kept, at its closing brace or at a further name. */
  private JsonNode rebuiltObject(int firstMember, int next, int depth) {
    List<JsonNode> names = openNames.subList(firstMember, openNames.size());
    List<JsonNode> values = openValues.subList(firstMember, openValues.size());
    return next == '}' ? JsonNodes.object(names, values) : mappedObject(names, values, next, depth);
  }

  /** Continues an object at the first character of a name. */
  private JsonNode mappedObject(List<JsonNode> names, List<JsonNode> values, int first, int depth) {
    long mark = heap.used();
    respelled++; // perhaps, by a duplicate
    Map<JsonNode, JsonNode> members = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      members.put(names.get(i), values.get(i));
    }
    for (int c = first; c != '}'; c = nextItem('}', "an object")) {
      if (members.size() == MAPPED_MEMBERS) {
        JsonNode object = largeObject(members, c, depth);
        heap.rewind(mark);
        return object;
      }
      JsonNode name = name(c);
      heap.add(MEMBER_BYTES);
      members.put(name, value(depth));
    }
    heap.rewind(mark);
    return JsonNodes.object(members);
  }

  /** Continues an object at the first character of a name. */
  private JsonNode largeObject(Map<JsonNode, JsonNode> members, int first, int depth) {
    JsonChunkList.Builder nameBuilder = new JsonChunkList.Builder();
    JsonChunkList.Builder valueBuilder = new JsonChunkList.Builder();
    members.keySet().forEach(nameBuilder::add);
    members.values().forEach(valueBuilder::add);
    for (int c = first; c != '}'; c = nextItem('}', "an object")) {
      nameBuilder.add(name(c));
      heap.add(MEMBER_BYTES); // for the case of duplicates
      valueBuilder.add(value(depth));
    }
    JsonChunkList names = nameBuilder.build();
    JsonChunkList values = valueBuilder.build();
    MemberIndex index = MemberIndex.of(names, names.size());
    if (!index.hasDuplicates(names)) {
      return ChunkedJson.object(names, values, index);
    }
    Iterator<JsonNode> name = names.iterator();
    values.forEach(value -> members.put(name.next(), value));
    return JsonNodes.object(members);
  }

  /** Reads the name of a member from its first character on, and the colon. */
  private JsonNode name(int first) {
    if (first != '"') {
      throw error("key must be a string");
    }
    JsonNode name = string();
    if (nextToken("an object") != ':') {
      throw error("expected `:`");
    }
    return name;
  }

  /** Returns the closing bracket, or the first character after a comma. */
  private int nextItem(char closing, String within) {
    int c = nextToken(within);
    if (c == closing) {
      return c;
    }
    if (c != ',') {
      throw error("expected `,` or `" + closing + "`");
    }
    c = nextToken("a value");
    if (c == closing) {
      throw error("trailing comma");
    }
    return c;
  }

  private JsonNode string() {
    int from = at - 1;
    boolean isCanonical = true;
    for (int c = nextSpecial(); c != '"'; c = nextSpecial()) {
      if (c == '\\') {
        isCanonical &= escape();
      } else {
        throw error("control character (\\u0000-\\u001F) found while parsing a string");
      }
    }
    JsonNode string = new PackedJson(text, from, at);
    respelled += isCanonical ? 0 : 1;
    return isCanonical ? string : JsonStrings.quote(string.asBytes().toBytes());
  }

  private int nextSpecial() {
    at = JsonStrings.indexOfSpecial(text, at, end);
    return next("a string");
  }

  /** Reads an escape, and returns whether canonical text surely has the same. */
  private boolean escape() {
    int letter = next("a string");
    if (letter == 'u') {
      codePoint();
    } else if (JsonStrings.meaningOf(letter) < 0) {
      throw error("invalid escape");
    }
    return letter != 'u' && letter != '/';
  }

  private void codePoint() {
    char unit = codeUnit();
    boolean isPair = Character.isHighSurrogate(unit);
    if (isPair && (next("a string") != '\\' || next("a string") != 'u')) {
      throw error("unexpected end of hex escape");
    }
    if (isPair != Character.isLowSurrogate(isPair ? codeUnit() : unit)) {
      throw error("lone leading surrogate in hex escape");
    }
  }

  private char codeUnit() {
    boolean isValid = true;
    for (int i = 0; i < 4; i++) {
      isValid &= HexFormat.isHexDigit(next("a string"));
    }
    if (!isValid) {
      throw error("invalid escape");
    }
    return JsonStrings.codeUnit(text, at - 4);
  }

  private JsonNode number() {
    int from = --at;
    int first = skip('-') ? from + 1 : from;
    int whole = digits();
    if (whole > 1 && text[first] == '0') {
      at = first + 2;
      throw error("invalid number");
    }
    int fraction = skip('.') ? digits() : 0;
    if (!skipExponent()
        && (fraction == 0 ? isInteger(from, whole) : isShortest(first, whole, fraction))) {
      return new PackedJson(text, from, at);
    }
    double value = Double.parseDouble(since(from));
    if (Double.isInfinite(value)) {
      throw error("number out of range");
    }
    respelled++;
    return JsonNodes.of(value);
  }

  private boolean skipExponent() {
    if (!skip('e') && !skip('E')) {
      return false;
    }
    if (!skip('+')) {
      skip('-');
    }
    digits();
    return true;
  }

  private int digits() {
    int from = at;
    while (at < end && text[at] >= '0' && text[at] <= '9') {
      at++;
    }
    if (at == from) {
      next("a value");
      throw error("invalid number");
    }
    return at - from;
  }

  /** Whether a whole number stays an integer: it has 64 bits at most, and is not -0. */
  private boolean isInteger(int from, int digits) {
    boolean isNegative = text[from] == '-';
    if (digits <= LONG_DIGITS) {
      return !isNegative || text[from + 1] != '0';
    }
    return digits <= LONG_DIGITS + 2
        && new BigInteger(since(from)).bitLength() <= (isNegative ? 63 : 64);
  }

  /** Whether a decimal fraction is surely spelled as {@link JsonNumbers#format} would. */
  private boolean isShortest(int first, int whole, int fraction) {
    boolean mayNeedExponent =
        fraction > 5
            && text[first] == '0'
            && text[first + 2] == '0'
            && since(first).startsWith("0.00000");
    return whole + fraction <= EXACT_DIGITS
        && (fraction == 1 || text[at - 1] != '0')
        && !mayNeedExponent;
  }

  private String since(int from) {
    return new String(text, from, at - from, ISO_8859_1);
  }

  private JsonException error(String problem) {
    int line = 1;
    int lineStart = start;
    for (int i = start; i < at; i++) {
      if (text[i] == '\n') {
        line++;
        lineStart = i + 1;
      }
    }
    return new JsonException(problem + " at line " + line + " column " + (at - lineStart));
  }
}
