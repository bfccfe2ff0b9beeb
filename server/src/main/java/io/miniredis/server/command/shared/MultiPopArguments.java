package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;

/**
 * The arguments that LMPOP, ZMPOP and their blocking forms share: {@code numkeys key [key ...] end
 * [COUNT count]}.
 */
public final class MultiPopArguments {
  private static final CommandError NUMKEYS =
      CommandError.of("ERR numkeys should be greater than 0");
  private static final CommandError COUNT = CommandError.of("ERR count should be greater than 0");

  private MultiPopArguments() {}

  /**
   * The index of the argument after the keys, which names the end to pop from.
   *
   * @param numkeys the index of the argument with the number of keys that follow it
   * @throws CommandError if the number of keys is not a positive integer, or leaves no argument
   *     behind
   */
  public static int afterKeys(Call call, int numkeys) {
    long keys = call.longArg(numkeys, 1, Long.MAX_VALUE, NUMKEYS);
    if (keys > call.argc() - numkeys - 2) {
      throw CommandError.SYNTAX;
    }
    return numkeys + 1 + (int) keys;
  }

  /**
   * The number of elements to pop: the value of COUNT, or 1.
   *
   * @param options the index of the argument beyond the end
   */
  public static long count(Call call, int options) {
    int argc = call.argc();
    if (argc <= options) {
      return 1;
    }
    if (argc == options + 1 || !call.argIs(options, "COUNT")) {
      throw CommandError.SYNTAX;
    }
    long count = countArg(call, options + 1);
    if (argc > options + 2) {
      throw CommandError.SYNTAX;
    }
    return count;
  }

  /**
   * Parses a number of elements.
   *
   * @throws CommandError if it is not a positive number
   */
  public static long countArg(Call call, int arg) {
    return call.longArg(arg, 1, Long.MAX_VALUE, COUNT);
  }
}
