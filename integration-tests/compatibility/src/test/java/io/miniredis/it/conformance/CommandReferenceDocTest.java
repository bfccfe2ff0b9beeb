package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The command reference is complete and up to date, and its examples work. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class CommandReferenceDocTest {
  private static final Pattern COMPLETE =
      Pattern.compile(
          "(?sm)^\\*\\*Reply:\\*\\*\\s+[^*\\s].*^\\*\\*Errors:\\*\\*\\s+[^*\\s].*^\\*\\*Example");

  private final CommandReference reference = new CommandReference();

  CommandReferenceDocTest() throws IOException {}

  @Test
  void thePagesAreUpToDate() throws IOException {
    Map<String, String> files = reference.files();
    for (Map.Entry<String, String> page : files.entrySet()) {
      CompatibilityDocTest.assertUpToDate(
          CommandReference.DIRECTORY.resolve(page.getKey()), page.getValue());
    }
    assertThat(CommandReference.DIRECTORY.toFile().list())
        .containsExactlyInAnyOrderElementsOf(files.keySet());
  }

  @Test
  void everyCommandOfTheServerHasAnEntryWithItsOwnAnchor() throws IOException {
    List<CommandSpec> entries =
        CommandReference.PAGES.stream().flatMap(reference::commands).toList();
    try (TestServer server = ServerPair.startOurs();
        RawConnection connection = new RawConnection(server.port())) {
      assertThat(entries)
          .map(CommandSpec::fullName)
          .containsExactlyInAnyOrderElementsOf(CommandCatalogue.of(connection).keySet());
    }
    assertThat(entries).map(spec -> CommandReference.anchor(spec.name())).doesNotHaveDuplicates();
  }

  @Test
  void everyOwnCommandHasItsReplyItsErrorsAndAnExample() {
    assertThat(reference.ownCommands())
        .isNotEmpty()
        .filteredOn(spec -> !COMPLETE.matcher(reference.textByHand(spec)).find())
        .map(CommandSpec::name)
        .as("entries of docs/commands without **Reply:**, **Errors:** and **Example**")
        .isEmpty();
  }

  Stream<Named<CommandSpec>> commandsOfOneServer() {
    return reference
        .ownCommands()
        .filter(spec -> spec.group() != CommandGroup.CLUSTER)
        .map(spec -> Named.of(spec.name(), spec));
  }

  /** The clock is frozen, so that no lease or delay ends while the example runs. */
  @ParameterizedTest
  @MethodSource("commandsOfOneServer")
  void theExampleWorksOnAnEmptyServer(CommandSpec spec, @TempDir Path directory) {
    CommandExample example = CommandExample.of(spec.name(), reference.textByHand(spec));
    try (MiniRedis server =
        MiniRedis.builder()
            .config("dir", directory.toString())
            .config("save", "")
            .config("enable-test-commands", "yes")
            .journal()
            .start()) {
      if (spec.group() == CommandGroup.QUEUE) {
        server.clock().freeze();
      }
      example.assertWorks(server.port());
    }
  }

  /** These examples can be repeated, so they may wait for a member that is behind. */
  @Test
  void theExamplesOfClusterCommandsWorkInAReplicationGroup() {
    try (EmbeddedReplicationGroup group = MiniRedis.replicationGroup(3).start()) {
      reference
          .ownCommands()
          .filter(spec -> spec.group() == CommandGroup.CLUSTER)
          .map(spec -> CommandExample.of(spec.name(), reference.textByHand(spec)))
          .forEach(example -> awaitSuccess(example, group.node(0).port()));
    }
  }

  private static void awaitSuccess(CommandExample example, int port) {
    AtomicReference<AssertionError> last = new AtomicReference<>();
    try {
      Await.until(
          "the example works",
          () -> {
            last.set(catchThrowableOfType(AssertionError.class, () -> example.assertWorks(port)));
            return last.get() == null;
          });
    } catch (AssertionError timeout) {
      throw Objects.requireNonNullElse(last.get(), timeout);
    }
  }
}
