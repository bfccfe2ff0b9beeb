package io.miniredis.it.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.conformance.CompatibilityNote.Kind;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks that the generated page matches the commands of the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompatibilityDocTest {
  /** The script that regenerates the page. */
  static final String COMMAND = "docs/regenerate";

  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));

  private final List<CompatibilityNote> notes = CompatibilityNote.all();
  private Set<String> there = Set.of();

  @BeforeAll
  void askTheServer() throws IOException {
    try (TestServer server = ServerPair.startOurs();
        RawConnection rawConnection = new RawConnection(server.port())) {
      there = Set.copyOf(CommandCatalogue.of(rawConnection).keySet());
    }
  }

  @Test
  void theDocumentationIsUpToDate() throws IOException {
    assertUpToDate(
        ROOT.resolve("docs/reference/compatibility.md"),
        new CompatibilityDoc(new CommandReference()).text());
  }

  /** Compares a generated page with its file. With {@code -Ddocs=write}, it writes that first. */
  static void assertUpToDate(Path file, String text) throws IOException {
    if ("write".equals(System.getProperty("docs"))) {
      Files.writeString(file, text);
    }
    assertThat(file).as("stale, run %s", COMMAND).exists().content(UTF_8).isEqualTo(text);
  }

  @Test
  void everyCommandHasAConstantWithItsFullName() throws IOException {
    assertThat(CommandSources.find(ROOT).keySet())
        .map(name -> name.toLowerCase(Locale.ROOT).replace(' ', '|'))
        .containsAll(there);
  }

  @Test
  void everyCommandThatTheServerLacksHasAReason() {
    Set<String> reasons = noted(Kind.NEVER);
    assertThat(CommandCatalogue.all().map(CommandCatalogue.Row::of))
        .filteredOn(row -> !there.contains(row.fullName()))
        .allMatch(row -> reasons.contains(row.fullName()) || reasons.contains("@" + row.group()));
  }

  @Test
  void notesAreAboutCommandsThatThereAre() {
    Set<String> known =
        CommandCatalogue.all()
            .map(line -> line.split("\t"))
            .flatMap(row -> Stream.of(row[0], "@" + row[1]))
            .collect(Collectors.toSet());
    assertThat(notes)
        .extracting(CompatibilityNote::command)
        .allMatch(name -> name.equals("*") || known.contains(name));
  }

  @Test
  void notesStandInTheOrderOfTheirCommands() {
    assertThat(notes).extracting(CompatibilityNote::command).isSorted();
  }

  @Test
  void permanentlyUnsupportedCommandsAreMissing() {
    assertThat(notes)
        .filteredOn(note -> note.kind() == Kind.NEVER)
        .extracting(note -> note.command().toLowerCase(Locale.ROOT).replace(' ', '|'))
        .doesNotContainAnyElementsOf(there);
  }

  @Test
  void commandsWithADocumentedDifferenceExist() {
    assertThat(notes)
        .filteredOn(note -> note.kind() != Kind.NEVER && !note.command().matches("[*@].*"))
        .extracting(note -> note.command().toLowerCase(Locale.ROOT).replace(' ', '|'))
        .isSubsetOf(there);
  }

  @Test
  void everyCaseThatDiffersHasANote() {
    Set<String> differing = filesOfCases(test -> !test.differs().isEmpty());
    differing.removeAll(names(CommandCatalogue.own()));
    assertThat(differing).isSubsetOf(noted(Kind.DIFFERS));
  }

  @Test
  void everyOptionOfANewerRedisHasANote() {
    Set<String> newer = names(CommandCatalogue.newer());
    newer.addAll(names(CommandCatalogue.own()));
    Set<String> options =
        filesOfCases(test ->
            !test.since().isEmpty()
                && Programs.compareVersions(RealRedis.REFERENCE, test.since()) < 0
                && Collections.disjoint(commands(test), newer));
    options.removeAll(newer);
    assertThat(options).isSubsetOf(noted(Kind.NEWER));
  }

  private static Set<String> names(List<String> rows) {
    return rows.stream()
        .map(line -> line.split("\t")[0].toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /** Returns the names of the commands that a case sends. */
  private static Set<String> commands(Case test) {
    return test.steps().stream()
        .filter(Step.Command.class::isInstance)
        .map(step -> ((Step.Command) step).words().get(0).toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  private Set<String> noted(Kind kind) {
    return notes.stream()
        .filter(note -> note.kind() == kind)
        .map(note -> note.command().toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  /** Returns the names of the files with such a case, without their group: {@code set}. */
  private static Set<String> filesOfCases(Predicate<Case> which) {
    return CaseFiles.all().values().stream()
        .flatMap(List::stream)
        .filter(which)
        .map(test -> test.file().substring(test.file().indexOf('/') + 1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
