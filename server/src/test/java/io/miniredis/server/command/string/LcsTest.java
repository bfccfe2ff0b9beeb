package io.miniredis.server.command.string;

import io.miniredis.server.testing.LineTest;
import io.miniredis.server.testing.SeededRandom;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LcsTest extends LineTest {
  LcsTest() {
    super("proto-max-bulk-len 1mb");
  }

  @Test
  void givesACommonSubsequence() {
    check("+OK", "MSET a ohmytext b mynewtext");
    check("mytext", "LCS a b");
    check(":6", "LCS a b LEN");
    check("''", "LCS a none");
    check(":0", "LCS a none LEN");
  }

  @Test
  void returnsTheMatchingRanges() {
    check("+OK", "MSET a ohmytext b mynewtext");
    check("[matches [[[:4 :7] [:5 :8]] [[:2 :3] [:0 :1]]] len :6]", "LCS a b IDX");
    check("[matches [[[:4 :7] [:5 :8]]] len :6]", "LCS a b IDX MINMATCHLEN 4");
    check("[matches [[[:4 :7] [:5 :8] :4]] len :6]", "LCS a b IDX MINMATCHLEN 4 WITHMATCHLEN");
    check("[matches [] len :0]", "LCS a none IDX");
  }

  @Test
  void choosesAmongEqualOnesAsRedisDoes() {
    check("+OK", "MSET a abcbdab b bdcaba");
    check("bdab", "LCS a b");
    check("+OK", "MSET a abab b baba");
    check("[matches [[[:1 :3] [:0 :2]]] len :3]", "LCS a b IDX");
  }

  @Test
  void takesTheSamePathAsThePlainTable() {
    Random random = SeededRandom.random("LcsTest");
    for (int round = 0; round < 200; round++) {
      int letters = 1 + random.nextInt(6);
      String a = text(random, letters);
      String b = text(random, letters);
      String expected = byTable(a, b);
      check("+OK", "MSET a " + a + " b " + b);
      check(expected.isEmpty() ? "''" : expected, "LCS a b");
      check(":" + expected.length(), "LCS a b LEN");
    }
  }

  private static String text(Random random, int letters) {
    StringBuilder text = new StringBuilder();
    random.ints(1 + random.nextInt(260), 'a', 'a' + letters).forEach(text::appendCodePoint);
    return text.toString();
  }

  private static String byTable(String a, String b) {
    int[][] table = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i < a.length(); i++) {
      for (int j = 0; j < b.length(); j++) {
        table[i + 1][j + 1] =
            a.charAt(i) == b.charAt(j)
                ? table[i][j] + 1
                : Math.max(table[i][j + 1], table[i + 1][j]);
      }
    }
    StringBuilder backwards = new StringBuilder();
    for (int i = a.length(), j = b.length(); i > 0 && j > 0; ) {
      if (a.charAt(i - 1) == b.charAt(j - 1)) {
        backwards.append(a.charAt(--i));
        j--;
      } else if (table[i - 1][j] > table[i][j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return backwards.reverse().toString();
  }

  @Test
  void checksTypesThenSyntaxThenBothThenSize() {
    check(":1", "RPUSH l a");
    check("-ERR The specified keys must contain string values", "LCS l a FOO");
    check("-ERR The specified keys must contain string values", "LCS a l");
    check("-ERR syntax error", "LCS a b FOO");
    check("-ERR syntax error", "LCS a b MINMATCHLEN");
    check("-ERR value is not an integer or out of range", "LCS a b MINMATCHLEN x");
    check("-ERR If you want both the length and indexes, please just use IDX.", "LCS a b LEN IDX");
    check(":1001", "SETRANGE a 1000 x");
    check(":1001", "SETRANGE b 1000 x");
    check(
        "-ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len",
        "LCS a b LEN");
  }
}
