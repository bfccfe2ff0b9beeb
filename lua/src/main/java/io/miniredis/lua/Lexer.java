package io.miniredis.lua;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Splits a chunk into tokens. */
final class Lexer {
  private static final int END = -1;

  private final byte[] in;
  private final String source;
  private int at;
  private int c;
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();

  /** The current token, with its value. */
  Token token = Token.EOS;

  int character; // of a CHAR
  double number;
  LuaString string = LuaString.EMPTY; // of a NAME or STRING

  int line = 1; // of the current token
  int lastLine = 1; // of the previous token

  // whether the token after the current one was read
  private boolean ahead;
  private Token aheadToken = Token.EOS;
  private int aheadCharacter;
  private double aheadNumber;
  private LuaString aheadString = LuaString.EMPTY;

  Lexer(LuaString chunk, String source) {
    this.in = chunk.bytes;
    this.source = source;
    read();
    if (c == '#') { // only files may begin with a #! line, not strings
      at = 0;
      read();
    }
  }

  private void read() {
    c = at < in.length ? in[at++] & 0xFF : END;
  }

  private void save() {
    text.write(c);
    read();
  }

  /** Reads the next token. */
  void next() {
    lastLine = line;
    if (ahead) {
      ahead = false;
      token = aheadToken;
      character = aheadCharacter;
      number = aheadNumber;
      string = aheadString;
    } else {
      token = scan();
    }
  }

  /** Returns the token after the current one. */
  Token peek() {
    Token now = token;
    int nowCharacter = character;
    double nowNumber = number;
    LuaString nowString = string;
    aheadToken = scan();
    aheadCharacter = character;
    aheadNumber = number;
    aheadString = string;
    ahead = true;
    token = now;
    character = nowCharacter;
    number = nowNumber;
    string = nowString;
    return aheadToken;
  }

  /** Whether the token after the current one is this character. */
  boolean isAhead(int wanted) {
    return aheadToken == Token.CHAR && aheadCharacter == wanted;
  }

  boolean is(int wanted) {
    return token == Token.CHAR && character == wanted;
  }

  /** Returns an error near the current token. */
  LuaError error(String message) {
    boolean zero = token == Token.CHAR && character == 0; // a zero byte is not shown
    return zero ? errorOf(message) : error(message, shown(token));
  }

  private LuaError error(String message, String near) {
    return LuaError.plain(prefix() + message + " near '" + near + "'");
  }

  /** Returns an error without a position. */
  LuaError errorOf(String message) {
    return LuaError.plain(prefix() + message);
  }

  private String prefix() {
    return Proto.chunkName(source) + ":" + line + ": ";
  }

  private String shown(Token t) {
    return switch (t) {
      case NAME, STRING, NUMBER -> saved();
      case CHAR -> shown(character);
      default -> t.text;
    };
  }

  private String saved() {
    String s = text.toString(StandardCharsets.ISO_8859_1);
    int zero = s.indexOf(0);
    return zero < 0 ? s : s.substring(0, zero);
  }

  static String shown(int character) {
    return character < 32 || character == 127
        ? "char(" + character + ")"
        : String.valueOf((char) character);
  }

  private Token scan() {
    text.reset();
    Token found = null;
    while (found == null) {
      found = scanOne();
    }
    return found;
  }

  /** Scans a token, or a space, a line end or a comment, for which it returns null. */
  private @Nullable Token scanOne() {
    switch (c) {
      case '\n', '\r' -> newline();
      case '-' -> {
        read();
        if (c != '-') {
          return character('-');
        }
        read();
        comment();
      }
      default -> {
        if (!isSpace(c)) {
          return token();
        }
        read();
      }
    }
    return null;
  }

  private Token token() {
    return switch (c) {
      case '[' -> longString();
      case '=' -> orEqual('=', Token.EQ);
      case '<' -> orEqual('<', Token.LE);
      case '>' -> orEqual('>', Token.GE);
      case '~' -> orEqual('~', Token.NE);
      case '"', '\'' -> quoted(c);
      case '.' -> dots();
      case END -> Token.EOS;
      default -> other();
    };
  }

  private Token longString() {
    int level = bracket();
    if (level < -1) {
      throw error("invalid long string delimiter", saved());
    }
    if (level == -1) {
      return character('[');
    }
    string = longText(level, true);
    return Token.STRING;
  }

