package io.miniredis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The count of the values that kept functions hold. */
class MemoryQuotaTest {
  private static final int FUNCTIONS = 4000;

  private final LuaState rt = new LuaState(48 << 20);
  private final List<LuaFunction> small = new ArrayList<>();

  private LuaFunction keep(int kilobytes) {
    String code =
        "local t = {} for i = 1, "
            + kilobytes
            + " do t[i] = string.rep('x', 1000) end return function() return t end";
    LuaFunction function = (LuaFunction) rt.begin().call(rt.load(LuaString.of(code), "@test"));
    rt.keep(function);
    rt.current().reset();
    rt.measureKept();
    return function;
  }

  private void drop(LuaFunction function) {
    rt.drop(List.of(function));
    rt.measureKept();
  }

  @BeforeEach
  void keepManySmallFunctions() {
    LuaLibrary.openAll(rt);
    for (int i = 0; i < FUNCTIONS; i++) {
      small.add(keep(1));
    }
    assertThat(rt.keptBytes()).isPositive();
  }

  @Test
  void droppingAllFunctionsMeasuresTheOthersOnlyAFewTimes() {
    int measurements = 0;
    for (LuaFunction function : small) {
      long before = rt.keptBytes();
      drop(function);
      measurements += rt.keptBytes() == before ? 0 : 1;
    }
    assertThat(measurements).isLessThan(30);
    assertThat(rt.keptBytes()).isZero();
  }

  @Test
  void callsThatFailDoNotAddToWhatAFunctionKeeps() {
    LuaState state = new LuaState(4 << 20);
    LuaLibrary.openAll(state);
    String code =
        "local t = {} return function() pcall(function() t[#t + 1] = ('x'):rep(200000) end) end";
    LuaFunction grow = (LuaFunction) state.begin().call(state.load(LuaString.of(code), "@test"));
    state.keep(grow);
    for (int i = 0; i < 100; i++) {
      state.begin().call(grow);
      state.measureKept();
    }
    assertThat(state.keptBytes()).isBetween(3L << 20, 6L << 20);
  }

  @Test
  void aLargeFunctionAmongManyStopsCountingAtOnce() {
    LuaFunction large = keep(16_000);
    assertThat(rt.keptBytes()).isGreaterThan(10 << 20);
    drop(large);
    assertThat(rt.keptBytes()).isLessThan(8 << 20);
  }
}
