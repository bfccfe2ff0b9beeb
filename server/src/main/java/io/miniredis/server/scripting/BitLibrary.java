package io.miniredis.server.scripting;

import io.miniredis.lua.LuaLibrary;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaThread;
import java.util.Locale;
import java.util.function.IntBinaryOperator;
import java.util.function.IntUnaryOperator;

/** The script library {@code bit}: bitwise operations on signed 32-bit integers. */
final class BitLibrary {
  private static final double LOW_BITS = 0x1.8p52; // adding this moves the integer to the low bits

  private BitLibrary() {}

  static void open(LuaLibrary lib) {
    unary(lib, "tobit", x -> x);
    unary(lib, "bnot", x -> ~x);
    unary(lib, "bswap", Integer::reverseBytes);
    fold(lib, "band", (x, y) -> x & y);
    fold(lib, "bor", (x, y) -> x | y);
    fold(lib, "bxor", (x, y) -> x ^ y);
    shift(lib, "lshift", (x, n) -> x << n);
    shift(lib, "rshift", (x, n) -> x >>> n);
    shift(lib, "arshift", (x, n) -> x >> n);
    shift(lib, "rol", Integer::rotateLeft);
    shift(lib, "ror", Integer::rotateRight);
    lib.function("tohex", BitLibrary::hex);
  }

  private static int bits(LuaThread t, int arg) {
    return (int) Double.doubleToRawLongBits(t.number(arg) + LOW_BITS);
  }

  private static void unary(LuaLibrary lib, String name, IntUnaryOperator f) {
    lib.function(name, t -> t.ret((double) f.applyAsInt(bits(t, 1))));
  }

  private static void fold(LuaLibrary lib, String name, IntBinaryOperator f) {
    lib.function(
        name,
        t -> {
          int x = bits(t, 1);
          for (int i = 2; i <= t.count(); i++) {
            x = f.applyAsInt(x, bits(t, i));
          }
          return t.ret((double) x);
        });
  }

  private static void shift(LuaLibrary lib, String name, IntBinaryOperator f) {
    lib.function(name, t -> t.ret((double) f.applyAsInt(bits(t, 1), bits(t, 2) & 31)));
  }

  private static int hex(LuaThread t) {
    String all = String.format(Locale.ROOT, "%08x", bits(t, 1));
    int n = t.has(2) ? bits(t, 2) : all.length();
    int digits = n == Integer.MIN_VALUE ? all.length() : Math.min(Math.abs(n), all.length());
    String s = all.substring(all.length() - digits);
    return t.ret(LuaString.of(n < 0 ? s.toUpperCase(Locale.ROOT) : s));
  }
}
