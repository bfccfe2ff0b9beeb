package io.miniredis.server.scripting;

import io.miniredis.lua.LuaBuffer;
import io.miniredis.lua.LuaError;
import io.miniredis.lua.LuaNumbers;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Parses JSON into Lua values. */
final class JsonDecoder {
  private static final int MAX_DEPTH = 1000; // fixed maximum depth: recursion uses the Java stack

  private static final long STRING_BYTES = 40;

  /** The kinds of tokens, with their names in error messages. */
  private enum Token {
    T_OBJ_BEGIN,
    T_OBJ_END,
    T_ARR_BEGIN,
    T_ARR_END,
    T_STRING,
    T_NUMBER,
    T_BOOLEAN,
    T_NULL,
    T_COLON,
    T_COMMA,
    T_END,
    T_ERROR
  }

  private final CjsonLibrary cjsonLibrary;
  private final LuaState rt;
  private final byte[] in;
  private final @Nullable LuaString[] recent = new LuaString[32];
  private int at;
  private int depth;
  private Token token = Token.T_END;
  private int index; // start of the token
  private String problem = "";
  private Object value = Boolean.FALSE;

  JsonDecoder(CjsonLibrary cjsonLibrary, LuaState rt, byte[] in) {
    this.cjsonLibrary = cjsonLibrary;
    this.rt = rt;
    this.in = in;
  }

  Object readAll() {
    if (in.length >= 2 && (in[0] == 0 || in[1] == 0)) {
      throw LuaError.of("JSON parser does not support UTF-16 or UTF-32");
    }
    next();
    Object all = value();
    next();
    if (token != Token.T_END) {
      throw expected("the end");
    }
    return all;
  }

  private LuaError expected(String what) {
    String found = token == Token.T_ERROR ? problem : token.name();
    return LuaError.of("Expected " + what + " but found " + found + " at character " + (index + 1));
  }

  private Object value() {
    return switch (token) {
      case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> value;
      case T_OBJ_BEGIN -> object();
      case T_ARR_BEGIN -> array();
      default -> throw expected("value");
    };
  }

  private void descend() {
    depth++;
    if (depth > cjsonLibrary.decodeDepth || depth > MAX_DEPTH) {
      throw LuaError.of("Found too many nested data structures (" + depth + ") at character " + at);
    }
  }

  private Object object() {
    descend();
    LuaTable t = new LuaTable(rt);
    next();
    boolean more = token != Token.T_OBJ_END;
    while (more) {
      if (token != Token.T_STRING) {
        throw expected("object key string");
      }
      Object key = value;
      next();
      if (token != Token.T_COLON) {
        throw expected("colon");
      }
      next();
      t.set(key, value());
      more = hasMore(Token.T_OBJ_END, "comma or object end");
    }
    depth--;
    return t;
  }

  private Object array() {
    descend();
    LuaTable t = new LuaTable(rt);
    if (cjsonLibrary.marksArrays) {
      LuaTable meta = new LuaTable(rt);
      meta.set(CjsonLibrary.ARRAY_MARK, true);
      meta.freeze();
      t.metatable(meta);
    }
    next();
    boolean more = token != Token.T_ARR_END;
    for (int i = 1; more; i++) {
      t.set(i, value());
      more = hasMore(Token.T_ARR_END, "comma or array end");
    }
    depth--;
    return t;
  }

  /** Reads the token after an element: the end, or a comma, which is skipped. */
  private boolean hasMore(Token end, String wanted) {
    next();
    if (token == end) {
      return false;
    }
    if (token != Token.T_COMMA) {
      throw expected(wanted);
    }
    next();
    return true;
  }

  // ---- tokens

  private int peek(int offset) {
    return at + offset < in.length ? in[at + offset] & 0xFF : 0;
  }

  private void next() {
    rt.burn(1);
    while (peek(0) == ' ' || peek(0) == '\t' || peek(0) == '\n' || peek(0) == '\r') {
      at++;
    }
    index = at;
    int c = peek(0);
    switch (c) {
      case 0 -> {
        if (at < in.length) {
          error("invalid token");
        } else {
          token = Token.T_END;
        }
      }
      case '{' -> single(Token.T_OBJ_BEGIN);
      case '}' -> single(Token.T_OBJ_END);
      case '[' -> single(Token.T_ARR_BEGIN);
      case ']' -> single(Token.T_ARR_END);
      case ':' -> single(Token.T_COLON);
      case ',' -> single(Token.T_COMMA);
      case '"' -> string();
      default -> word(c);
    }
  }

  private void single(Token t) {
    token = t;
    at++;
  }

  private void error(String text) {
    token = Token.T_ERROR;
    problem = text;
    index = at;
  }

