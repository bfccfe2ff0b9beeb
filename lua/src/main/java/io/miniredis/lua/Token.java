package io.miniredis.lua;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

enum Token {
  AND,
  BREAK,
  DO,
  ELSE,
  ELSEIF,
  END,
  FALSE,
  FOR,
  FUNCTION,
  IF,
  IN,
  LOCAL,
  NIL,
  NOT,
  OR,
  REPEAT,
  RETURN,
  THEN,
  TRUE,
  UNTIL,
  WHILE,
  CONCAT(".."),
  DOTS("..."),
  EQ("=="),
  GE(">="),
  LE("<="),
  NE("~="),
  NUMBER("<number>"),
  NAME("<name>"),
  STRING("<string>"),
  EOS("<eof>"),
  /** A single character. */
  CHAR("");

  /** The reserved words. */
  static final Map<String, Token> WORDS = words();

  final String text;

  Token() {
    text = name().toLowerCase(Locale.ROOT);
  }

  Token(String text) {
    this.text = text;
  }

  private static Map<String, Token> words() {
    Map<String, Token> words = new HashMap<>();
    for (Token word : EnumSet.range(AND, WHILE)) {
      words.put(word.text, word);
    }
    return Map.copyOf(words);
  }
}
