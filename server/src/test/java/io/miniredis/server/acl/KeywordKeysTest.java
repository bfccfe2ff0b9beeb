package io.miniredis.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.wiring.AllCommands;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The check of permissions and the command agree on keys that options introduce, also if an option
 * is repeated, or a key has the name of one. All short sequences of options are tried.
 */
class KeywordKeysTest {
  private static final CommandTable TABLE = AllCommands.table();
  private static final int MAX_SEQUENCES = 5000; // of one length

  /**
   * @param setup creates "ok", and "secret" with the content "hidden"
   * @param words the alphabet of the arguments after the command's beginning
   * @param probe a command that shows the keys that "ok" is linked to
   */
  private record Case(String beginning, String setup, String words, String probe) {
    Case(String beginning, String setup, String words) {
      this(beginning, setup, words, "PING");
    }

    /** JSON is in an extension. */
    boolean exists() {
      return TABLE.allRows().stream().anyMatch(row -> row.spec().fullName().equals(name()));
    }

    String name() {
      return beginning.split(" ", 2)[0].toLowerCase(Locale.ROOT);
    }
  }

  static Stream<Case> cases() {
    String geo = "GEOADD ok 0 0 m; SET secret hidden";
    String stream = "XADD secret 1 f hidden; XGROUP CREATE secret g 0";
    String queue = "Q.PUT ok a; Q.PUT secret hidden ID j";
    return Stream.of(
            new Case("GEORADIUS ok 0 0 1 km", geo, "STORE STOREDIST"),
            new Case("GEORADIUSBYMEMBER ok m 1 km", geo, "STORE STOREDIST"),
            new Case("SORT ok", "RPUSH ok 1; SET secret hidden", "STORE BY GET"),
            new Case("XREAD", stream, "STREAMS COUNT 0"),
            new Case("XREADGROUP GROUP g STREAMS", stream, "STREAMS NOACK >"),
            new Case("MIGRATE localhost 0  0 1", "SET secret hidden", "KEYS AUTH AUTH2"),
            new Case("Q.CREATE ok", queue, "DEADLETTER LEASE 1", "Q.INFO ok"),
            new Case("Q.ALTER ok", queue, "DEADLETTER LEASE 1", "Q.INFO ok"),
            new Case("Q.GET ok", queue, "NOWAIT COUNT 1"),
            new Case(
                "Q.GATHER ok j s DELIVERY 7 INTO ok VALUES 0 INTO",
                queue + "; Q.PUT ok a ID j; Q.APPLY ok DELIVERTO c 1 4102444800000 7 j",
                "INTO VALUES 0 1",
                "Q.STEPS ok j"),
            new Case("JSON.DEBUG", "SET secret hidden", "MEMORY HELP"))
        .filter(Case::exists);
  }

  @Test
  void everyCommandWithSuchKeysHasACase() {
    List<String> tested = cases().map(Case::name).toList();
    assertThat(TABLE.allRows())
        .filteredOn(row -> row.spec().keys().stream().anyMatch(KeywordKeysTest::dependsOnOptions))
        .map(row -> row.spec().fullName())
        .containsExactlyInAnyOrderElementsOf(tested);
  }

  private static boolean dependsOnOptions(KeySpec key) {
    return key.keyword() != null || !key.options().isEmpty();
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Tag("slow")
  void noSequenceOfOptionsReachesAForbiddenKey(Case each) {
    LocalEngine local = new LocalEngine();
    LocalEngine.Client admin = local.client();
    admin.send("ACL SETUSER u on nopass +@all ~ok ~[A-Z0-9>]* ~");
    prepare(admin, each);
    LocalEngine.Client user = local.client();
    assertThat(user.send("AUTH u any")).isEqualTo("+OK");
    String digest = admin.send("DEBUG DIGEST-VALUE secret");
    List<String> words = List.of((each.words + " ok secret").split(" "));
    List<String> commands = List.of(each.beginning);
    while (commands.size() * words.size() <= MAX_SEQUENCES) {
      commands = commands.stream().flatMap(c -> words.stream().map(w -> c + " " + w)).toList();
      for (String command : commands) {
        long changes = local.engine.changes();
        user.send("MULTI"); // so that nothing blocks
        String reply = user.send(command) + user.send("EXEC") + admin.send(each.probe);
        assertThat(reply)
            .as(command)
            .doesNotContain("hidden", "internal error", "IOERR", "WRONGTYPE", " secret ");
        assertThat(admin.send("DEBUG DIGEST-VALUE secret")).as(command).isEqualTo(digest);
        if (local.engine.changes() != changes) {
          prepare(admin, each);
        }
      }
    }
    local.close();
  }

  private static void prepare(LocalEngine.Client admin, Case each) {
    for (String command : ("DEL ok secret; " + each.setup).split("; ", -1)) {
      assertThat(admin.send(command)).doesNotStartWith("-");
    }
  }
}
