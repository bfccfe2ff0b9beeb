package io.miniredis.server.testserver.command;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.faults.ConnectScope;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultScope;
import io.miniredis.server.faults.Faults;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Translates the arguments of TEST.FAULT to calls of {@link Faults}, which checks their values. */
final class FaultOptions {
  private enum Action {
    DELAY,
    ERROR,
    LOADING,
    READONLY,
    MASTERDOWN,
    DROPCOMMAND,
    DROPREPLY,
    CUTBEFORE,
    CUTAFTER,
    CUTREPLY,
    SLOWREPLY
  }

  private static final long MAX_MILLIS = Duration.ofDays(36_500).toMillis();

  private FaultOptions() {}

  /** Reads the arguments of TEST.FAULT REFUSE. */
  static Function<Faults, Fault> ofConnections(OptionReader args) {
    long count = count(args, "REFUSE");
    UnaryOperator<ConnectScope> chance =
        args.accept("PROBABILITY")
            ? probability(args, ConnectScope::probability, ConnectScope::probability)
            : scope -> scope;
    UnaryOperator<ConnectScope> optional =
        args.accept("OPTIONAL") ? ConnectScope::optional : scope -> scope;
    args.requireEnd();
    return faults -> optional.apply(chance.apply(faults.onConnect().times(count))).refuse();
  }

  /** Reads the arguments of TEST.FAULT ADD. The options may come before or after the action. */
  static Function<Faults, Fault> ofCommands(OptionReader args) {
    String names = args.next();
    Function<Faults, FaultScope> scope =
        faults -> names.equals("*") ? faults.onAny() : faults.on(names.split(",", -1));
    Function<FaultScope, Fault> action = null;
    while (args.hasNext()) {
      UnaryOperator<FaultScope> condition = condition(args);
      if (condition != null) {
        scope = scope.andThen(condition);
      } else if (action == null) {
        action = action(args);
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if (action == null) {
      throw CommandError.of("ERR the fault has no action, such as DELAY or ERROR");
    }
    return scope.andThen(action);
  }

  private static @Nullable UnaryOperator<FaultScope> condition(OptionReader args) {
    if (args.accept("KEY")) {
      String pattern = args.text("KEY");
      return scope -> scope.key(pattern);
    }
    if (args.accept("CLIENT")) {
      String pattern = args.text("CLIENT");
      return scope -> scope.client(pattern);
    }
    if (args.accept("USER")) {
      String name = args.text("USER");
      return scope -> scope.user(name);
    }
    if (args.accept("TIMES")) {
      long times = count(args, "TIMES");
      return scope -> scope.times(times);
    }
    if (args.accept("AFTER")) {
      long skipped = count(args, "AFTER");
      return scope -> scope.after(skipped);
    }
    if (args.accept("OPTIONAL")) {
      return FaultScope::optional;
    }
    return args.accept("PROBABILITY")
        ? probability(args, FaultScope::probability, FaultScope::probability)
        : null;
  }

  private interface Seeded<S> {
    S apply(S scope, double chance, long seed);
  }

  private static <S> UnaryOperator<S> probability(
      OptionReader args, BiFunction<S, Double, S> random, Seeded<S> seeded) {
    double chance = args.number("PROBABILITY");
    if (!args.accept("SEED")) {
      return scope -> random.apply(scope, chance);
    }
    long seed = args.integer("SEED", Long.MIN_VALUE, Long.MAX_VALUE);
    return scope -> seeded.apply(scope, chance, seed);
  }

  private static Function<FaultScope, Fault> action(OptionReader args) {
    Action action = args.accept(Action.values());
    if (action == null) {
      throw CommandError.SYNTAX;
    }
    return switch (action) {
      case DELAY -> {
        Duration time = millis(args, "DELAY");
        yield scope -> scope.delay(time);
      }
      case ERROR -> {
        String message = args.text("ERROR");
        yield scope -> scope.error(message);
      }
      case LOADING -> FaultScope::loading;
      case READONLY -> FaultScope::readOnly;
      case MASTERDOWN -> FaultScope::masterDown;
      case DROPCOMMAND -> FaultScope::dropCommand;
      case DROPREPLY -> FaultScope::dropReply;
      case CUTBEFORE -> FaultScope::cutBefore;
      case CUTAFTER -> FaultScope::cutAfter;
      case CUTREPLY -> {
        int bytes = bytes(args, "CUTREPLY");
        yield scope -> scope.cutReplyAfter(bytes);
      }
      case SLOWREPLY -> {
        int bytes = bytes(args, "SLOWREPLY");
        Duration pause = millis(args, "SLOWREPLY");
        yield scope -> scope.replySlowly(bytes, pause);
      }
    };
  }

  private static long count(OptionReader args, String option) {
    return args.integer(option, 0, Long.MAX_VALUE);
  }

  private static int bytes(OptionReader args, String option) {
    return (int) args.integer(option, 0, Integer.MAX_VALUE);
  }

  private static Duration millis(OptionReader args, String option) {
    return Duration.ofMillis(args.integer(option, 0, MAX_MILLIS));
  }
}
