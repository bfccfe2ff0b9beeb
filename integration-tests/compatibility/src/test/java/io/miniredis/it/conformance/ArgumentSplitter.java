package io.miniredis.it.conformance;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words as redis-cli does: {@code "..."} supports {@code \n \r \t \a \b \\ \"}
 * and {@code \xHH}, {@code '...'} supports only {@code \'}. In addition, {@code *N} after a quoted
 * word repeats it: {@code "ab"*3} is {@code ababab}.
 *
 * <p>Words contain bytes: every character is below 256.
 */
final class ArgumentSplitter {
  private final String line;
  private int at;

  private ArgumentSplitter(String line, int at) {
    this.line = line;
    this.at = at;
  }

  static List<String> split(String line) {
    ArgumentSplitter argumentSplitter = new ArgumentSplitter(line, 0);
    List<String> out = new ArrayList<>();
    while (argumentSplitter.skipBlanks()) {
      out.add(argumentSplitter.next());
    }
    return out;
  }

  /** Parses the quoted word at {@code from}; returns it with the index of its end. */
  static Quoted quoted(String line, int from) {
    ArgumentSplitter argumentSplitter = new ArgumentSplitter(line, from);
    String text = argumentSplitter.next();
    return new Quoted(text, argumentSplitter.at);
  }

  record Quoted(String text, int end) {}

  /** Quotes {@code bytes} for {@link #split}. */
  static String quote(String bytes) {
    StringBuilder out = new StringBuilder("\"");
    for (char c : bytes.toCharArray()) {
      switch (c) {
        case '"', '\\' -> out.append('\\').append(c);
        case '\r' -> out.append("\\r");
        case '\n' -> out.append("\\n");
        case '\t' -> out.append("\\t");
        default -> {
          if (c >= ' ' && c < 127) {
            out.append(c);
          } else {
            out.append(c < 16 ? "\\x0" : "\\x").append(Integer.toHexString(c));
          }
        }
      }
    }
    return out.append('"').toString();
  }

  private boolean skipBlanks() {
    while (at < line.length() && line.charAt(at) == ' ') {
      at++;
    }
    return at < line.length();
  }

  private String next() {
    char first = line.charAt(at);
    if (first == '"' || first == '\'') {
      at++;
      return repeated(first == '"' ? doubleQuoted() : singleQuoted());
    }
    int end = line.indexOf(' ', at);
    String word = line.substring(at, end < 0 ? line.length() : end);
    at += word.length();
    return word;
  }

  private String repeated(String text) {
    if (at >= line.length() || line.charAt(at) != '*') {
      return text;
    }
    int from = ++at;
    while (at < line.length() && Character.isDigit(line.charAt(at))) {
      at++;
    }
    return text.repeat(Integer.parseInt(line.substring(from, at)));
  }

  private String singleQuoted() {
    StringBuilder out = new StringBuilder();
    while (true) {
      char c = take();
      if (c == '\'') {
        return out.toString();
      }
      if (c == '\\' && at < line.length() && line.charAt(at) == '\'') {
        c = take();
      }
      out.append(c);
    }
  }

  private String doubleQuoted() {
    StringBuilder out = new StringBuilder();
    while (true) {
      char c = take();
      if (c == '"') {
        return out.toString();
      }
      out.append(c == '\\' ? escaped(take()) : c);
    }
  }

  private char escaped(char c) {
    return switch (c) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'a' -> 7;
      case 'b' -> '\b';
      case 'x' -> (char) Integer.parseInt("" + take() + take(), 16);
      default -> c;
    };
  }

  private char take() {
    if (at >= line.length()) {
      throw new IllegalArgumentException("unbalanced quotes: " + line);
    }
    return line.charAt(at++);
  }
}
