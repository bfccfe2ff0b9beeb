package io.miniredis.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.Config;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users from the configuration and the ACL file, and their errors. */
@Tag("slow")
class InitialUsersTest {
  @TempDir private Path directory;

  private static final String BLANKS = "Usernames can't contain spaces or null characters";

  private MiniRedis start(Map<String, String> environment, String... args) {
    Config config =
        CommandLine.parse(List.of(args)).configure(InputStream.nullInputStream(), environment);
    return EngineAccess.builder(config)
        .port(0)
        .config("save", "")
        .config("dir", directory.toString())
        .start();
  }

  @Test
  void anEnvironmentVariableDisablesTheDefaultUser() {
    try (MiniRedis server = start(Map.of("MINI_REDIS_USER", "default off"));
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("PING")).startsWith("-NOAUTH");
    }
  }

  @Test
  void aNameWithBlanksIsRejectedInAllSources() throws IOException {
    assertThatThrownBy(() -> start(Map.of(), "--user", "default off"))
        .isInstanceOf(ConfigException.class)
        .hasMessage("user: " + BLANKS);
    Path file = Files.writeString(directory.resolve("users.acl"), "user a\0b on\n");
    assertThatThrownBy(() -> start(Map.of(), "--aclfile", file.toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessage(file + ":1: " + BLANKS + ".");
  }

  /** As in Redis: ACL SETUSER changes permissions, but a line in a file replaces them. */
  @Test
  void aLineReplacesTheDefaultUsersPermissions() {
    try (MiniRedis server =
            start(Map.of(), "--user", "default", "on", ">pw", "~app:*", "+get", "+acl");
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("AUTH", "pw")).isEqualTo("+OK");
      assertThat(client.send("SET", "app:1", "x")).startsWith("-NOPERM");
      assertThat(client.send("GET", "other")).startsWith("-NOPERM");
      assertThat(client.send("ACL", "LIST"))
          .endsWith(" ~app:* resetchannels -@all +get +acl']")
          .startsWith("['user default on ");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "resetkeys ~app:*",
        "resetchannels &news",
        "-flushall",
        "nocommands +@read +acl +config|rewrite",
        "resetpass >new",
        "resetpass",
        "nopass",
        "off",
        "(~x +get)",
        "skip-sanitize-payload"
      })
  void theServerStartsWithTheUsersThatItHasWritten(String rules) throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "requirepass old\n");
    List<String> users;
    try (MiniRedis server = start(Map.of(), file.toString())) {
      server.execute("ACL", "SETUSER", "alice", "on", ">pw", "~a:*", "+@all");
      server.execute(("ACL SETUSER default " + rules).split(" "));
      users = server.execute("ACL", "LIST").texts();
      server.execute("CONFIG", "REWRITE");
    }
    try (MiniRedis server = start(Map.of(), file.toString())) {
      assertThat(server.execute("ACL", "LIST").texts()).isEqualTo(users);
    }
  }

  @Test
  void aDuplicateUserInAFileIsRejected() throws IOException {
    Path file = directory.resolve("redis.conf");
    Files.writeString(file, "user alice on >a ~a +get\nuser alice on >b ~b +set\n");
    assertThatThrownBy(() -> start(Map.of(), file.toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessageEndingWith("redis.conf:2: user: Duplicate user 'alice'");
  }

  @Test
  void theCommandLineOverridesTheUsersOfTheFile() throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "user default on >a ~a +get\n");
    try (MiniRedis server =
            start(Map.of(), file.toString(), "--user", "default", "on", "nopass", "~b", "+acl");
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("ACL", "LIST"))
          .isEqualTo("['user default on nopass sanitize-payload ~b resetchannels -@all +acl']");
    }
  }

  /** As in Redis, so that rules are independent of renamed commands. */
  @Test
  void rulesUseOriginalCommandNames() {
    try (MiniRedis server =
            MiniRedis.builder()
                .port(0)
                .config("rename-command", "FLUSHALL", "")
                .config("rename-command", "GET", "FETCH")
                .config("rename-command", "SORT", "ORDER")
                .config("user", "default", "on", "nopass", "~*", "+@all", "-flushall", "-get")
                .start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("FETCH", "k")).startsWith("-NOPERM");
      assertThat(client.send("ORDER", "k", "BY", "weight_*")).isEqualTo("[]");
      assertThat(client.send("ACL", "SETUSER", "default", "+fetch"))
          .contains("Unknown command or category name in ACL");
    }
  }

  @Test
  void anAclFileWithoutTheDefaultUserKeepsItsPassword() throws IOException {
    Path file = Files.writeString(directory.resolve("users.acl"), "user alice on nopass +@all\n");
    try (MiniRedis server =
            start(Map.of(), "--aclfile", file.toString(), "--requirepass", "secret");
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("PING")).startsWith("-NOAUTH");
      assertThat(client.send("AUTH", "secret")).isEqualTo("+OK");
      assertThat(client.send("ACL", "LOAD")).isEqualTo("+OK");
      assertThat(client.send("RESET")).isEqualTo("+RESET");
      assertThat(client.send("PING")).startsWith("-NOAUTH");
    }
  }

  @Test
  void anAclFileMayHaveCommentsAndLoadsWhatWasSaved() throws IOException {
    Path file = directory.resolve("users.acl");
    Files.writeString(file, "# the application\n  #indented\nuser app on %RW~* ~a %R +@all\n");
    try (MiniRedis server = start(Map.of(), "--aclfile", file.toString());
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.pipeline("ACL SAVE", "ACL LOAD", "ACL DRYRUN app SET k v"))
          .containsOnly("+OK");
    }
  }

  @Test
  void anAclFileThatIsGoneGivesAnErrorWithItsPathAndKeepsTheUsers() throws IOException {
    Path folder = Files.createDirectory(directory.resolve("acl"));
    Path file = Files.writeString(folder.resolve("users.acl"), "user alice on nopass +@all\n");
    try (MiniRedis server = start(Map.of(), "--aclfile", file.toString());
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      Files.delete(file);
      Files.delete(folder);

      assertThat(client.send("ACL", "LOAD"))
          .isEqualTo("-ERR Error loading ACLs, opening file " + file + ": there is no such file");
      assertThat(client.send("ACL", "SAVE")).startsWith("-ERR There was an error trying to save");
      assertThat(client.send("AUTH", "alice", "any")).isEqualTo("+OK");
    }
  }

  /** As in Redis 7.4; earlier versions disconnected the clients of every changed user. */
  @Test
  void aclLoadOnlyDisconnectsClientsThatLosePermissionsInUse() throws IOException {
    Path file = directory.resolve("users.acl");
    Files.writeString(
        file, "user a on nopass +@all ~* &*\nuser b on nopass +@all &*\nuser c on nopass +@all\n");
    try (MiniRedis server = start(Map.of(), "--aclfile", file.toString())) {
      TestClient changed = connect(server, "a");
      TestClient listening = connect(server, "b");
      TestClient removed = connect(server, "c");
      listening.send("SUBSCRIBE", "news");
      Files.writeString(file, "user a on nopass +@all ~a &*\nuser b on nopass +@all &other\n");
      server.execute("ACL", "LOAD");
      assertThat(removed.read()).isEqualTo("closed");
      assertThat(listening.read()).isEqualTo("closed");
      assertThat(changed.send("GET", "a")).isEqualTo("nil");
      assertThat(changed.send("GET", "b")).startsWith("-NOPERM");
    }
  }

  private static TestClient connect(MiniRedis server, String user) {
    TestClient client = new TestClient("127.0.0.1", server.port());
    assertThat(client.send("AUTH", user, "any")).isEqualTo("+OK");
    return client;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyUserThatIsAcceptedIsLoadedAgain(boolean hasAclFile) throws IOException {
    Path aclFile = Files.writeString(directory.resolve("users.acl"), "");
    Path file = Files.writeString(directory.resolve("redis.conf"), "");
    String[] args = {file.toString(), "--aclfile", hasAclFile ? aclFile.toString() : ""};
    List<String> users;
    try (MiniRedis server = start(Map.of(), args);
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      int number = 0;
      for (String odd :
          List.of("", "'", "\"", "\\", "\\'", "#", "(", ")", " ", "\n", "\0", "\u001c", "\u00e9")) {
        client.send("ACL", "SETUSER", odd, "on");
        for (String rule :
            List.of(
                "~a?",
                "~?a",
                "&?",
                ">?",
                "+select|?",
                "+select|?a",
                "(~a? +get)",
                "(+select|a?)")) {
          client.send("ACL", "SETUSER", "u" + number++, rule.replace("?", odd));
        }
      }
      users = server.execute("ACL", "LIST").texts();
      assertThat(users).hasSizeGreaterThan(80);
      assertThat(hasAclFile ? client.send("ACL", "SAVE") : client.send("CONFIG", "REWRITE"))
          .isEqualTo("+OK");
    }
    try (MiniRedis server = start(Map.of(), args)) {
      assertThat(server.execute("ACL", "LIST").texts()).isEqualTo(users);
    }
    if (!OS.WINDOWS.isCurrentOs()) {
      assertThat(Files.getPosixFilePermissions(hasAclFile ? aclFile : file))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void aPasswordBesideRequirepassCausesAWarning() {
    start(Map.of(), "--requirepass", "new", "--user", "default", "on", ">old", ">new").close();

    assertThat(TestLogs.takeWarnings())
        .anyMatch(line -> line.contains("accepts other passwords besides requirepass"));
  }

  @Test
  void aMemberWhoseDefaultUserRefusesRequirepassOnlyWarns() {
    try (EmbeddedCluster cluster =
            MiniRedis.cluster(1).password("new").config("user default on >old +@all").start();
        TestClient client = new TestClient("127.0.0.1", cluster.node(0).port())) {
      assertThat(client.send("AUTH", "old")).isEqualTo("+OK");
    }
    assertThat(TestLogs.takeWarnings())
        .anyMatch(line -> line.contains("requirepass has no effect"));
  }
}
