package io.miniredis.server.command.array;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.LineTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArrayCommandsTest extends LineTest {
  private static final String WRONGTYPE =
      "-WRONGTYPE Operation against a key holding the wrong kind of value";

  @Test
  void elementsAreSetAndReadByTheirIndexes() {
    assertThat(send("ARSET a 1 x y")).isEqualTo(":2");
    assertThat(send("ARMSET a 2 z 9000 w")).isEqualTo(":1");
    assertThat(send("ARGET a 2")).isEqualTo("z");
    assertThat(send("ARMGET a 9000 0")).isEqualTo("[w nil]");
    assertThat(send("ARGETRANGE a 2 0")).isEqualTo("[z x nil]");
    assertThat(send("ARSCAN a 0 9000 LIMIT 2")).isEqualTo("[[:1 x] [:2 z]]");
    assertThat(send("ARCOUNT a")).isEqualTo(":3");
    assertThat(send("ARLEN a")).isEqualTo(":9001");
  }

  @Test
  void theKeyIsRemovedWithItsLastElement() {
    send("ARSET a 0 x y z");
    assertThat(send("ARDEL a 0 0 7")).isEqualTo(":1");
    assertThat(send("ARDELRANGE a 100 0")).isEqualTo(":2");
    assertThat(send("EXISTS a")).isEqualTo(":0");
  }

  @Test
  void insertionsContinueAfterTheLastOne() {
    assertThat(send("ARINSERT a x y")).isEqualTo(":1");
    assertThat(send("ARSEEK a 5")).isEqualTo(":1");
    assertThat(send("ARINSERT a z")).isEqualTo(":5");
    assertThat(send("ARNEXT a")).isEqualTo(":6");
    assertThat(send("ARLASTITEMS a 2 REV")).isEqualTo("[z nil]");
  }

  @Test
  void aRingKeepsTheLastElementsWhenItsSizeChanges() {
    assertThat(send("ARRING r 3 a b c d")).isEqualTo(":0");
    assertThat(send("ARGETRANGE r 0 2")).isEqualTo("[d b c]");
    assertThat(send("ARRING r 5 e")).isEqualTo(":3");
    assertThat(send("ARGETRANGE r 0 4")).isEqualTo("[b c d e nil]");
    assertThat(send("ARRING r 2 f")).isEqualTo(":0");
    assertThat(send("ARGETRANGE r 0 2")).isEqualTo("[f e nil]");
  }

  @Test
  void indexesAreCheckedBeforeTheTypeExceptWhereOneIsRead() {
    send("SET s v");
    String invalid = "-ERR invalid array index";
    assertThat(send("ARSET s x v")).isEqualTo(invalid);
    assertThat(send("ARDEL s -1")).isEqualTo(invalid);
    assertThat(send("ARSCAN s 0 18446744073709551615")).isEqualTo(invalid);
    assertThat(send("ARGET s x")).isEqualTo(WRONGTYPE);
    assertThat(send("ARMGET s x")).isEqualTo(WRONGTYPE);
    assertThat(send("ARSET s 0 v")).isEqualTo(WRONGTYPE);
  }

  @Test
  void rangesAreAggregated() {
    send("ARSET a 0 1 2 x 0.5");
    assertThat(send("AROP a 0 9 SUM")).isEqualTo("3.5");
    assertThat(send("AROP a 9 0 MIN")).isEqualTo("0.5");
    assertThat(send("AROP a 0 1 OR")).isEqualTo(":3");
    assertThat(send("AROP a 2 2 MAX")).isEqualTo("nil");
    assertThat(send("AROP a 0 9 USED")).isEqualTo(":4");
    send("ARSET a 0 4000000000000000000 4000000000000000000 4000000000000000000 0.5");
    assertThat(send("AROP a 0 9 SUM")).isEqualTo("1.2e+19");
  }

  /** The replies are those of Redis 8.8 on x86-64. */
  @ParameterizedTest
  @CsvSource({
    "1e30 1 -1e30,                 SUM, 0",
    "1000.1 -1000,                 SUM, 0.099999999999999978",
    "9223372036854775807 1 -2,     SUM, 9.2233720368547758e+18",
    "1e4932 1e4932 -1e4932,        SUM, inf",
    "inf 1 -inf 1,                 SUM, nan",
    "inf 1,                        MIN, 1",
    "1e4000 1e-4000,               MIN, 1e-4000",
    "1e4000 1e-4000,               MAX, 1e+4000",
    "1e-4940,                      MAX, 9.9999999999605325e-4941",
    "-0.0 0,                       MAX, '''-0'''",
    "46.703,                       MAX, 46.703000000000003",
    "46.7030,                      MAX, 46.703",
    "1e4000 1e-4000 -2.5,          OR,  :-2",
    "9223372036854775807.5,        OR,  nil",
    "-9223372036854775808.5,       OR,  :-9223372036854775808",
  })
  void numbersAreAggregatedAsLongDoubles(String elements, String operation, String reply) {
    send("ARSET a 0 " + elements);
    assertThat(send("AROP a 0 9 " + operation)).isEqualTo(reply);
  }

  @Test
  void elementsAreFoundByTextsAndPatterns() {
    send("ARSET a 0 apple Apple banana");
    assertThat(send("ARGREP a - + MATCH pp")).isEqualTo("[:0 :1]");
    assertThat(send("ARGREP a + - GLOB a* RE n$|a$ NOCASE LIMIT 2")).isEqualTo("[:2 :1]");
    assertThat(send("ARGREP a - + MATCH a RE ^b AND WITHVALUES")).isEqualTo("[[:2 banana]]");
  }

  @Test
  void aSearchHasAsManyPredicatesAsInRedis() {
    assertThat(send("ARGREP a - +" + " RE a".repeat(250))).isEqualTo("[]");
    assertThat(send("ARGREP a - +" + " RE a".repeat(251)))
        .isEqualTo("-ERR too many predicates, maximum is 250");
  }

  @Test
  void aFailedInsertionChangesNothing() {
    send("ARSET a 0 x");
    send("ARSEEK a 18446744073709551614");
    assertThat(send("ARINSERT a y z")).isEqualTo("-ERR insert index overflow");
    assertThat(send("ARCOUNT a")).isEqualTo(":1");
    assertThat(send("ARSET a 18446744073709551614 y z")).isEqualTo("-ERR array index overflow");
    assertThat(send("ARMSET new 0 a x b")).isEqualTo("-ERR invalid array index");
    assertThat(send("EXISTS new")).isEqualTo(":0");
  }
}