  private void word(int c) {
    if (c == '-' || (c >= '0' && c <= '9')) {
      if (!cjsonLibrary.decodeInvalid && isInvalidNumber()) {
        error("invalid number");
      } else {
        number();
      }
    } else if (isWord("true", Boolean.TRUE, Token.T_BOOLEAN)
        || isWord("false", Boolean.FALSE, Token.T_BOOLEAN)
        || isWord("null", CjsonLibrary.NULL, Token.T_NULL)) {
      return;
    } else if (cjsonLibrary.decodeInvalid && "+iInN".indexOf(c) >= 0 && isInvalidNumber()) {
      number();
    } else {
      error("invalid token");
    }
  }

  private boolean isWord(String word, Object meaning, Token t) {
    for (int i = 0; i < word.length(); i++) {
      if (peek(i) != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    token = t;
    value = meaning;
    return true;
  }

  /** Whether a number is valid in C but not in JSON. */
  private boolean isInvalidNumber() {
    if (peek(0) == '+') {
      return true;
    }
    int first = peek(0) == '-' ? 1 : 0;
    int c = peek(first);
    if (c == '0') {
      int d = peek(first + 1);
      return (d | 0x20) == 'x' || (d >= '0' && d <= '9');
    }
    if (c <= '9') {
      return false;
    }
    String three = "" + (char) c + (char) peek(first + 1) + (char) peek(first + 2);
    return three.equalsIgnoreCase("inf") || three.equalsIgnoreCase("nan");
  }

  /** Reads the longest text that is a number. */
  private void number() {
    int end = LuaNumbers.endOfNumber(in, at);
    if (end == at) {
      error("invalid number");
      return;
    }
    value = LuaNumbers.parse(in, at, end);
    at = end;
    token = Token.T_NUMBER;
  }

  private void string() {
    int start = ++at;
    while (at < in.length && in[at] != '"' && in[at] != '\\' && in[at] != 0) {
      at++;
    }
    if (peek(0) == '"') {
      value = shared(start, at++);
      token = Token.T_STRING;
      return;
    }
    LuaBuffer text = new LuaBuffer(rt);
    text.write(in, start, at - start);
    while (peek(0) != '"') {
      int c = peek(0);
      if (c == 0) {
        error("unexpected end of string");
        return;
      }
      if (c == '\\') {
        if (!escape(text)) {
          return;
        }
      } else {
        text.write(c);
        at++;
      }
    }
    at++;
    token = Token.T_STRING;
    value = text.toLuaString();
  }

  /** Returns a string without escapes. The keys of an array's objects repeat, and are shared. */
  private LuaString shared(int from, int to) {
    int length = to - from;
    int slot = length == 0 ? 0 : (31 * length + 7 * in[from] + in[to - 1]) & (recent.length - 1);
    LuaString known = recent[slot];
    if (known != null && Arrays.equals(known.bytes(), 0, known.length(), in, from, to)) {
      return known;
    }
    rt.charge(STRING_BYTES + length);
    LuaString text = LuaString.of(in, from, length);
    if (peek(0) == ':') {
      recent[slot] = text;
    }
    return text;
  }

  private boolean escape(LuaBuffer text) {
    int c = peek(1);
    int replaced =
        switch (c) {
          case '"', '\\', '/' -> c;
          case 'b' -> '\b';
          case 'f' -> '\f';
          case 'n' -> '\n';
          case 'r' -> '\r';
          case 't' -> '\t';
          default -> -1;
        };
    if (replaced >= 0) {
      text.write(replaced);
      at += 2;
      return true;
    }
    if (c != 'u') {
      error("invalid escape code");
      return false;
    }
    if (!unicode(text)) {
      error("invalid unicode escape code");
      return false;
    }
    return true;
  }

  /** Reads four hexadecimal digits; -1 if they are invalid. */
  private int hex(int offset) {
    int n = 0;
    for (int i = 0; i < 4; i++) {
      int c = peek(offset + i);
      int digit = c < 128 ? Character.digit(c, 16) : -1;
      if (digit < 0) {
        return -1;
      }
      n = n << 4 | digit;
    }
    return n;
  }

  private boolean unicode(LuaBuffer text) {
    int point = hex(2);
    int taken = 6;
    if (point < 0) {
      return false;
    }
    if ((point & 0xF800) == 0xD800) { // a surrogate
      if ((point & 0x400) != 0 || peek(6) != '\\' || peek(7) != 'u') {
        return false;
      }
      int low = hex(8);
      if (low < 0 || (low & 0xFC00) != 0xDC00) {
        return false;
      }
      point = 0x10000 + ((point & 0x3FF) << 10 | (low & 0x3FF));
      taken = 12;
    }
    text.write(Character.toString(point).getBytes(StandardCharsets.UTF_8));
    at += taken;
    return true;
  }
}
