package io.miniredis.server.scripting;

import static io.miniredis.lua.Nil.NIL;

import io.miniredis.lua.LuaBuffer;
import io.miniredis.lua.LuaError;
import io.miniredis.lua.LuaNumbers;
import io.miniredis.lua.LuaState;
import io.miniredis.lua.LuaString;
import io.miniredis.lua.LuaTable;
import java.nio.charset.StandardCharsets;

/** Formats Lua values as JSON. A table is an array if all its keys are integers from 1 on. */
final class JsonEncoder {
  private static final String HEX = "0123456789abcdef";
  private static final int NO_ARRAY = -1;

  private final CjsonLibrary cjsonLibrary;
  private final LuaState rt;
  private final LuaBuffer out;

  JsonEncoder(CjsonLibrary cjsonLibrary, LuaState rt) {
    this.cjsonLibrary = cjsonLibrary;
    this.rt = rt;
    this.out = new LuaBuffer(rt);
  }

  LuaString write(Object value) {
    write(value, 0);
    return out.toLuaString();
  }

  private void text(String s) {
    out.write(s.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void write(Object value, int depth) {
    rt.burn(1);
    if (value == CjsonLibrary.NULL || value == NIL) {
      text("null");
      return;
    }
    if (value instanceof LuaString s) {
      string(s);
    } else if (value instanceof Double d) {
      number(d);
    } else if (value instanceof Boolean b) {
      text(b ? "true" : "false");
    } else if (value instanceof LuaTable t) {
      table(t, depth + 1);
    } else {
      throw failure(value, "type not supported");
    }
  }

  private static LuaError failure(Object value, String reason) {
    return LuaError.of("Cannot serialise " + LuaState.type(value) + ": " + reason);
  }

  private void number(double d) {
    if (Double.isNaN(d) || Double.isInfinite(d)) {
      if (cjsonLibrary.encodeInvalidAsNull) {
        text("null");
        return;
      }
      if (!cjsonLibrary.encodeInvalid) {
        throw failure(d, "must not be NaN or Inf");
      }
    }
    if (Double.isNaN(d)) {
      text("nan");
      return;
    }
    out.write(LuaNumbers.text(d, cjsonLibrary.precision).bytes());
  }

  private void string(LuaString s) {
    byte[] a = s.bytes();
    out.write('"');
    int written = 0;
    for (int i = 0; i < a.length; i++) {
      byte b = a[i];
      if ((b >= 0 && b < 32) || b == '"' || b == '\\' || b == '/' || b == 127) {
        out.write(a, written, i - written);
        text(escaped(b));
        written = i + 1;
      }
    }
    out.write(a, written, a.length - written);
    out.write('"');
  }

  private static String escaped(byte b) {
    return switch (b) {
      case '"' -> "\\\"";
      case '\\' -> "\\\\";
      case '/' -> "\\/";
      case '\b' -> "\\b";
      case '\t' -> "\\t";
      case '\n' -> "\\n";
      case '\f' -> "\\f";
      case '\r' -> "\\r";
      default -> "\\u00" + HEX.charAt(b >> 4) + HEX.charAt(b & 15);
    };
  }

  private void table(LuaTable t, int depth) {
    if (depth > cjsonLibrary.encodeDepth || depth > 1000) {
      throw LuaError.of("Cannot serialise, excessive nesting (" + depth + ")");
    }
    boolean marked = isMarkedAsArray(t);
    int length = marked ? t.length() : arrayLength(t);
    rt.charge(8);
    if (marked || length > 0) {
      array(t, length, depth);
    } else {
      object(t, depth);
    }
  }

  private static boolean isMarkedAsArray(LuaTable t) {
    LuaTable meta = t.metatable();
    Object mark = meta == null ? NIL : meta.get(CjsonLibrary.ARRAY_MARK);
    return mark != NIL && !mark.equals(false);
  }

  private int arrayLength(LuaTable t) {
    KeyScan scan = new KeyScan();
    t.forEach(scan);
    rt.burn(scan.items);
    if (!scan.isArray) {
      return NO_ARRAY;
    }
    if (cjsonLibrary.sparseRatio > 0
        && scan.max > (double) scan.items * cjsonLibrary.sparseRatio
        && scan.max > cjsonLibrary.sparseSafe) {
      if (!cjsonLibrary.sparseConvert) {
        throw failure(t, "excessively sparse array");
      }
      return NO_ARRAY;
    }
    return (int) scan.max;
  }

  private static final class KeyScan implements LuaTable.Visitor {
    boolean isArray = true;
    double max;
    int items;

    @Override
    public void visit(Object key, Object value) {
      if (key instanceof Double d && d >= 1 && Math.floor(d) == d) {
        max = Math.max(max, d);
        items++;
      } else {
        isArray = false;
      }
    }
  }

  private void array(LuaTable t, int length, int depth) {
    out.write('[');
    for (int i = 1; i <= length; i++) {
      if (i > 1) {
        out.write(',');
      }
      write(t.get(i), depth);
    }
    out.write(']');
  }

  private void object(LuaTable t, int depth) {
    out.write('{');
    boolean[] first = {true};
    t.forEach((key, value) -> {
      if (!first[0]) {
        out.write(',');
      }
      first[0] = false;
      if (key instanceof Double d) {
        out.write('"');
        number(d);
        out.write('"');
      } else if (key instanceof LuaString s) {
        string(s);
      } else {
        throw failure(key, "table key must be a number or string");
      }
      out.write(':');
      write(value, depth);
    });
    out.write('}');
  }
}
