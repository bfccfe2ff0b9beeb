package io.miniredis.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.wiring.AllCommands;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The usage of every command agrees with its other facts. */
class UsageTest {
  @Test
  void fitsTheArity() {
    List<String> wrong = new ArrayList<>();
    for (CommandSpec spec : specs()) {
      List<CommandArgument> arguments = UsageParser.arguments(spec);
      int least = least(arguments) + (spec.isSubcommand() ? 2 : 1);
      boolean open = arguments.stream().anyMatch(UsageTest::isOpen);
      boolean fits = spec.arity() == (open ? -least : least);
      // too low in Redis as well
      boolean isKnown =
          List.of("HOTKEYS START", "JSON.ARRAPPEND", "TS.CREATERULE", "TS.MRANGE", "TS.MREVRANGE")
              .contains(spec.name());
      if (!fits && !isKnown && !spec.usage().isEmpty()) {
        wrong.add(
            spec.name() + " " + spec.usage() + ": arity " + spec.arity() + ", usage " + least);
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void namesTheKeys() {
    List<String> wrong = new ArrayList<>();
    for (CommandSpec spec : specs()) {
      long specs = spec.keys().stream().filter(UsageTest::isNamed).count();
      if (specs > keySpecs(UsageParser.arguments(spec))) {
        wrong.add(spec.name() + " " + spec.usage() + ": has " + specs + " key specifications");
      }
    }
    assertThat(wrong).isEmpty();
  }

  /** Keys from patterns (SORT) are not part of the usage. */
  private static boolean isNamed(KeySpec key) {
    return key.isKey() && key.begin() != KeySpec.Begin.UNKNOWN;
  }

  private static int keySpecs(List<CommandArgument> arguments) {
    return arguments.stream()
        .mapToInt(a -> Math.max(a.keySpec() + 1, keySpecs(a.arguments())))
        .max()
        .orElse(0);
  }

  private static boolean isOpen(CommandArgument argument) {
    return argument.optional()
        || argument.multiple()
        || argument.arguments().stream().anyMatch(UsageTest::isOpen)
        || (argument.type() == CommandArgument.Type.ONEOF
            && argument.arguments().stream().mapToInt(UsageTest::least).distinct().count() > 1);
  }

  private static int least(List<CommandArgument> arguments) {
    return arguments.stream().mapToInt(UsageTest::least).sum();
  }

  private static int least(CommandArgument argument) {
    if (argument.optional()) {
      return 0;
    }
    int token = argument.token() == null ? 0 : 1;
    return token
        + switch (argument.type()) {
          case PURE_TOKEN -> 0;
          case ONEOF -> argument.arguments().stream().mapToInt(UsageTest::least).min().orElse(0);
          case BLOCK -> Math.max(1, least(argument.arguments())); // only options: one is required
          default -> 1;
        };
  }

  private static List<CommandSpec> specs() {
    return AllCommands.table().allRows().stream().map(CommandTable.Row::spec).toList();
  }
}