  private Token character(int which) {
    character = which;
    return Token.CHAR;
  }

  private Token orEqual(int first, Token two) {
    read();
    if (c != '=') {
      return character(first);
    }
    read();
    return two;
  }

  private Token dots() {
    save();
    if (c == '.') {
      read();
      if (c == '.') {
        read();
        return Token.DOTS;
      }
      return Token.CONCAT;
    }
    if (!isDigit(c)) {
      return character('.');
    }
    numeral();
    return Token.NUMBER;
  }

  private Token other() {
    if (isDigit(c)) {
      numeral();
      return Token.NUMBER;
    }
    if (!isLetter(c)) {
      int which = c;
      read();
      return character(which);
    }
    do {
      save();
    } while (isLetter(c) || isDigit(c));
    string = LuaString.of(text.toByteArray());
    Token word = Token.WORDS.get(string.toString());
    return word == null ? Token.NAME : word;
  }

  private void newline() {
    int old = c;
    read();
    if ((c == '\n' || c == '\r') && c != old) {
      read();
    }
    line++;
  }

  private void comment() {
    if (c == '[') {
      int level = bracket();
      if (level >= 0) {
        longText(level, false);
        text.reset();
        return;
      }
      text.reset();
    }
    while (c != '\n' && c != '\r' && c != END) {
      read();
    }
  }

  /**
   * Reads {@code [==[} without its last bracket. Returns the number of =, or a negative number if
   * it is not a long bracket.
   */
  private int bracket() {
    int first = c;
    int count = 0;
    save();
    while (c == '=') {
      save();
      count++;
    }
    return c == first ? count : -count - 1;
  }

  private LuaString longText(int level, boolean isString) {
    save();
    if (c == '\n' || c == '\r') {
      newline();
    }
    while (true) {
      switch (c) {
        case END ->
            throw error(isString ? "unfinished long string" : "unfinished long comment", "<eof>");
        case '[' -> {
          if (bracket() == level) {
            save();
            if (level == 0) {
              throw error("nesting of [[...]] is deprecated", "[");
            }
          }
        }
        case ']' -> {
          if (bracket() == level) {
            save();
            byte[] all = text.toByteArray();
            int edge = 2 + level;
            return LuaString.of(all, edge, all.length - 2 * edge);
          }
        }
        case '\n', '\r' -> {
          text.write('\n');
          newline();
        }
        default -> save();
      }
    }
  }

  private Token quoted(int delimiter) {
    save();
    while (c != delimiter) {
      switch (c) {
        case END -> throw error("unfinished string", "<eof>");
        case '\n', '\r' -> throw error("unfinished string", saved());
        case '\\' -> escape();
        default -> save();
      }
    }
    save();
    byte[] all = text.toByteArray();
    string = LuaString.of(all, 1, all.length - 2);
    return Token.STRING;
  }

  private void escape() {
    read();
    switch (c) {
      case 'a' -> replace(7);
      case 'b' -> replace('\b');
      case 'f' -> replace('\f');
      case 'n' -> replace('\n');
      case 'r' -> replace('\r');
      case 't' -> replace('\t');
      case 'v' -> replace(11);
      case '\n', '\r' -> {
        text.write('\n');
        newline();
      }
      case END -> {} // reported by the loop
      default -> {
        if (isDigit(c)) {
          decimalEscape();
        } else {
          save();
        }
      }
    }
  }

  private void replace(int by) {
    text.write(by);
    read();
  }

  private void decimalEscape() {
    int value = 0;
    for (int i = 0; i < 3 && isDigit(c); i++) {
      value = 10 * value + (c - '0');
      read();
    }
    if (value > 255) {
      throw error("escape sequence too large", saved());
    }
    text.write(value);
  }

  private void numeral() {
    while (isDigit(c) || c == '.') {
      save();
    }
    if (c == 'e' || c == 'E') {
      save();
      if (c == '+' || c == '-') {
        save();
      }
    }
    while (isDigit(c) || isLetter(c)) {
      save();
    }
    byte[] all = text.toByteArray();
    if (!LuaNumbers.isNumber(all)) {
      throw error("malformed number", saved());
    }
    number = LuaNumbers.parse(all);
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
  }

  private static boolean isSpace(int c) {
    return c == ' ' || (c >= 9 && c <= 13);
  }
}
