package io.miniredis.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.lua.LuaLibrary;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Redis's script libraries respect the memory quota and can be stopped. */
class LibraryQuotaTest {
  private LuaState rt;

  @BeforeEach
  void open() {
    rt = new LuaState(8 << 20);
    LuaLibrary.openAll(rt);
    CjsonLibrary.open(LuaLibrary.named(rt, "cjson"), rt);
    MessagePackLibrary.open(LuaLibrary.named(rt, "cmsgpack"));
    StructLibrary.open(LuaLibrary.named(rt, "struct"));
  }

  private Object run(String program) {
    return rt.begin().call(rt.load(LuaString.of(program), "@user_script"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return cjson.decode('[' .. string.rep('[],', 3e5) .. '[]]')",
        "return cjson.decode('[' .. string.rep('{\"a\":1},', 3e5) .. '[]]')",
        "return cjson.encode(string.rep('\\1', 2e6))",
        "local a = 'x' for i = 1, 25 do a = {a, a} end return cjson.encode(a)",
        "return cmsgpack.unpack('\\221\\000\\015\\066\\064' .. string.rep('\\144', 1e6))",
        "local a = 'x' for i = 1, 15 do a = {a, a} end local b = {a, a, a, a}"
            + " return cmsgpack.pack(b, b, b, b, b, b, b, b, b, b, b, b, b, b, b, b)",
        "local s = string.rep('x', 1e6) return struct.pack(string.rep('s', 10), s, s, s, s, s, s,"
            + " s, s, s, s)",
        "return struct.unpack(string.rep('b', 1e6), string.rep('x', 1e6))"
      })
  @Tag("slow")
  void excessiveMemoryIsAnError(String program) {
    assertThatThrownBy(() -> run(program)).hasMessageContaining("not enough memory");
    assertThat(run("return 1")).isEqualTo(1.0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = '[' .. string.rep('1,', 1e4) .. '1]' while true do cjson.decode(s) end",
        "local t = cjson.decode('[' .. string.rep('1,', 1e4) .. '1]') while true do cjson.encode(t)"
            + " end",
        "local t = cjson.decode('[' .. string.rep('1,', 1e4) .. '1]') while true do"
            + " cmsgpack.pack(t) end",
        "local s = cmsgpack.pack(cjson.decode('[' .. string.rep('1,', 1e4) .. '1]')) while true do"
            + " cmsgpack.unpack(s) end",
        "local f = string.rep('b', 7000) .. 'x' local s = string.rep('x', 7001) while true do"
            + " struct.unpack(f, s) end"
      })
  void endlessCallsAreStopped(String program) {
    int[] asked = {0};
    rt.watch(() -> {
      if (asked[0]++ > 20) {
        throw new LuaState.Stopped("enough");
      }
      return 10_000;
    });
    assertThatThrownBy(() -> run(program)).isInstanceOf(LuaState.Stopped.class);
    rt.unwatch();
    assertThat(run("return 1")).isEqualTo(1.0);
  }
}
