package io.miniredis.lua;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A library is opened at its first use, and a program cannot tell. */
class LazyLibraryTest {
  private final LuaState rt = new LuaState(4 << 20);
  private int opened;
  private boolean failing;

  @BeforeEach
  void defineTheLibrary() {
    LuaLibrary.openAll(rt);
    LuaLibrary.lazy(
        rt,
        "lib",
        lib -> {
          opened++;
          lib.value("a", 1.0);
          if (failing) {
            throw LuaError.plain("not enough memory");
          }
          lib.value("b", 2.0);
        });
  }

  private Object run(String code) {
    return rt.begin().call(rt.load(LuaString.of(code), "@test"));
  }

  @Test
  void itIsOpenedOnceWhenAFieldIsRead() {
    assertThat(run("return type(lib)")).hasToString("table");
    assertThat(opened).isZero();
    assertThat(run("return lib.a + lib.b")).isEqualTo(3.0);
    assertThat(opened).isOne();
  }

  @Test
  void measuringTheMemoryDoesNotOpenIt() {
    rt.memoryInUse();
    assertThat(opened).isZero();
  }

  @Test
  void aLoopSeesAllFields() {
    assertThat(run("local n = 0 for _, v in pairs(lib) do n = n + v end return n")).isEqualTo(3.0);
  }

  @Test
  void nextKnowsItsKeys() {
    assertThat(run("return (pcall(next, lib, 'a'))")).isEqualTo(true);
  }

  @Test
  void rawgetSeesItsFields() {
    assertThat(run("return rawget(lib, 'b')")).isEqualTo(2.0);
  }

  @Test
  void aFieldThatIsWrittenFirstStays() {
    assertThat(run("lib.a = 10 return lib.a + lib.b")).isEqualTo(12.0);
  }

  @Test
  void anIndexThatIsWrittenFirstStays() {
    assertThat(run("lib[5] = 10 return lib[5] + lib.b")).isEqualTo(12.0);
  }

  @Test
  void stringsHaveTheirMethods() {
    assertThat(run("return ('ab'):upper()")).hasToString("AB");
  }

  @Test
  void aLibraryThatFailedToOpenIsOpenedAgain() {
    failing = true;
    assertThatThrownBy(() -> run("return lib.a")).isInstanceOf(LuaError.class);
    failing = false;
    assertThat(run("return lib.a + lib.b")).isEqualTo(3.0);
  }
}
