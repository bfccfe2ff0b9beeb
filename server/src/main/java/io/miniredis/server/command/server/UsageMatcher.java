package io.miniredis.server.command.server;

import io.miniredis.server.engine.spec.Arguments;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the arguments of a usage line that a call uses, so that a key or value named like an option
 * is not taken for it. Adjacent options may come in any order. It does not validate the call.
 */
final class UsageMatcher {
  private final Arguments call;
  private final Set<String> used = new HashSet<>();
  private int at;
  private long numkeys = Long.MAX_VALUE;

  private UsageMatcher(Arguments call, int first) {
    this.call = call;
    this.at = first;
  }

  /**
   * Returns the tokens of the used arguments, and the names of those without a token.
   *
   * @param first the index of the call's first argument after its name
   */
  static Set<String> used(List<CommandArgument> usage, Arguments call, int first) {
    UsageMatcher matcher = new UsageMatcher(call, first);
    matcher.sequence(usage);
    return matcher.used;
  }

  private void sequence(List<CommandArgument> arguments) {
    int i = 0;
    while (i < arguments.size() && at < call.argc()) {
      int end = i;
      while (end < arguments.size() && isOption(arguments.get(end))) {
        end++;
      }
      if (end > i) {
        options(arguments.subList(i, end));
        i = end;
        continue;
      }
      CommandArgument argument = arguments.get(i++);
      long required =
          arguments.subList(i, arguments.size()).stream().filter(a -> !a.optional()).count();
      if (!argument.optional() || call.argc() - at > required) {
        take(argument);
      }
    }
  }

  private void options(List<CommandArgument> options) {
    List<CommandArgument> open = new ArrayList<>(options);
    for (int before = -1; before != at; ) {
      before = at;
      open.stream()
          .filter(this::isNext)
          .findFirst()
          .ifPresent(option -> {
            take(option);
            if (!option.optional()) {
              open.remove(option);
            }
          });
    }
  }

  /** Whether an argument always begins with a token. */
  private static boolean isOption(CommandArgument argument) {
    return argument.token() != null
        || (!argument.arguments().isEmpty()
            && beginnings(argument).stream().allMatch(UsageMatcher::isOption));
  }

  /** Whether the next word is a token with which an argument can begin. */
  private boolean isNext(CommandArgument argument) {
    return argument.token() == null
        ? beginnings(argument).stream().anyMatch(this::isNext)
        : at < call.argc() && call.argIs(at, argument.token());
  }

  /** The parts with which an argument can begin. */
  private static List<CommandArgument> beginnings(CommandArgument argument) {
    List<CommandArgument> parts = argument.arguments();
    if (argument.type() == CommandArgument.Type.ONEOF) {
      return parts;
    }
    long optional = parts.stream().takeWhile(CommandArgument::optional).count();
    return parts.stream().limit(optional + 1).toList();
  }

  private void take(CommandArgument argument) {
    used.add(argument.token() == null ? argument.name() : argument.token());
    at += argument.token() == null ? 0 : 1;
    switch (argument.type()) {
      case PURE_TOKEN -> {}
      case BLOCK -> sequence(argument.arguments());
      case ONEOF ->
          argument.arguments().stream()
              .filter(this::isNext)
              .findFirst()
              .or(() -> argument.arguments().stream().filter(a -> !isOption(a)).findFirst())
              .ifPresent(this::take);
      default -> values(argument);
    }
  }

  private void values(CommandArgument argument) {
    if (!argument.multiple() || argument.multipleToken()) {
      if (argument.name().equals("numkeys") && at < call.argc() && call.arg(at).isLong()) {
        numkeys = Math.max(0, call.arg(at).asLong());
      }
      at++;
    } else if (argument.type() == CommandArgument.Type.INTEGER) {
      while (at < call.argc() && call.arg(at).isDouble()) {
        at++;
      }
    } else {
      at += (int) Math.min(numkeys, Math.max(0, call.argc() - at));
    }
  }
}
