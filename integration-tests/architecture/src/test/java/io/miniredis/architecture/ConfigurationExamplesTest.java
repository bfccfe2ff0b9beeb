package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.acl.AclFile;
import io.miniredis.server.acl.InitialUsers;
import io.miniredis.server.acl.Users;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every block of configuration in the documentation loads as it stands, without a warning. */
class ConfigurationExamplesTest {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\\R(.*?)^ *```");
  private static final Set<String> DIRECTIVES =
      Set.of("user", "include", "rename-command", "loadmodule");

  /** The blocks that are marked {@code conf}, and plain ones in which a line names a setting. */
  static List<Named<String>> blocks() throws IOException {
    try (Stream<Path> docs = Files.walk(Repository.ROOT.resolve("docs"))) {
      List<Named<String>> blocks =
          Stream.concat(Stream.of(Repository.ROOT.resolve("README.md")), docs)
              .filter(page -> page.toString().endsWith(".md"))
              .flatMap(page ->
                  BLOCK
                      .matcher(Repository.read(page))
                      .results()
                      .filter(block -> isConfiguration(block.group(1), block.group(2)))
                      .map(block -> Named.of(page.toString(), block.group(2))))
              .toList();
      assertThat(blocks).hasSizeGreaterThanOrEqualTo(5);
      return blocks;
    }
  }

  private static boolean isConfiguration(String language, String text) {
    return language.equals("conf")
        || (language.matches("|text")
            && text.lines()
                .map(line -> line.strip().split(" ", 2)[0])
                .filter(word -> word.matches("[a-z0-9-]+")) // TIMEOUT is an option of a command
                .anyMatch(word -> Settings.find(word) != null || DIRECTIVES.contains(word)));
  }

  @ParameterizedTest
  @MethodSource("blocks")
  void theBlockLoads(String text, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("example.conf"), text);
    Config config = new Config();
    config.load(ConfigFile.read(file));
    Users users = AllCommands.offline(config, HeapLimits.ofWholeHeap()).engine().users();
    InitialUsers.load(config, users);

    assertThat(config.warnings()).isEmpty();
    if (config.directives().stream().allMatch(directive -> directive.name().equals("user"))) {
      assertThat(new AclFile(users, file).readValid(/* hasRequirepass= */ false).warnings())
          .isEmpty();
    }
  }
}
