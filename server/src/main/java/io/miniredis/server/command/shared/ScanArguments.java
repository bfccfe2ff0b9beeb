package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of SCAN, HSCAN, SSCAN and ZSCAN: a cursor, and options MATCH and COUNT, which are
 * checked in the order in which they come.
 */
public final class ScanArguments {
  private static final CommandError INVALID_CURSOR = CommandError.of("ERR invalid cursor");
  private static final CommandError NOVALUES =
      CommandError.of("ERR NOVALUES option can only be used in HSCAN");
  private static final long DEFAULT_COUNT = 10;

  private @Nullable Slice pattern;
  private long count = DEFAULT_COUNT;
  private boolean noValues;
  private @Nullable String type;

  private ScanArguments() {}

  /**
   * The cursor at an argument: an unsigned 64-bit integer.
   *
   * @throws CommandError unless C's {@code strtoull} accepts the whole text, or if it is negative
   */
  public static long cursor(Call call, int arg) {
    Slice text = call.arg(arg);
    if (text.isLong()) {
      return call.longArg(arg, 0, Long.MAX_VALUE, INVALID_CURSOR);
    }
    String digits = text.toString();
    int from = 0;
    while (from < digits.length() && " \t\n\u000b\f\r".indexOf(digits.charAt(from)) >= 0) {
      from++;
    }
    boolean negative = digits.startsWith("-", from);
    try {
      // Java accepts a leading plus, C a minus too
      long value = Long.parseUnsignedLong(digits.substring(negative ? from + 1 : from));
      boolean twoSigns = negative && digits.startsWith("+", from + 1);
      if (!twoSigns) {
        return negative ? -value : value;
      }
    } catch (NumberFormatException e) {
      // answered below
    }
    throw INVALID_CURSOR;
  }

  /**
   * The options from an argument on: with TYPE for SCAN, NOVALUES for HSCAN, NOSCORES for ZSCAN.
   *
   * @throws CommandError if an option is unknown or has no value, or if COUNT is not a positive
   *     integer
   */
  public static ScanArguments parse(Call call, int first) {
    CommandGroup group = call.spec().group();
    ScanArguments a = new ScanArguments();
    OptionReader options = call.options(first);
    while (options.hasNext()) {
      if (options.option("COUNT")) {
        a.count = call.longArg(options.value());
        if (a.count < 1) {
          throw CommandError.SYNTAX;
        }
      } else if (options.option("MATCH")) {
        a.pattern = call.arg(options.value());
      } else if (group == CommandGroup.GENERIC && options.option("TYPE")) {
        a.type = call.arg(options.value()).toString();
      } else if (options.accept("NOVALUES")) {
        if (group != CommandGroup.HASH) {
          throw NOVALUES;
        }
        a.noValues = true;
      } else if (group == CommandGroup.SORTED_SET && options.accept("NOSCORES")) {
        a.noValues = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return a;
  }

  /** The approximate number of elements that a step visits. */
  public long count() {
    return count;
  }

  /** Whether the reply has fields without their values, or members without their scores. */
  public boolean noValues() {
    return noValues;
  }

  /** Whether an element matches the pattern. */
  public boolean matches(Slice element) {
    Slice p = pattern;
    return p == null || GlobPattern.matches(p, element);
  }

  /**
   * Whether the reply has keys of a type.
   *
   * @param name as the command TYPE replies
   */
  public boolean wantsType(String name) {
    return type == null || type.equalsIgnoreCase(name);
  }

  /** A cursor in a reply: a bulk of its digits. */
  public static byte[] text(long cursor) {
    return Long.toUnsignedString(cursor).getBytes(StandardCharsets.US_ASCII);
  }
}
