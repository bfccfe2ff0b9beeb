package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Compares the commands of our server with {@code commands.tsv}, {@code commands-newer.tsv} (newer
 * than Redis 7.4), {@code commands-own.tsv} (in no Redis), and with the case files. Commands of
 * modules are compared with {@code commands-modules.tsv}. They need no case, since the real Redis
 * of the tests lacks most of them.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandCatalogueTest {
  private TestServer server;
  private final Map<String, CommandMetadata> registered = new TreeMap<>();
  private final Map<String, CommandMetadata> ofModules = new TreeMap<>();
  private final Map<String, String> since = new TreeMap<>();

  @BeforeAll
  void askTheServer() throws IOException {
    server = ServerPair.startOurs();
    try (RawConnection rawConnection = new RawConnection(server.port())) {

      for (Map.Entry<String, CommandMetadata> command :
          CommandCatalogue.of(rawConnection).entrySet()) {
        boolean isOfModule = command.getValue().flags().contains("module");
        (isOfModule ? ofModules : registered).put(command.getKey(), command.getValue());
        since.put(command.getKey(), since(rawConnection, command.getKey()));
      }
    }
  }

  @AfterAll
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  /**
   * Returns the version from COMMAND DOCS. The entry of a subcommand is inside that of its
   * container.
   */
  private static String since(RawConnection rawConnection, String name) throws IOException {
    String container = name.split("\\|")[0];
    List<Reply> docs = rawConnection.call("COMMAND", "DOCS", container).reply().list();
    Map<String, String> found = new HashMap<>();
    collectSince(docs, found);
    return found.getOrDefault(name, "(no COMMAND DOCS)");
  }

  private static void collectSince(List<Reply> docs, Map<String, String> found) {
    for (int i = 0; i + 1 < docs.size(); i += 2) {
      List<Reply> doc = docs.get(i + 1).list();
      for (int j = 0; j + 1 < doc.size(); j += 2) {
        if (doc.get(j).string().equals("since")) {
          found.put(docs.get(i).string(), doc.get(j + 1).string());
        } else if (doc.get(j).string().equals("subcommands")) {
          collectSince(doc.get(j + 1).list(), found);
        }
      }
    }
  }

  @Test
  void everyCommandHasTheMetadataOfTheTable() {
    Map<String, CommandMetadata> table =
        CommandCatalogue.rows().stream()
            .collect(
                Collectors.toMap(row -> CommandMetadata.ofRow(row).name(), CommandMetadata::ofRow));
    List<String> wrong = new ArrayList<>();
    registered.forEach((name, facts) -> {
      if (!facts.equals(table.get(name))) {
        wrong.add(name + "\n  ours : " + facts + "\n  table: " + table.get(name));
      }
    });
    assertThat(wrong).withFailMessage(() -> String.join("\n", wrong)).isEmpty();
  }

  @Test
  void everyCommandOfAModuleHasTheMetadataOfTheTable() {
    for (String row : CommandCatalogue.modules()) {
      String[] c = row.split("\t", -1);
      CommandMetadata ours = ofModules.get(CommandCatalogue.Row.of(row).fullName());
      if (ours != null) {
        assertThat(ours.arity()).as(c[0]).isEqualTo(c[3]);
        // a command locks all its keys, also those that Redis does not declare
        assertThat(ours.flags().replace(" movablekeys", ""))
            .as(c[0])
            .isEqualTo(c[4].replace(" movablekeys", ""));
        assertThat(ours.tips()).as(c[0]).isEqualTo(c[6]);
        if (!c[0].equals("FT.CONFIG") && !c[0].equals("FT.CURSOR")) { // containers run nothing
          assertThat(ours.acl().split(" ", -1)).as(c[0]).containsOnly(c[5].split(" ", -1));
        }
      }
    }
  }

  @Test
  void everyCommandHasTheVersionOfTheTable() {
    Map<String, String> table =
        CommandCatalogue.all()
            .map(CommandCatalogue.Row::of)
            .collect(Collectors.toMap(CommandCatalogue.Row::fullName, CommandCatalogue.Row::since));
    List<String> wrong = new ArrayList<>();
    since.forEach((name, version) -> {
      if (!version.equals(table.get(name))) {
        wrong.add(name + ": ours " + version + ", table " + table.get(name));
      }
    });
    assertThat(wrong).withFailMessage(() -> String.join("\n", wrong)).isEmpty();
  }

  @Test
  void everyCommandHasACase() {
    Set<String> lacking = new TreeSet<>(registered.keySet());
    lacking.removeAll(commandsOfTheCases());
    assertThat(lacking).as("commands without a case").isEmpty();
  }

  private static Set<String> commandsOfTheCases() {
    Set<String> out = new TreeSet<>();
    CaseFiles.all().values().stream()
        .flatMap(List::stream)
        .flatMap(test -> test.steps().stream())
        .forEach(step -> {
          List<String> words =
              switch (step) {
                case Step.Command command -> command.words();
                case Step.Send send -> send.words();
                case Step.Waits waits -> waits.words();
                default -> List.of();
              };
          if (!words.isEmpty()) {
            out.add(words.get(0).toLowerCase(Locale.ROOT));
            out.add(
                words.stream().limit(2).collect(Collectors.joining("|")).toLowerCase(Locale.ROOT));
          }
        });
    return out;
  }
}
