package io.miniredis.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;

/** Base class for tests of permissions for keys that a command reaches through a link. */
public abstract class LinkedKeysTest extends LineTest {
  private static final String DENIED = "NOPERM No permissions to access a key";

  /** Runs commands, separated by semicolons, with all permissions. */
  protected final void prepare(String commands) {
    for (String command : commands.split("; ", -1)) {
      assertThat(send(command)).as(command).doesNotStartWith("-");
    }
  }

  /** Returns a client of a user with all commands, and these rules. */
  protected final TestClient user(String rules) {
    prepare("ACL SETUSER u reset on nopass +@all " + rules);
    TestClient user = server.client();
    user.send("AUTH", "u", "any");
    return user;
  }

  /**
   * Checks that a command changes nothing for a user with too few patterns: alone, in a transaction
   * and in a script. A selector without the command does not help; one more pattern does.
   */
  protected final void assertNeeds(String patterns, String missing, String key, String... command) {
    assertDenied(user(patterns + " (+ping ~*)"), DENIED, "key", key, command);
    assertThat(user(patterns + " " + missing).send(command))
        .doesNotStartWith("-")
        .doesNotContain(DENIED);
  }

  /** Checks that a command is denied and logged, alone, in a transaction and in a script. */
  protected final void assertDenied(
      TestClient user, String error, String reason, String object, String... command) {
    String digest = send("DEBUG DIGEST");
    assertThat(user.send(command)).contains(error);
    assertLogged(reason, "toplevel", object);
    user.send("MULTI");
    assertThat(user.send(command)).isEqualTo("+QUEUED");
    assertThat(user.send("EXEC")).contains(error);
    assertLogged(reason, "multi", object);
    List<String> script = new ArrayList<>(List.of("EVAL", "return redis.call(unpack(ARGV))", "0"));
    script.addAll(List.of(command));
    assertThat(user.send(script.toArray(String[]::new))).contains(error);
    assertLogged(reason, "lua", object);
    assertThat(send("DEBUG DIGEST")).isEqualTo(digest);
  }

  private void assertLogged(String reason, String context, String object) {
    assertThat(send("ACL LOG 1"))
        .contains("reason " + reason + " context " + context + " object " + object + " ");
  }
}
