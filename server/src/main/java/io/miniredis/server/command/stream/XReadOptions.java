package io.miniredis.server.command.stream;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.OptionReader;
import java.util.Locale;

/**
 * The options of XREAD and XREADGROUP up to the keys and ids. Both are forms of one command: an
 * option of the other form is an error that says so.
 */
final class XReadOptions {
  /** The options before STREAMS: a group or a consumer may have that name too. */
  static final KeySpec.Option[] OPTIONS = {
    new KeySpec.Option("BLOCK", 1),
    new KeySpec.Option("CLAIM", 1),
    new KeySpec.Option("COUNT", 1),
    new KeySpec.Option("GROUP", 2),
    new KeySpec.Option("MAXCOUNT", 1),
    new KeySpec.Option("MAXSIZE", 1),
    new KeySpec.Option("NOACK", 0)
  };

  private static final CommandError IDLE =
      CommandError.of("ERR min-idle-time is not an integer or out of range");
  private static final CommandError NEGATIVE_IDLE =
      CommandError.of("ERR min-idle-time must be a positive integer");

  private static final CommandError MAXCOUNT =
      CommandError.of("ERR MAXCOUNT must be a positive integer");
  private static final CommandError MAXSIZE =
      CommandError.of("ERR MAXSIZE must be a positive integer");
  private static final CommandError MAXCOUNT_BELOW_COUNT =
      CommandError.of("ERR MAXCOUNT must be greater than or equal to COUNT");

  /** The timeout in milliseconds: 0 means no timeout, -1 does not block. */
  long block = -1;

  /** The maximal number of entries of each stream; 0 means no limit. */
  long count;

  /** The maximal number of entries of all streams together. */
  long maxCount = Long.MAX_VALUE;

  /** The maximal size of the reply in bytes; one entry may exceed it. */
  long maxSize = Long.MAX_VALUE;

  boolean noAck;

  /** CLAIM: the minimal idle time in milliseconds; -1: no claims. */
  long claim = -1;

  /** The argument of the group, followed by that of the consumer; 0 if absent. */
  int group;

  /** The argument of the first key; each id is {@link #streams} arguments after its key. */
  final int firstKey;

  final int streams;

  XReadOptions(Call call, boolean grouped) {
    int first = 0;
    OptionReader options = call.options(1);
    while (first == 0 && options.hasNext()) {
      if (options.option("STREAMS")) {
        first = options.value();
      } else if (options.option("BLOCK")) {
        block = TimeoutArgument.millisArg(call, options.value());
      } else if (options.option("COUNT")) {
        count = Math.max(0, call.longArg(options.value()));
      } else if (options.option("MAXCOUNT")) {
        maxCount = positive(call, options.value(), MAXCOUNT);
      } else if (options.option("MAXSIZE")) {
        maxSize = positive(call, options.value(), MAXSIZE);
      } else if (options.option("GROUP", 2)) {
        requireGrouped(grouped, "GROUP");
        group = options.value();
      } else if (options.option("CLAIM")) {
        requireGrouped(grouped, "CLAIM");
        claim = call.longArg(options.value(), IDLE);
        if (claim < 0) {
          throw NEGATIVE_IDLE;
        }
      } else if (options.accept("NOACK")) {
        requireGrouped(grouped, "NOACK");
        noAck = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    firstKey = first;
    streams = (call.argc() - first) / 2;
    if (first == 0) {
      throw CommandError.SYNTAX;
    }
    if (maxCount < count) {
      throw MAXCOUNT_BELOW_COUNT;
    }
    if ((call.argc() - first) % 2 != 0) {
      throw unbalanced(call, grouped);
    }
    if (grouped && group == 0) {
      throw CommandError.of("ERR Missing GROUP option for XREADGROUP");
    }
  }

  private static long positive(Call call, int arg, CommandError otherwise) {
    long value = call.longArg(arg);
    if (value <= 0) {
      throw otherwise;
    }
    return value;
  }

  private static void requireGrouped(boolean grouped, String option) {
    if (!grouped) {
      throw CommandError.of(
          "ERR The "
              + option
              + " option is only supported by XREADGROUP. You called XREAD instead.");
    }
  }

  private static CommandError unbalanced(Call call, boolean grouped) {
    return CommandError.of(
        "ERR Unbalanced '"
            + call.spec().name().toLowerCase(Locale.ROOT)
            + "' list of streams: for each stream key an ID"
            + (grouped ? "" : ", '+',")
            + " or '"
            + (grouped ? '>' : '$')
            + "' must be specified.");
  }
}
