package io.miniredis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lua programs with their expected results or errors. */
class LuaProgramTest {
  private LuaState rt;

  @BeforeEach
  void open() {
    rt = new LuaState(64 << 20);
    LuaLibrary.openAll(rt);
  }

  private String run(String program) {
    try {
      Object value = rt.begin().call(rt.load(LuaString.of(program), "@user_script"));
      return value instanceof Double d ? LuaNumbers.text(d).toString() : value.toString();
    } catch (LuaError e) {
      return "error " + e.value();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "return 1e15 | 1e+15",
        "return 2^53 | 9.007199254741e+15",
        "return 1 --[[]] + --[==[x]==] 2 | 3",
        "return 10 / 4 | 2.5",
        "return -7 % 3 | 2",
        "return '10' + 5 | 15",
        "return 1 .. 2 | 12",
        "return 2^3^2 | 512",
        "return -2^2 | -4",
        "return not nil == true | true",
        "return nil and 1 or 2 | 2",
        "return #{1, 2, nil, 4} | 4",
        "return tonumber('0x1p4') | 16",
        "return tonumber('z', 36) | 35",
        "return ('x'):rep(3) | xxx",
        "local a, b = (function() return 1, 2 end)() return a + b | 3",
        "local t = {(function() return 1, 2, 3 end)(), 4} return #t | 2",
        "local i, t = 1, {} i, t[i] = i + 1, 20 return t[1] | 20",
        "local f = {} for i = 1, 3 do f[i] = function() i = i + 1 return i end end"
            + " return f[1]() + f[1]() + f[2]() | 8",
        "local function f(n) if n == 0 then return 0 end return f(n - 1) end return f(1e5) | 0",
        "local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(15000) | 15000",
        "local function f(...) return select('#', ...) end return f(1, nil, nil) | 3",
        "local function f(...) return arg.n end return f(1, 2) | 2",
        "local c = coroutine.wrap(function(a) local b = coroutine.yield(a + 1) return b * 2 end)"
            + " return c(1) + c(10) | 22",
        "local t = setmetatable({}, {__index = function(_, k) return k .. '!' end}) return t.x |"
            + " x!",
        "local t = setmetatable({}, {__call = function(_, a) return a end}) return t(5) | 5",
        "local s = '' for k in pairs({x = 1, [1] = 2, y = 3, [2.5] = 4, foo = 5, bar = 6}) do"
            + " s = s .. k .. ' ' end return s | `y x 2.5 1 bar foo `",
        "return (string.gsub('hello world', 'o', '0')) | hell0 w0rld",
        "return string.format('%5.1f/%-4d/%05d', 3.14159, 42, 42) | `  3.1/42  /00042`",
        "return string.format('%.20f', 0.1) | 0.10000000000000000555",
        "return string.format('%#.0o/%#o/%#.0x/%.0o/%#.3o', 0, 0, 0, 0, 8) | 0/0///010",
        "return math.log(-1) .. math.log10(-1) .. math.acos(2) .. math.asin(2) | nannannannan",
        "return math.log(-tonumber('nan')) .. math.fmod(-tonumber('nan'), 2) | -nan-nan",
        "return 1 ^ math.huge + math.pow(-1, -math.huge) + 1 ^ (0 / 0) | 3",
        "math.randomseed(42) return math.random(1000) | 745",
        "return loadstring('return 7')() | 7"
      })
  void returns(String program, String value) {
    assertThat(run(program)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "return nil + 1 | attempt to perform arithmetic on a nil value",
        "local a return a.b | attempt to index local 'a' (a nil value)",
        "local t = {} t.x.y = 1 | attempt to index field 'x' (a nil value)",
        "local t = {} return t[1].x | attempt to index field '?' (a nil value)",
        "nosuch() | attempt to call global 'nosuch' (a nil value)",
        "local t = {} t:m() | attempt to call method 'm' (a nil value)",
        "return {} .. 'x' | attempt to concatenate a table value",
        "return 1 < 'x' | attempt to compare number with string",
        "return {} < {} | attempt to compare two table values",
        "local t = {} t[nil] = 1 | table index is nil",
        "for i = 1, 'x' do end | 'for' limit must be a number",
        "string.rep() | bad argument #1 to 'rep' (string expected, got no value)",
        "('x'):rep({}) | bad argument #1 to 'rep' (number expected, got table)",
        "error('text') | text",
        "local function f() return 1 + f() end f() | stack overflow",
        "return unpack({}, 1, 1e8) | too many results to unpack",
        "return 1 1 | '<eof>' expected near '1'",
        "x = = 1 | unexpected symbol near '='",
        "goto x | '=' expected near 'x'",
        "break | no loop to break near '<eof>'",
        "x = 'abc | unfinished string near '<eof>'",
      })
  void fails(String program, String text) {
    assertThat(run(program)).isEqualTo("error user_script:1: " + text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "return string.dump(print or error) | unable to dump given function",
        "return select(2, loadstring(string.dump(function() end))) | with wrong mode",
        "local function d(s) return string.dump(loadstring(s)) end"
            + " return tostring(d('return 1') == d('return  1') and d('return 1') ~= d('return 2')) | true",
        "return select(2, loadstring('\\27Lua')) | attempt to load chunk with wrong mode"
      })
  void loadsNoCompiledChunks(String program, String text) {
    assertThat(run(program)).contains(text);
  }

