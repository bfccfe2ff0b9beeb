package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON (RFC 8259), with Redis's error messages. The last of two equal names wins.
 *
 * <p>Most values are <i>verbatim</i>: their text is canonical, and short enough to be packed. The
 * methods that read a value return null for those, and only the container that is not verbatim
 * itself creates their nodes.
 */
public final class JsonParser {
  private static final int END = -1;
  private static final int EXACT_DIGITS = 15; // this many survive a round trip through a double
  private static final int LONG_DIGITS = 18;

  /** A name and a value in the map that collects the members of an object. */
  private static final int MEMBER_BYTES = 104;

  /** More members are packed in their order: a map of them takes several times their text. */
  private static final int MAPPED_MEMBERS = 1024;

  /** Up to this many members are checked for duplicates without a map. */
  private static final int LISTED_MEMBERS = 32;

  private final HeapMeter heap;
  private final byte[] text;
  private final int start;
  private final int end;
  private final OpenItems open;

  private int at;
  private int rebuilt; // counts the open items that were not verbatim

  private JsonParser(Slice source, HeapMeter heap) {
    this.heap = heap;
    text = source.array();
    start = source.offset();
    end = start + source.length();
    at = start;
    open = new OpenItems(text);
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
    JsonNode value = parser.node(0);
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

  private JsonNode node(int depth) {
    return node(nextToken("a value"), depth);
  }

  private JsonNode node(int first, int depth) {
    int from = at - 1;
    return orVerbatim(from, value(first, depth));
  }

  private JsonNode orVerbatim(int from, @Nullable JsonNode value) {
    return value != null ? value : new PackedJson(text, from, at);
  }

  /** Reads a value onto the stack of open items, and returns its length with a separator. */
  private long push(int first, int depth) {
    int from = at - 1;
    return push(from, value(first, depth));
  }

  private long push(int from, @Nullable JsonNode item) {
    rebuilt += item == null ? 0 : 1;
    return open.push(from, at, item) + 1L;
  }

  private @Nullable JsonNode value(int first, int depth) {
    if (depth == JsonNode.MAX_DEPTH && (first == '[' || first == '{')) {
      throw error("recursion limit exceeded");
    }
    return switch (first) {
      case '{' -> object(depth + 1);
      case '[' -> array(depth + 1);
      case '"' -> string();
      case 't' -> literal("true");
      case 'f' -> literal("false");
      case 'n' -> literal("null");
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw error("expected value");
    };
  }

  private @Nullable JsonNode literal(String word) {
    for (int i = 1; i < word.length(); i++) {
      if (next("a value") != word.charAt(i)) {
        throw error("expected ident");
      }
    }
    return null;
  }

  private @Nullable JsonNode array(int depth) {
    int from = at - 1;
    int rebuiltBefore = rebuilt;
    int first = open.size();
    long length = 1;
    int c = nextToken("a list");
    for (; c != ']' && length <= JsonNode.PACKED_LENGTH; c = nextItem(']', "a list")) {
      length += push(c, depth);
    }
    JsonNode array =
        c == ']' && length <= JsonNode.PACKED_LENGTH
            ? packed(from, first, (int) length, rebuiltBefore)
            : longArray(open.list(first, 1), c, depth);
    open.truncate(first);
    return array;
  }

  /**
   * Returns the short container that has just ended, or null if it is verbatim.
   *
   * @param from the index of its text
   * @param first the index of its first open item
   * @param length that of its opening bracket, and of its items with their separators
   */
  private @Nullable JsonNode packed(int from, int first, int length, int rebuiltBefore) {
    if (rebuilt == rebuiltBefore && Math.max(2, length) == at - from) {
      return null;
    }
    if (first == open.size()) {
      return text[from] == '[' ? JsonNodes.EMPTY_ARRAY : JsonNodes.EMPTY_OBJECT;
    }
    return open.pack(first, length, (char) text[at - 1]);
  }

  /**
   * Ends an array that is too long to be packed, at its closing bracket or at a further element.
   */
  private JsonNode longArray(List<JsonNode> listed, int next, int depth) {
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    listed.forEach(elements::add);
    for (int c = next; c != ']'; c = nextItem(']', "a list")) {
      elements.add(node(c, depth));
    }
    return ChunkedJson.array(elements.build());
  }

  private @Nullable JsonNode object(int depth) {
    int from = at - 1;
    int rebuiltBefore = rebuilt;
    int first = open.size();
    long length = 1;
    long signatures = 0;
    int members = 0;
    int c = nextToken("an object");
    for (; c != '}' && members < LISTED_MEMBERS; c = nextItem('}', "an object")) {
      int nameFrom = at - 1;
      length += push(nameFrom, name(c));
      colon();
      length += push(nextToken("a value"), depth);
      members++;
      long signature = open.signatureOfLastName();
      if ((signatures & signature) != 0) {
        open.mergeLastMember(first);
      }
      signatures |= signature;
    }
    boolean hasDuplicates = open.size() - first < 2 * members;
    JsonNode object =
        c == '}' && length <= JsonNode.PACKED_LENGTH && !hasDuplicates
            ? packed(from, first, (int) length, rebuiltBefore)
            : rebuiltObject(first, c, depth);
    open.truncate(first);
    return object;
  }

  /** Ends a large object or one with duplicates, at its closing brace or at a further name. */
  private JsonNode rebuiltObject(int first, int next, int depth) {
    List<JsonNode> names = open.list(first, 2);
    List<JsonNode> values = open.list(first + 1, 2);
    return next == '}' ? JsonNodes.object(names, values) : mappedObject(names, values, next, depth);
  }

  /** Continues an object at the first character of a name. */
  private JsonNode mappedObject(List<JsonNode> names, List<JsonNode> values, int first, int depth) {
    long mark = heap.used();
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
      JsonNode name = nameAndColon(c);
      heap.add(MEMBER_BYTES);
      members.put(name, node(depth));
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
      nameBuilder.add(nameAndColon(c));
      heap.add(MEMBER_BYTES); // for the case of duplicates
      valueBuilder.add(node(depth));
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

  private JsonNode nameAndColon(int first) {
    int from = at - 1;
    JsonNode name = orVerbatim(from, name(first));
    colon();
    return name;
  }

  /** Reads the name of a member from its first character on. */
  private @Nullable JsonNode name(int first) {
    if (first != '"') {
      throw error("key must be a string");
    }
    return string();
  }

  private void colon() {
    if (nextToken("an object") != ':') {
      throw error("expected `:`");
    }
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

  private @Nullable JsonNode string() {
    int from = at - 1;
    boolean isCanonical = true;
    for (int c = nextSpecial(); c != '"'; c = nextSpecial()) {
      if (c == '\\') {
        isCanonical &= escape();
      } else {
        throw error("control character (\\u0000-\\u001F) found while parsing a string");
      }
    }
    return isCanonical
        ? null
        : JsonStrings.quote(new PackedJson(text, from, at).asBytes().toBytes());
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

  private @Nullable JsonNode number() {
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
      return null;
    }
    double value = Double.parseDouble(since(from));
    if (Double.isInfinite(value)) {
      throw error("number out of range");
    }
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
    int to = from;
    while (to < end && text[to] >= '0' && text[to] <= '9') {
      to++;
    }
    at = to;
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
