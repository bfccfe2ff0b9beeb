package io.miniredis.it.conformance;

import static java.util.stream.Collectors.toMap;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.wiring.AllCommands;
import io.miniredis.testkit.Sample;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cases that write, for tests of the change log: those of {@code writes.case}, and the
 * conformance cases. Their replies do not matter to these tests.
 */
final class WriteCases {
  /** Commands that change no data, but on which later writes depend. */
  private static final Set<String> SETUP = Set.of("SELECT", "HIMPORT PREPARE", "SCRIPT LOAD");

  private static final Set<String> WITH_LUA_CODE = Set.of("EVAL", "FUNCTION LOAD");

  private static final Map<String, CommandSpec> SPECS =
      AllCommands.table().allRows().stream()
          .map(CommandTable.Row::spec)
          .collect(toMap(CommandSpec::name, spec -> spec));

  private static final List<Case> OWN_CASES =
      CaseFile.parse("writes", CommandCatalogue.rows("/writes.case"));
  static final List<Case> ALL = Stream.concat(OWN_CASES.stream(), conformanceCases()).toList();

  private WriteCases() {}

  /** All commands of the command table that may write. */
  static List<CommandSpec> commands() {
    return SPECS.values().stream().filter(WriteCases::isWrite).toList();
  }

  /** Leaves out cases that send without reading or need a running clock: some never end here. */
  private static Stream<Case> conformanceCases() {
    return CaseFiles.all().values().stream()
        .flatMap(List::stream)
        .filter(test -> test.steps().stream().noneMatch(step -> step instanceof Step.Send))
        .filter(test -> !test.needsRunningClock() && writes(test).findAny().isPresent());
  }

  static List<Case> sample() {
    return Stream.concat(OWN_CASES.stream(), Sample.of(conformanceCases())).toList();
  }

  static Stream<Step.Command> writes(Case test) {
    return test.steps().stream()
        .flatMap(step -> step instanceof Step.Command command ? Stream.of(command) : Stream.empty())
        .filter(WriteCases::mayWrite);
  }

  /** Lua code that does not use the API cannot write. Many cases have such code, some endless. */
  static boolean mayWrite(Step.Command command) {
    CommandSpec spec = spec(command.words());
    return spec != null
        && isWrite(spec)
        && (!WITH_LUA_CODE.contains(spec.name()) || command.text().contains("redis."));
  }

  /** Whether later writes of its case may depend on a command. */
  static boolean prepares(Step.Command command) {
    CommandSpec spec = spec(command.words());
    return spec != null && (SETUP.contains(spec.name()) || command.modifiers().save() != null);
  }

  static @Nullable CommandSpec spec(List<String> words) {
    String name = words.getFirst().toUpperCase(Locale.ROOT);
    String second = words.size() > 1 ? words.get(1).toUpperCase(Locale.ROOT) : "";
    return SPECS.getOrDefault(name + " " + second, SPECS.get(name));
  }

  static boolean isWrite(CommandSpec spec) {
    return spec.is(CommandFlag.WRITE) || spec.is(CommandFlag.MAY_REPLICATE);
  }
}
