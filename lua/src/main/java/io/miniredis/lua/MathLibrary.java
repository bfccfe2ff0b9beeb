package io.miniredis.lua;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/**
 * The library {@code math}. Random numbers come from the algorithm of {@code drand48}, with the
 * same seed in every interpreter.
 */
final class MathLibrary {
  private static final double RANDOM_RANGE = Integer.MAX_VALUE;
  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long MASK = (1L << 48) - 1;

  private MathLibrary() {}

  static void open(LuaLibrary lib) {
    unary(lib, "abs", Math::abs);
    partial(lib, "acos", Math::acos);
    partial(lib, "asin", Math::asin);
    unary(lib, "atan", Math::atan);
    unary(lib, "ceil", Math::ceil);
    unary(lib, "cos", Math::cos);
    unary(lib, "cosh", Math::cosh);
    unary(lib, "deg", x -> x / (Math.PI / 180));
    unary(lib, "exp", Math::exp);
    unary(lib, "floor", Math::floor);
    partial(lib, "log", Math::log);
    partial(lib, "log10", Math::log10);
    unary(lib, "rad", x -> x * (Math.PI / 180));
    unary(lib, "sin", Math::sin);
    unary(lib, "sinh", Math::sinh);
    unary(lib, "sqrt", Math::sqrt);
    unary(lib, "tan", Math::tan);
    unary(lib, "tanh", Math::tanh);
    lib.function("atan2", t -> t.ret(Math.atan2(t.number(1), t.number(2))))
        .function("fmod", MathLibrary::fmod)
        .function("mod", MathLibrary::fmod)
        .function("frexp", MathLibrary::frexp)
        .function("ldexp", t -> t.ret(scale(t.number(1), t.integer32(2))));
    fold(lib, "max", (max, d) -> d > max ? d : max);
    fold(lib, "min", (min, d) -> d < min ? d : min);
    lib.function("modf", MathLibrary::modf)
        .function("pow", t -> t.ret(pow(t.number(1), t.number(2))))
        .function("random", MathLibrary::random)
        .function(
            "randomseed",
            t -> {
              seed(t.rt, t.integer32(1));
              return t.ret();
            })
        .value("pi", Math.PI)
        .value("huge", Double.POSITIVE_INFINITY);
  }

  private static void unary(LuaLibrary lib, String name, DoubleUnaryOperator f) {
    lib.function(name, t -> t.ret(f.applyAsDouble(t.number(1))));
  }

  /** Outside its domain, such a function gives a NaN without a sign, whatever the processor. */
  private static void partial(LuaLibrary lib, String name, DoubleUnaryOperator f) {
    unary(
        lib,
        name,
        x -> {
          double y = f.applyAsDouble(x);
          return Double.isNaN(x) ? x : Double.isNaN(y) ? Double.NaN : y;
        });
  }

  /** A NaN among the operands is the result, with its sign. */
  private static int fmod(LuaThread t) {
    double x = t.number(1);
    double y = t.number(2);
    return t.ret(Double.isNaN(x) ? x : Double.isNaN(y) ? y : x % y);
  }

  /** C's {@code pow}, for which any power of 1 and an infinite power of -1 are 1, not NaN. */
  static double pow(double x, double y) {
    return x == 1 || (x == -1 && Double.isInfinite(y)) ? 1 : Math.pow(x, y);
  }

  private static int frexp(LuaThread t) {
    double d = t.number(1);
    if (d == 0 || Double.isNaN(d) || Double.isInfinite(d)) {
      return t.ret(d, 0.0);
    }
    int exponent = Math.getExponent(d) + 1;
    if (exponent <= Double.MIN_EXPONENT) { // subnormal: no implicit leading one
      exponent = Math.getExponent(d * 0x1p54) + 1 - 54;
    }
    return t.ret(scale(d, -exponent), (double) exponent);
  }

  private static double scale(double d, int exponent) {
    int half = exponent / 2; // in two steps: Math.scalb is only exact within the normal range
    return Math.abs(exponent) < 1000
        ? Math.scalb(d, exponent)
        : Math.scalb(Math.scalb(d, half), exponent - half);
  }

  private static void fold(LuaLibrary lib, String name, DoubleBinaryOperator f) {
    lib.function(
        name,
        t -> {
          double x = t.number(1);
          for (int i = 2; i <= t.count(); i++) {
            x = f.applyAsDouble(x, t.number(i));
          }
          return t.ret(x);
        });
  }

  private static int modf(LuaThread t) {
    double d = t.number(1);
    double whole = d < 0 ? Math.ceil(d) : Math.floor(d);
    double rest = Double.isInfinite(d) ? Math.copySign(0, d) : d - whole;
    return t.ret(whole, rest == 0 ? Math.copySign(0, d) : rest);
  }

  private static int random(LuaThread t) {
    double r = (next(t.rt) % Integer.MAX_VALUE) / RANDOM_RANGE;
    switch (t.count()) {
      case 0 -> {
        return t.ret(r);
      }
      case 1 -> {
        int upper = t.integer32(1);
        if (upper < 1) {
          throw LuaError.argument(1, "interval is empty");
        }
        return t.ret(Math.floor(r * upper) + 1);
      }
      case 2 -> {
        int lower = t.integer32(1);
        int upper = t.integer32(2);
        if (lower > upper) {
          throw LuaError.argument(2, "interval is empty");
        }
        return t.ret(Math.floor(r * ((double) upper - lower + 1)) + lower);
      }
      default -> throw LuaError.of("wrong number of arguments");
    }
  }

  static void seed(LuaState rt, int seed) {
    rt.random = (seed & 0xFFFFFFFFL) << 16 | 0x330E;
  }

  private static int next(LuaState rt) {
    rt.random = (rt.random * MULTIPLIER + 0xB) & MASK;
    return (int) (rt.random >>> 17);
  }
}
