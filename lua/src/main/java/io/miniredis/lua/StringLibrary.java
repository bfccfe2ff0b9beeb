package io.miniredis.lua;

import static io.miniredis.lua.Nil.NIL;

import io.miniredis.protocol.ByteSearch;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/** The library {@code string}. Indexes count from 1, negative ones from the end. */
final class StringLibrary {
  private static final String SPECIALS = "^$*+?.([%-";

  private StringLibrary() {}

  static void open(LuaLibrary lib) {
    lib.function("byte", StringLibrary::bytes)
        .function("char", StringLibrary::chars)
        .function("dump", StringLibrary::dump)
        .function("find", t -> find(t, true))
        .function("format", StringFormat::format)
        .function("gfind", StringLibrary::gmatch)
        .function("gmatch", StringLibrary::gmatch)
        .function("gsub", StringLibrary::gsub)
        .function("len", t -> t.ret((double) t.string(1).length()))
        .function("lower", t -> t.ret(mapped(t, 'A', 'Z', 'a' - 'A')))
        .function("match", t -> find(t, false))
        .function("rep", StringLibrary::repeat)
        .function("reverse", StringLibrary::reverse)
        .function("sub", StringLibrary::sub)
        .function("upper", t -> t.ret(mapped(t, 'a', 'z', 'A' - 'a')));
  }

  private static long position(long index, int length) {
    long i = index < 0 ? index + length + 1 : index;
    return Math.max(0, i);
  }

  private static int sub(LuaThread t) {
    LuaString s = t.string(1);
    int n = s.length();
    long from = Math.max(1, position(t.integer(2), n));
    long to = Math.min(n, position(t.integer(3, -1), n));
    if (from > to) {
      return t.ret(LuaString.EMPTY);
    }
    t.rt.charge(40 + to - from);
    return t.ret(s.sub((int) from - 1, (int) to));
  }

  private static int bytes(LuaThread t) {
    LuaString s = t.string(1);
    long first = position(t.integer(2, 1), s.length());
    long last = Math.min(s.length(), position(t.integer(3, first), s.length()));
    first = Math.max(1, first);
    if (first > last) {
      return t.ret();
    }
    int n = (int) (last - first + 1);
    t.room(n, "stack overflow (string slice too long)");
    for (int i = 0; i < n; i++) {
      t.result(i, (double) s.at((int) first - 1 + i));
    }
    return n;
  }

  private static int chars(LuaThread t) {
    byte[] a = new byte[t.count()];
    for (int i = 0; i < a.length; i++) {
      int c = t.integer32(i + 1);
      if (c < 0 || c > 255) {
        throw LuaError.argument(i + 1, "invalid value");
      }
      a[i] = (byte) c;
    }
    return t.ret(LuaString.of(a));
  }

  private static LuaString mapped(LuaThread t, int from, int to, int by) {
    byte[] a = t.string(1).bytes.clone();
    t.rt.charge(40 + a.length);
    for (int i = 0; i < a.length; i++) {
      if (a[i] >= from && a[i] <= to) {
        a[i] += (byte) by;
      }
    }
    return LuaString.of(a);
  }

  /** Returns a binary chunk. As in Redis, scripts can compare such chunks, but not load them. */
  private static int dump(LuaThread t) {
    if (!(t.function(1) instanceof Closure closure)) {
      throw LuaError.of("unable to dump given function");
    }
    LuaBuffer chunk = new LuaBuffer(t.rt);
    chunk.write(LuaString.of("\033LuaQ").bytes);
    closure.proto.dump(chunk);
    return t.ret(chunk.toLuaString());
  }

  private static int repeat(LuaThread t) {
    LuaString s = t.string(1);
    long n = t.integer32(2);
    if (n <= 0 || s.length() == 0) {
      return t.ret(LuaString.EMPTY);
    }
    if (n * s.length() > Operators.MAX_STRING) {
      throw LuaError.of("resulting string too large");
    }
    t.rt.charge(40 + n * s.length());
    byte[] all = new byte[(int) n * s.length()];
    for (int i = 0; i < n; i++) {
      System.arraycopy(s.bytes, 0, all, i * s.length(), s.length());
    }
    return t.ret(LuaString.of(all));
  }

  private static int reverse(LuaThread t) {
    byte[] a = t.string(1).bytes;
    t.rt.charge(40 + a.length);
    byte[] b = new byte[a.length];
    for (int i = 0; i < a.length; i++) {
      b[i] = a[a.length - 1 - i];
    }
    return t.ret(LuaString.of(b));
  }

  // ---- patterns