  /**
   * A computed number is unboxed on the stack. In each program, {@code @} leaves it another way.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "local a = @ local b = a a = 1 return b",
        "local a = @ return (function() return a end)()",
        "local a local function f() a = @ end f() return a",
        "local a local function f() return a end a = @ return f()",
        "g = @ return g",
        "local t = {[@] = @, @} return t[7] + t[1] - 7",
        "local t = {1, 2, 3, 4, 5, 6, 7} return t[@]",
        "return (function(a, ...) local t = {...} return t[2] end)(0, 1, @)",
        "return (function(...) return arg[1] end)(@)",
        "local function f(a, b) return b, a end local function g() return f(1, @) end return (g())",
        "return select(2, 1, @)",
        "return select(2, pcall(function() return @ end))",
        "return select(2, xpcall(function() return @ end, type))",
        "return (@) .. ''",
        "return -(@) + 14",
        "return '0' + (@)",
        "return setmetatable({}, {__call = function(_, a) return a end})(@)",
        "return setmetatable({}, {__add = function(_, a) return a end}) + (@)",
        "return setmetatable({}, {__index = function() return @ end}).x",
        "return coroutine.wrap(function(a) return coroutine.yield(a) end)(@)",
        "return select(2, coroutine.resume(coroutine.create(function() return @ end)))",
        "local c = coroutine.wrap(function() return (coroutine.yield()) end) c() return c(@)",
        "for a in function(limit, n) return n + limit end, @, 0 * (@) do return a end",
        "for i = @, @, @ do return i end",
        "return (@) == 7 and (@) ~= '7' and 6 < (@) and (@) <= (@) and 7",
        "local function f(n) if n == 0 then return 0 end return (@) + f(n - 1) end return f(500) / 500",
        "return (('x'):gsub('x', function() return @ end))"
      })
  void aComputedNumberKeepsItsValue(String program) {
    assertThat(run("local three = 3 " + program.replace("@", "three + 4"))).isEqualTo("7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(@)()", "(@).x", "(@):x()", "#(@)", "(@) < {}"})
  void anErrorNamesTheTypeOfAComputedNumber(String expression) {
    assertThat(run("local three = 3 return " + expression.replace("@", "three + 4")))
        .startsWith("error ")
        .contains("number");
  }

  /** An empty capture in front keeps the search from skipping any position. */
  @Test
  void skippingPositionsFindsTheSameMatches() {
    assertThat(
            run(
                """
                local items = {'a', 'b', '.', '%d', '%A', '[ab]', '[^a]', '%b()', '%f[a]', '$', '%('}
                local quantifiers = {'', '', '+', '*', '-', '?'}
                local function pick(t) return t[math.random(#t)] end
                for round = 1, 3000 do
                  local s, p = '', pick(items) .. pick(quantifiers)
                  for i = 1, math.random(0, 12) do s = s .. pick({'a', 'b', '1', '(', ')', '$'}) end
                  p = (round % 3 == 0 and '(' .. p .. ')' or p) .. pick({'', pick(items)})
                  local function all(q)
                    local n = 0
                    for _ in s:gmatch(q) do n = n + 1 end
                    return n .. tostring((s:find(q .. '()'))) .. s:gsub(q, '<%0>')
                  end
                  if all(p) ~= all('()' .. p) then return s .. ' ' .. p end
                end
                return 'same'
                """))
        .isEqualTo("same");
  }
}
