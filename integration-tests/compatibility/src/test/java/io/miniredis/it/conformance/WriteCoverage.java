package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.spec.CommandSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The forms in which a group has logged each write of the command table. It is complete when each
 * was logged alone, in a transaction, and in a large form: with long keys, if it has keys.
 */
final class WriteCoverage {
  /** In the order in which a case runs them. */
  enum Form {
    ALONE,
    IN_A_TRANSACTION,
    LONG_KEYS,
    LONG_VALUE,
    MANY_ELEMENTS
  }

  /** The commands that a replication group never logs, with the reasons. */
  private static final Map<String, String> NOT_LOGGED =
      Map.of(
          "PUBLISH", "its message is no part of the data",
          "SPUBLISH", "its message is no part of the data",
          "FT.CONFIG SET", "changes a setting of one server",
          "TRIMSLOTS", "needs a cluster");

  /** The commands that take nothing but keywords and numbers. */
  private static final Set<String> NEVER_LARGE =
      Set.of("FLUSHALL", "FLUSHDB", "SWAPDB", "FUNCTION FLUSH");

  /** For a form that a command may not have, such as a long value of INCR. */
  private static final int MAX_ATTEMPTS = 2;

  private record Entry(Form form, String command) {}

  private final int featureVersion;
  private final Set<Entry> logged = new HashSet<>();
  private final Map<Entry, Integer> attempts = new HashMap<>();

  WriteCoverage(int featureVersion) {
    this.featureVersion = featureVersion;
  }

  void record(Form form, Step.Command write, boolean isLogged) {
    Entry entry = new Entry(form, WriteCases.spec(write.words()).name());
    attempts.merge(entry, 1, Integer::sum);
    if (isLogged) {
      logged.add(entry);
    }
  }

  /** Whether completeness still needs a write in this form. */
  boolean needs(Form form, Step.Command write) {
    CommandSpec spec = WriteCases.spec(write.words());
    return isExpected(spec)
        && switch (form) {
          // A transaction counts only for a step that was logged alone.
          case ALONE, IN_A_TRANSACTION ->
              !has(Form.ALONE, spec) || !has(Form.IN_A_TRANSACTION, spec);
          case LONG_KEYS -> spec.hasKeys() && !isLarge(spec);
          case LONG_VALUE, MANY_ELEMENTS -> !spec.hasKeys() && !isLarge(spec);
        };
  }

  /** As {@link #needs}, and also for the large forms that a command with keys may have. */
  boolean wants(Form form, Step.Command write) {
    CommandSpec spec = WriteCases.spec(write.words());
    boolean mayExist =
        switch (form) {
          case LONG_VALUE -> LargeWrites.mayHaveAValue(write.words(), spec.hasKeys());
          case MANY_ELEMENTS -> spec.usage().contains("...");
          default -> false;
        };
    return needs(form, write)
        || (mayExist
            && !has(form, spec)
            && attempts.getOrDefault(new Entry(form, spec.name()), 0) < MAX_ATTEMPTS);
  }

  void assertComplete() {
    for (Form form : List.of(Form.ALONE, Form.IN_A_TRANSACTION)) {
      assertThat(missing(spec -> has(form, spec)))
          .as("writes that no case has logged %s: add one to writes.case", form)
          .isEmpty();
    }
    assertThat(missing(this::isLarge))
        .as("writes that no case has logged with large arguments: add one to writes.case")
        .isEmpty();
  }

  private List<String> missing(Predicate<CommandSpec> isCovered) {
    return WriteCases.commands().stream()
        .filter(spec -> isExpected(spec) && !isCovered.test(spec))
        .map(CommandSpec::name)
        .sorted()
        .toList();
  }

  private boolean isExpected(CommandSpec spec) {
    return spec.featureVersion() <= featureVersion && !NOT_LOGGED.containsKey(spec.name());
  }

  private boolean isLarge(CommandSpec spec) {
    return NEVER_LARGE.contains(spec.name())
        || has(Form.LONG_KEYS, spec)
        || (!spec.hasKeys()
            && Stream.of(Form.LONG_VALUE, Form.MANY_ELEMENTS).anyMatch(form -> has(form, spec)));
  }

  private boolean has(Form form, CommandSpec spec) {
    return logged.contains(new Entry(form, spec.name()));
  }
}