  private static int find(LuaThread t, boolean find) {
    LuaString s = t.string(1);
    LuaString p = t.string(2);
    int from = (int) Math.min(s.length(), Math.max(0, position(t.integer(3, 1), s.length()) - 1));
    if (find && (Operators.truth(t.arg(4)) || isPlain(p))) {
      int at = indexOf(t, s.bytes, p.bytes, from);
      return at < 0 ? t.ret(NIL) : t.ret(at + 1.0, (double) (at + p.length()));
    }
    PatternMatcher m = new PatternMatcher(t.rt, s, p);
    int start = from;
    do {
      start = m.nextCandidate(start);
      int end = m.match(start);
      if (end >= 0) {
        return t.ret(
            find
                ? m.captures(start, end, false, start + 1.0, (double) end)
                : m.captures(start, end, true));
      }
      start++;
    } while (start <= s.length() && !m.isAnchored());
    return t.ret(NIL);
  }

  private static boolean isPlain(LuaString p) {
    for (int i = 0; i < p.length() && p.at(i) != 0; i++) {
      if (SPECIALS.indexOf(p.at(i)) >= 0) {
        return false;
      }
    }
    return true;
  }

  private static int indexOf(LuaThread t, byte[] s, byte[] p, int from) {
    int at = ByteSearch.indexOf(s, from, s.length, p);
    t.rt.burn(1 + ((at < 0 ? s.length : at) - from) / 16);
    return at;
  }

  private static int gmatch(LuaThread t) {
    LuaString s = t.string(1);
    LuaString p = t.string(2);
    return t.ret(new Builtin(new MatchIterator(s, p)::next, s, p));
  }

  private static final class MatchIterator {
    private final LuaString string;
    private final LuaString pattern;
    private int from;

    /** Weak, since the memory quota does not see what the matcher has memoized. */
    private @Nullable WeakReference<PatternMatcher> matcher;

    MatchIterator(LuaString string, LuaString pattern) {
      this.string = string;
      this.pattern = pattern;
    }

    int next(LuaThread t) {
      PatternMatcher m = matcher == null ? null : matcher.get();
      if (m == null) {
        m = new PatternMatcher(t.rt, string, pattern);
        matcher = new WeakReference<>(m);
      }
      for (int start = from; start <= string.length(); start++) {
        start = m.nextCandidate(start);
        int end = m.matchUnanchored(start);
        if (end >= 0) {
          from = end == start ? end + 1 : end;
          return t.ret(m.captures(start, end, true));
        }
      }
      from = string.length() + 1;
      return t.ret();
    }
  }

  private static int gsub(LuaThread t) {
    LuaString s = t.string(1);
    PatternMatcher m = new PatternMatcher(t.rt, s, t.string(2));
    Object by = t.arg(3);
    if (!(by instanceof LuaString
        || by instanceof Double
        || by instanceof LuaFunction
        || by instanceof LuaTable)) {
      throw LuaError.argument(3, "string/function/table expected");
    }
    int max = (int) t.integer(4, s.length() + 1L);
    LuaBuffer out = new LuaBuffer(t.rt);
    int at = 0;
    int n = 0;
    int held = t.rt.retain(out);
    try {
      while (n < max) {
        int start = m.nextCandidate(at);
        out.write(s.bytes, at, start - at);
        at = start;
        int end = m.match(at);
        if (end >= 0) {
          n++;
          replace(t, m, by, s, at, end, out);
        }
        if (end > at) {
          at = end;
        } else if (at < s.length()) {
          out.write(s.bytes[at++]);
        } else {
          break;
        }
        if (m.isAnchored()) {
          break;
        }
      }
    } finally {
      t.rt.release(held);
    }
    out.write(s.bytes, at, s.length() - at);
    return t.ret(out.toLuaString(), (double) n);
  }

  private static void replace(
      LuaThread t, PatternMatcher m, Object by, LuaString s, int at, int end, LuaBuffer out) {
    Object value;
    if (by instanceof LuaFunction f) {
      value = t.call(f, m.captures(at, end, true));
    } else if (by instanceof LuaTable l) {
      value = t.interpreter.index(l, m.capture(0, at, end), null, 0);
    } else {
      template(m, Operators.text(by).bytes, at, end, out);
      value = LuaString.EMPTY;
    }
    if (!Operators.truth(value)) {
      out.write(s.bytes, at, end - at);
    } else if (value instanceof LuaString || value instanceof Double) {
      out.write(Operators.text(value).bytes);
    } else {
      throw LuaError.of("invalid replacement value (a " + LuaState.type(value) + ")");
    }
    t.rt.burn(1);
  }

  private static void template(PatternMatcher m, byte[] by, int at, int end, LuaBuffer out) {
    int i = 0;
    while (i < by.length) {
      if (by[i] != '%') {
        out.write(by[i++]);
        continue;
      }
      int c = i + 1 < by.length ? by[i + 1] : 0;
      i += 2;
      if (c < '0' || c > '9') {
        out.write(c);
      } else if (c == '0') {
        m.writeWhole(at, end, out);
      } else {
        out.write(Operators.text(m.capture(c - '1', at, end)).bytes);
      }
    }
  }
}
