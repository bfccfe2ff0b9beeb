package io.miniredis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Data that is made to be slow takes about linear work. Quadratic work would take hours here. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class HostileInputTest {
  private final LuaState rt = new LuaState(256 << 20);
  private final Random random = new Random(Long.getLong("seed", 1));

  HostileInputTest() {
    LuaLibrary.openAll(rt);
  }

  private Object run(String program, Object... arguments) {
    return rt.begin().call(rt.load(LuaString.of(program), "@user_script"), arguments);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          #string.match('x' .. (' '):rep(n) .. 'x ', '^%s*(.-)%s*$') - n | 2
          string.find((' '):rep(n) .. 'x ', '%s+$') - n                  | 2
          string.find(('a'):rep(n) .. ' a=b', '(%w+)=(%w+)') - n         | 2
          string.find(('a'):rep(n), '(.-),') or 0                        | 0
          string.find(('/'):rep(n), '(.*)/(.*)%.') or 0                  | 0
          string.find(('a'):rep(n), 'a*a*a*b') or 0                      | 0
          string.find(('a'):rep(60), ('a?'):rep(60) .. ('a'):rep(60))    | 1
          string.find(('a'):rep(1000), ('a?'):rep(1000) .. 'b') or 0     | 0
          #string.match(('a,'):rep(n), ('[^,]*,'):rep(n)) - 2 * n        | 0
          select(2, string.gsub(('(()'):rep(n), '%b()', '')) - n         | 0
          string.find(('a'):rep(2 * n) .. 'b', ('a'):rep(n) .. 'b') - n  | 1
          tonumber('2.' .. ('0'):rep(n))                                 | 2
          """)
  void stringsAreScannedInLinearTime(String expression, double result) {
    assertThat(run("local n = 500000 return " + expression)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource({
    "return 0, + a * 2 - 1, '', 20000",
    "return nil, or a == 2 and a, or 7, 7",
    "if a == 2, or not a, or a then return 7 end, 7",
    "if a, and a, and not a then return 1 end return 7, 7",
    "return a, == a, and 1 or 7, 7",
    "if a < 2, ~= false, then return 7 end, 7",
    "local t = {x = 7} t.t = t return t, .t, .x, 7",
    "local t = {x = 7} t[a] = t return t, [a], .x, 7",
    "local function f() a = a + 1 return f end f, (), return a, 20001",
    "local t = {x = 7} function t:m() return self end t, :m(), .x = 8 return t.x, 8"
  })
  void operatorsAndSuffixesChainWithoutLimit(String start, String link, String end, double result) {
    assertThat(run("local a = 1 " + start + (" " + link).repeat(20_000) + " " + end))
        .isEqualTo(result);
  }

  @Test
  void memoizingChangesNoMatch() {
    String[] items = {
      "a", "b", ".", "a*", "b+", ".-", "a-", "[ab]?", ".*", "%bab", "%baa", "%f[a]", "()", "(a*)",
      "(.-)"
    };
    for (int round = 0; round < 20_000; round++) {
      StringBuilder pattern = new StringBuilder();
      random.ints(random.nextInt(6), 0, items.length).forEach(i -> pattern.append(items[i]));
      LuaString p = LuaString.of(pattern + (random.nextBoolean() ? "$" : ""));
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(10), 'a', 'd').forEach(text::appendCodePoint);
      LuaString s = LuaString.of(text.toString());
      PatternMatcher memoizing = new PatternMatcher(rt, s, p);
      memoizing.memoize();
      for (int start = 0; start <= s.length(); start++) {
        assertThat(match(memoizing, start))
            .as("%s in %s at %d", p, s, start)
            .isEqualTo(match(new PatternMatcher(rt, s, p), start));
      }
    }
  }

  private static List<Object> match(PatternMatcher matcher, int start) {
    int end = matcher.match(start);
    return end < 0 ? List.of() : Arrays.asList(matcher.captures(start, end, true, end));
  }

  @Test
  void everyByteOfALongStringCountsForItsHash() {
    assertThat(
            IntStream.range(0, 100)
                .mapToObj(i -> LuaString.of("a".repeat(i) + "b" + "a".repeat(99 - i)).luaHash()))
        .doesNotHaveDuplicates();
  }

  @Test
  void keysWithOneHashAreSpreadAndKept() {
    List<Object> keys = new ArrayList<>();
    for (long i = 0; i < 300_000; i++) { // both halves of a number are added for its hash
      keys.add(Double.longBitsToDouble((0x4000_0000L + i) << 32 | (0x5000_0001L - i)));
    }
    random.ints(1000).distinct().forEach(i -> keys.add(LuaString.of("key" + i)));
    LuaTable table = new LuaTable(rt);

    keys.forEach(key -> table.set(key, key));

    assertThat(keys).allMatch(key -> table.get(key).equals(key));
    assertThat(run("local n = 0 for k in pairs(...) do n = n + 1 end return n", table))
        .isEqualTo((double) keys.size());
  }

  @Test
  void keysThatComeAndGoDoNotRehashAFullTableEachTime() {
    run(
        """
        local t = {}
        for i = 1, 2^16 do t['k' .. i] = 1 end
        for i = 1, 2^16 do t['k' .. i] = nil t['n' .. i] = 1 end
        return 0
        """);
  }

  /** McIlroy's adversary (1999) constructs the input on which this quicksort is quadratic. */
  @Test
  void sortingResistsAKillerInput() {
    Object comparisons =
        run(
            """
            local n, values, order, candidate, solid = 2000, {}, {}, 0, 0
            for i = 1, n do order[i] = i values[i] = n end
            table.sort(order, function(a, b)
              if values[a] == n and values[b] == n then
                values[a == candidate and a or b] = solid
                solid = solid + 1
              end
              if values[a] == n then candidate = a elseif values[b] == n then candidate = b end
              return values[a] < values[b]
            end)
            local count = 0
            table.sort(values, function(a, b) count = count + 1 return a < b end)
            for i = 2, n do assert(values[i - 1] <= values[i]) end
            return count
            """);

    assertThat((Double) comparisons).isLessThan(500_000);
  }
}
