package io.miniredis.server.command.server;

import io.miniredis.server.engine.client.UnknownCommandErrors;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The changes in {@code history.txt} that have allowed more without adding an option. */
final class FormerLimits {
  /**
   * A limit of commands.
   *
   * @param until the version that has lifted it
   * @param commands full names, with commas between them
   * @param error returns the error line for a call that exceeds it
   */
  record Limit(
      String until,
      String commands,
      Predicate<Arguments> isExceeded,
      Function<Arguments, String> error) {
    boolean appliesTo(String fullName) {
      return List.of(commands.split(",")).contains(fullName);
    }
  }

  static final String INVALID_ID = "ERR Invalid stream ID specified as stream command argument";

  private static final String UNIT = "ERR unsupported unit provided. please use m, km, ft, mi";
  private static final String SYNTAX = CommandError.SYNTAX.line();
  private static final Function<Arguments, String> ARGUMENT_COUNT =
      UnknownCommandErrors::subcommandBefore7;

  static final List<Limit> ALL =
      List.of(
          limit(
              "6.0.0",
              "blpop,brpop,brpoplpush,bzpopmax,bzpopmin",
              call -> !call.arg(call.argc() - 1).isLong(),
              "ERR timeout is not an integer or out of range"),
          limit(
              "6.2.0",
              "hello",
              call -> call.argc() == 1,
              "ERR wrong number of arguments for 'hello' command"),
          limit("6.2.0", "xrange,xrevrange", call -> any(call, 2, 4, "\\(.*"), INVALID_ID),
          limit("6.2.0", "xpending", call -> any(call, 3, 5, "\\(.*"), INVALID_ID),
          aclRules("6.2.0", "&.*|(?i)(all|reset)channels"),
          aclRules("7.0.0", "[%(].*|(?i)clearselectors"),
          new Limit("7.0.0", "config|get", call -> call.argc() > 3, ARGUMENT_COUNT),
          new Limit("7.0.0", "config|set", call -> call.argc() > 4, ARGUMENT_COUNT),
          limit("7.0.0", "info", call -> call.argc() > 2, SYNTAX),
          limit(
              "7.0.0",
              "set",
              call -> any(call, 3, call.argc(), "(?i)NX") && any(call, 3, call.argc(), "(?i)GET"),
              SYNTAX),
          limit("7.0.0", "xadd", call -> word(call, idOfXadd(call)).endsWith("-*"), INVALID_ID),
          limit("7.0.0", "georadius,georadius_ro", call -> isUpperUnit(call, 5), UNIT),
          limit(
              "7.0.0",
              "georadiusbymember,georadiusbymember_ro",
              call -> isUpperUnit(call, 4),
              UNIT),
          limit("7.0.0", "geosearch,geosearchstore", FormerLimits::hasUpperShapeUnit, UNIT));

  private FormerLimits() {}

  private static Limit limit(
      String until, String commands, Predicate<Arguments> isExceeded, String error) {
    return new Limit(until, commands, isExceeded, call -> error);
  }

  private static Limit aclRules(String until, String regex) {
    Function<Arguments, String> rule =
        call ->
            IntStream.range(3, call.argc())
                .mapToObj(i -> word(call, i))
                .filter(word -> word.matches(regex))
                .findFirst()
                .orElse("");
    return new Limit(
        until,
        "acl|setuser",
        call -> !rule.apply(call).isEmpty(),
        call -> "ERR Error in ACL SETUSER modifier '" + rule.apply(call) + "': Syntax error");
  }

  /** The index of the id: the first word after the key that is not an option or threshold. */
  private static int idOfXadd(Arguments call) {
    int i = 2;
    while (word(call, i).matches("(?i)NOMKSTREAM|MAXLEN|MINID|LIMIT")) {
      i += call.argIs(i, "NOMKSTREAM") ? 1 : word(call, i + 1).matches("[=~]") ? 3 : 2;
    }
    return i;
  }

  private static boolean hasUpperShapeUnit(Arguments call) {
    return IntStream.range(2, call.argc())
        .anyMatch(i ->
            (call.argIs(i, "BYRADIUS") && isUpperUnit(call, i + 2))
                || (call.argIs(i, "BYBOX") && isUpperUnit(call, i + 3)));
  }

  private static boolean isUpperUnit(Arguments call, int index) {
    String unit = word(call, index);
    return unit.matches("(?i)m|km|ft|mi") && !unit.matches("[a-z]+");
  }

  private static boolean any(Arguments call, int from, int to, String regex) {
    return IntStream.range(from, to).anyMatch(i -> word(call, i).matches(regex));
  }

  /** An argument; empty if the call is shorter. */
  private static String word(Arguments call, int index) {
    return index < call.argc() ? call.arg(index).toString() : "";
  }
}
