package io.miniredis.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code requirepass} protects the server wherever it is set, and what the server saves starts
 * again, without the users that were deleted and the passwords that were revoked.
 */
@Tag("slow")
class SavedUsersTest {
  private static final String OK = "+OK";
  private static final String OPEN = "default on nopass ~* &* +@all";

  enum Source {
    FILE,
    INCLUDE,
    ARGUMENT,
    INCLUDE_ARGUMENT,
    ENVIRONMENT,
    /** The ACL file for a user, and a password file for {@code requirepass}. */
    OWN_FILE
  }

  @TempDir private Path directory;
  private final List<String> args = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private MiniRedis server;
  private TestClient admin;

  @BeforeEach
  void createTheFile() throws IOException {
    args.add(append("redis.conf", "# settings").toString());
  }

  @AfterEach
  void stop() {
    if (server != null) {
      admin.close();
      server.close();
    }
    TestLogs.takeWarnings();
  }

  private Path append(String name, String line) throws IOException {
    return Files.write(
        directory.resolve(name),
        List.of(line),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private void define(Source source, String name, String value) throws IOException {
    String line = name + " " + value;
    switch (source) {
      case FILE -> append("redis.conf", line);
      case INCLUDE ->
          append(
              "redis.conf",
              "include " + ArgumentSplitter.quoted(append(name + ".conf", line).toString()));
      case ARGUMENT -> args.add("--" + line);
      case INCLUDE_ARGUMENT ->
          args.addAll(List.of("--include", append(name + ".conf", line).toString()));
      case ENVIRONMENT ->
          environment.put(
              name.equals("user") ? "MINI_REDIS_USER" : "MINI_REDIS_REQUIREPASS", value);
      case OWN_FILE -> {
        if (name.equals("user")) {
          args.addAll(List.of("--aclfile", append("users.acl", line).toString()));
        } else {
          environment.put("MINI_REDIS_REQUIREPASS_FILE", append("secret", value).toString());
        }
      }
    }
  }

  /** Starts or restarts the server, and signs in with the password {@code pw} if it takes that. */
  private void start() {
    stop();
    Config config = CommandLine.parse(args).configure(InputStream.nullInputStream(), environment);
    server =
        EngineAccess.builder(config)
            .port(0)
            .config("save", "")
            .config("dir", directory.toString())
            .start();
    admin = new TestClient("127.0.0.1", server.port());
    admin.send("AUTH", "pw");
  }

  private String send(String command) {
    return admin.send(command.split(" ", -1));
  }

  private boolean isOpen() {
    try (TestClient stranger = new TestClient("127.0.0.1", server.port())) {
      return stranger.send("PING").equals("+PONG");
    }
  }

  private void assertStartFails() {
    assertThatThrownBy(this::start)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("'nopass'", "requirepass", "Remove this definition");
  }

  // ---- the start

  @ParameterizedTest
  @EnumSource
  void anOpenDefaultUserFromAnySourceStopsTheStart(Source source) throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(source, "user", OPEN);
    assertStartFails();
  }

  @ParameterizedTest
  @EnumSource
  void soDoesRequirepassFromAnySource(Source source) throws IOException {
    define(source, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "default on nopass +ping");
    assertStartFails();
  }

  @Test
  void andThePasswordOfTheBuilder() {
    assertThatThrownBy(
            () -> MiniRedis.builder().password("pw").config("user " + OPEN).start().close())
        .hasMessageContaining("requirepass would not protect the server");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default on >other >pw",
        "default off nopass",
        "default off >other",
        "default on nopass >pw"
      })
  void aDefaultUserThatIsDisabledOrAcceptsRequirepassStarts(String user) throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.INCLUDE, "user", OPEN);
    define(Source.ARGUMENT, "user", user);
    start();
    assertThat(isOpen()).isFalse();
  }

  @Test
  void anEmptyRequirepassIsNone() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.ARGUMENT, "requirepass", "''");
    define(Source.FILE, "user", OPEN);
    start();
    assertThat(isOpen()).isTrue();
  }

  @Test
  void anEmptyVariableLeavesThePasswordOfTheFile() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.ENVIRONMENT, "requirepass", "");
    start();
    assertThat(isOpen()).isFalse();
    assertThat(send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aclLoadDoesNotOpenTheServer() throws IOException {
    define(Source.OWN_FILE, "user", OPEN);
    start();
    assertThat(send("ACL LOAD")).isEqualTo(OK);
    assertThat(send("CONFIG SET requirepass pw")).isEqualTo(OK);

    assertThat(send("ACL LOAD")).contains("users.acl:1: the default user has 'nopass'");
    assertThat(isOpen()).isFalse();
  }

  // ---- setting a password

  @ParameterizedTest
  @EnumSource(names = {"FILE", "INCLUDE"})
  void aRewriteSavesTheFirstPassword(Source source) throws IOException {
    define(source, "user", OPEN);
    start();
    assertThat(admin.pipeline("CONFIG SET requirepass pw", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertThat(isOpen()).isFalse();
    assertThat(send("PING")).isEqualTo("+PONG");
  }

  @ParameterizedTest
  @EnumSource(names = {"ARGUMENT", "INCLUDE_ARGUMENT", "ENVIRONMENT", "OWN_FILE"})
  void aRewriteIsRefusedWhileAnotherSourceHasNopass(Source source) throws IOException {
    define(source, "user", OPEN);
    start();
    send("CONFIG SET requirepass pw");
    assertThat(send("CONFIG REWRITE")).contains("the next start would fail");
    assertThat(directory.resolve("redis.conf")).hasContent("# settings");
  }

  @Test
  void aRewriteDoesNotHideAPasswordThatAnIncludedFileGetsLater() throws IOException {
    define(Source.INCLUDE, "user", OPEN);
    start();
    assertThat(send("CONFIG REWRITE")).isEqualTo(OK);
    Files.writeString(directory.resolve("user.conf"), "user default on >pw ~* &* +@all");
    start();
    assertThat(isOpen()).isFalse();
  }

  @Test
  void withAnAclFileTheUsersAreSavedFirst() throws IOException {
    define(Source.OWN_FILE, "user", OPEN);
    start();
    send("CONFIG SET requirepass pw");
    assertThat(send("CONFIG REWRITE")).contains("users.acl", "run ACL SAVE first");
    assertThat(admin.pipeline("ACL SAVE", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertThat(isOpen()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "default on nopass ~* +@all, ACL SETUSER default >pw",
    "default on >old >pw ~* +@all, CONFIG SET requirepass pw"
  })
  void aRewriteDoesNotConfirmAPasswordThatTheAclFileWouldUndo(String saved, String change)
      throws IOException {
    define(Source.OWN_FILE, "user", saved);
    start();
    assertThat(admin.pipeline("CONFIG REWRITE", change)).containsOnly(OK);
    assertThat(send("CONFIG REWRITE")).contains("users.acl", "Run ACL SAVE first");
    assertThat(admin.pipeline("ACL SAVE", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertThat(send("AUTH old")).startsWith("-WRONGPASS");
  }

  // ---- revoking a password

  private void assertOnlyTheNewPasswordWorks() {
    assertThat(send("AUTH pw")).startsWith("-WRONGPASS");
    assertThat(send("AUTH new")).isEqualTo(OK);
  }

  @ParameterizedTest
  @CsvSource({
    "FILE, redis.conf:3",
    "INCLUDE, user.conf:1",
    "ARGUMENT, the command line",
    "ENVIRONMENT, MINI_REDIS_USER",
    "OWN_FILE, users.acl"
  })
  void aDefaultUserThatRefusesRequirepassStopsTheStart(Source source, String place)
      throws IOException {
    define(Source.FILE, "requirepass", "hush-new");
    define(source, "user", "default on >hush-old ~* +@all");
    assertThatThrownBy(this::start)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(place + " does not accept that password", "Replace the passwords")
        .hasMessageNotContaining("hush");
  }

  @Test
  void aLostPasswordIsReplacedInBothPlaces() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "ben on >ben");
    start();
    assertThat(send("ACL SAVE")).isEqualTo(OK);
    define(Source.ARGUMENT, "requirepass", "new");
    assertThatThrownBy(this::start).hasMessageContaining("users.acl does not accept");

    Files.writeString(directory.resolve("users.acl"), "user default on >new ~* +@all");
    start();
    assertOnlyTheNewPasswordWorks();
  }

  @ParameterizedTest
  @CsvSource({
    "ARGUMENT, the command line",
    "INCLUDE_ARGUMENT, requirepass.conf:1",
    "ENVIRONMENT, MINI_REDIS_REQUIREPASS",
    "OWN_FILE, MINI_REDIS_REQUIREPASS_FILE"
  })
  void aRewriteNamesTheSourceThatWouldRestoreAPassword(Source source, String place)
      throws IOException {
    define(source, "requirepass", "pw");
    start();
    send("ACL SETUSER default resetpass >new");
    assertThat(send("CONFIG REWRITE")).startsWith("-ERR").contains(place, "the current password");
    send("CONFIG SET requirepass new");
    assertThat(send("CONFIG REWRITE")).startsWith("-ERR").contains(place, "the current password");
    assertThat(directory.resolve("redis.conf")).hasContent("# settings");
  }

  @Test
  void soDoesOneWithAnAclFileThatLacksTheDefaultUser() throws IOException {
    define(Source.ARGUMENT, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "ben on >ben");
    start();
    send("CONFIG SET requirepass new");
    assertThat(send("CONFIG REWRITE")).contains("the command line sets another requirepass");
    assertThat(send("ACL SAVE")).isEqualTo(OK);
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("next start would fail"));
    assertThat(send("CONFIG REWRITE")).contains("not accept the requirepass of the command line");
  }

  @Test
  void anEmptyArgumentDoesNotUndoTheFirstPassword() throws IOException {
    define(Source.ARGUMENT, "requirepass", "''");
    start();
    send("CONFIG SET requirepass new");
    assertThat(send("CONFIG REWRITE")).contains("the command line sets another requirepass");
  }

  @ParameterizedTest
  @CsvSource({"ARGUMENT, resetpass >new", "ENVIRONMENT, <old", "INCLUDE_ARGUMENT, off"})
  void thePasswordOfAnyUserStaysRevoked(Source source, String rules) throws IOException {
    define(source, "user", "ben on >old");
    start();
    assertThat(admin.pipeline("ACL SETUSER ben >new", "CONFIG REWRITE")).containsOnly(OK);
    send("ACL SETUSER ben " + rules);
    assertThat(send("CONFIG REWRITE")).contains("the user 'ben' would accept a revoked password");
  }

  @ParameterizedTest
  @CsvSource({
    "FILE, CONFIG SET requirepass new",
    "INCLUDE, CONFIG SET requirepass new",
    "FILE, ACL SETUSER default resetpass >new",
    "INCLUDE, ACL SETUSER default resetpass >new"
  })
  void aRewriteSavesThatAPasswordOfTheFileIsRevoked(Source source, String change)
      throws IOException {
    define(source, "requirepass", "pw");
    start();
    assertThat(admin.pipeline(change, "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertOnlyTheNewPasswordWorks();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONFIG SET requirepass new", "ACL SETUSER default resetpass >new"})
  void withAnAclFileBothFilesGetTheNewPassword(String change) throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "default on >pw ~* +@all");
    start();
    assertThat(admin.pipeline(change, "ACL SAVE", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertOnlyTheNewPasswordWorks();
  }

  @Test
  void aRewriteNeverDropsRequirepassBeforeTheAclFileHasAPassword() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "ben on >ben");
    start();
    send("ACL SETUSER default resetpass >new");
    assertThat(send("CONFIG REWRITE")).contains("Run ACL SAVE first");
    start();
    assertThat(isOpen()).isFalse();
  }

  @Test
  void aRewriteReadsThePasswordFileAgain() throws IOException {
    define(Source.OWN_FILE, "requirepass", "pw");
    start();
    Files.writeString(directory.resolve("secret"), "new\n");
    assertThat(admin.pipeline("CONFIG SET requirepass new", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertOnlyTheNewPasswordWorks();
  }

  @ParameterizedTest
  @EnumSource
  void bothPasswordsOfARotationSurviveARestart(Source source) throws IOException {
    define(source, "requirepass", "pw");
    start();
    assertThat(admin.pipeline("ACL SETUSER default >new", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertThat(admin.pipeline("AUTH pw", "AUTH new")).containsOnly(OK);
  }

  @Test
  void aclLoadRevokesAPasswordAndWarnsThatRequirepassStillHasIt() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "default on >pw ~* +@all");
    start();
    Files.writeString(directory.resolve("users.acl"), "user default on >new ~* +@all");
    assertThat(send("ACL LOAD")).isEqualTo(OK);
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("Run CONFIG REWRITE"));
    assertThat(send("CONFIG REWRITE")).isEqualTo(OK);
    start();
    assertOnlyTheNewPasswordWorks();
  }

  // ---- removing a password

  @ParameterizedTest
  @EnumSource(names = {"FILE", "INCLUDE"})
  void aRewriteSavesThatTheServerWasOpened(Source source) throws IOException {
    define(source, "requirepass", "pw");
    start();
    assertThat(admin.pipeline("ACL SETUSER default nopass", "CONFIG REWRITE")).containsOnly(OK);
    start();
    assertThat(isOpen()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"ARGUMENT", "INCLUDE_ARGUMENT", "ENVIRONMENT", "OWN_FILE"})
  void aRewriteIsRefusedWhileAnotherSourceHasRequirepass(Source source) throws IOException {
    define(source, "requirepass", "pw");
    start();
    send("ACL SETUSER default nopass");
    assertThat(send("CONFIG REWRITE")).contains("the next start would fail", "sets requirepass");
    start();
    assertThat(isOpen()).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void aclSaveIsRefusedWhileAnySourceHasRequirepass(Source source) throws IOException {
    define(source, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "ben on nopass");
    start();
    send("CONFIG SET requirepass ");
    assertThat(send("ACL SAVE")).contains("the next start would fail", "sets requirepass");
    start();
    assertThat(isOpen()).isFalse();
  }

  @Test
  void withAnAclFileTheSettingsAreSavedFirst() throws IOException {
    define(Source.FILE, "requirepass", "pw");
    define(Source.OWN_FILE, "user", "default on >pw ~* +@all");
    start();
    send("CONFIG SET requirepass ");
    assertThat(admin.pipeline("CONFIG REWRITE", "ACL SAVE")).containsOnly(OK);
    start();
    assertThat(isOpen()).isTrue();
  }

  // ---- deleted users

  @ParameterizedTest
  @CsvSource({
    "INCLUDE, user.conf:1",
    "INCLUDE_ARGUMENT, user.conf:1",
    "ARGUMENT, the command line",
    "ENVIRONMENT, MINI_REDIS_USER",
    "OWN_FILE, users.acl"
  })
  void aRewriteNamesTheSourceThatWouldReviveAUser(Source source, String place) throws IOException {
    define(source, "user", "ben on >ben");
    start();
    assertThat(send("CONFIG REWRITE")).isEqualTo(OK);
    send("ACL DELUSER ben");
    assertThat(send("CONFIG REWRITE")).contains("the deleted user 'ben'", place + " defines it");
  }

  @ParameterizedTest
  @EnumSource(names = {"FILE", "INCLUDE", "OWN_FILE"})
  void aUserThatIsGoneFromItsSourceStaysDeleted(Source source) throws IOException {
    define(source, "user", "ben on >ben");
    start();
    send("ACL DELUSER ben");
    Files.writeString(directory.resolve("user.conf"), "");
    send("ACL SAVE");
    assertThat(send("CONFIG REWRITE")).isEqualTo(OK);
    start();
    assertThat(send("ACL USERS")).isEqualTo("[default]");
  }

  @ParameterizedTest
  @EnumSource(names = {"INCLUDE", "OWN_FILE"})
  void aUserThatIsNotLoadedYetDoesNotStopARewrite(Source source) throws IOException {
    define(source, "user", "ben on >ben");
    start();
    append(source == Source.INCLUDE ? "user.conf" : "users.acl", "user anna on >anna");
    assertThat(send("CONFIG REWRITE")).isEqualTo(OK);
    start();
    assertThat(send("ACL USERS")).isEqualTo("[anna ben default]");
  }
}
