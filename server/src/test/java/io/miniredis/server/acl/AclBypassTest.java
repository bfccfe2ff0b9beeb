package io.miniredis.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.wiring.AllCommands;
import io.miniredis.testkit.TestClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * No command can be run without a permission for the command, its keys and its channels: neither
 * directly, nor in a transaction, a script or a function, and it has no effect. Commands that
 * scripts may not call fail for that reason, whatever the user's permissions, and are counted
 * separately.
 */
@Tag("slow")
class AclBypassTest {
  @RegisterExtension final TestServer server = new TestServer();

  private static final String NOT_FOR_SCRIPTS = "ERR This Redis command is not allowed from script";

  private int plain;
  private int queued;
  private int scripted;
  private int notForScripts;

  @Test
  void noCommandRunsWithoutPermission() {
    TestClient admin = server.client();
    admin.send("ACL", "SETUSER", "u", "on", "nopass", "allkeys", "allchannels", "+multi", "+exec");
    admin.send("ACL", "SETUSER", "s", "on", "nopass", "allkeys", "allchannels", "+eval", "+multi");
    admin.send("ACL", "SETUSER", "s", "+exec", "+fcall");
    TestClient user = user("u");
    TestClient scripter = user("s");
    for (CommandTable.Row row : rows()) {
      refused(user, row, words(row.spec()), "NOPERM User u has no permissions to run the '");
      // these run all other commands
      if (!List.of("eval", "fcall").contains(row.spec().fullName())) {
        refusedToScript(scripter, row, words(row.spec()), "User s has no permissions to run the '");
      }
    }
    printed("the command");
    assertThat(plain).isGreaterThan(250);
    assertThat(queued).isGreaterThan(250);
    assertThat(scripted).isGreaterThan(200);
  }

  @Test
  void noCommandTouchesAKeyWithoutPermission() {
    TestClient admin = server.client();
    admin.send("ACL", "SETUSER", "u", "on", "nopass", "~mine:*", "allchannels", "+@all");
    TestClient user = user("u");
    for (CommandTable.Row row : rows()) {
      for (KeySpec key : row.spec().keys()) {
        if (key.isKey()) {
          String[] words = words(row.spec(), key);
          refused(user, row, words, "NOPERM No permissions to access a key");
          refusedToScript(user, row, words, "No permissions to access a key");
        }
      }
    }
    assertThat(admin.send("DBSIZE")).isEqualTo(":0");
    printed("the key");
    assertThat(plain).isGreaterThan(220);
    assertThat(queued).isGreaterThan(220);
    assertThat(scripted).isGreaterThan(210);
  }

  @Test
  void noCommandUsesAChannelWithoutPermission() {
    TestClient admin = server.client();
    admin.send("ACL", "SETUSER", "u", "on", "nopass", "~*", "resetchannels", "&mine:*", "+@all");
    TestClient user = user("u");
    for (CommandTable.Row row : rows()) {
      if (row.spec().channels() != CommandSpec.Channels.NONE) {
        refused(user, row, words(row.spec()), "NOPERM No permissions to access a channel");
        refusedToScript(user, row, words(row.spec()), "No permissions to access a channel");
      }
    }
    printed("the channel");
    assertThat(plain).isEqualTo(5);
    assertThat(queued).isEqualTo(5);
    assertThat(scripted + notForScripts).isEqualTo(5);
  }

  @Test
  void aSubscriberHasEndedWhenTheRevocationOfItsChannelReplies() {
    TestClient admin = server.client();
    admin.send("ACL", "SETUSER", "u", "on", "nopass", "&news", "+@all");
    List<TestClient> subscribers = Stream.generate(() -> user("u")).limit(4).toList();
    subscribers.forEach(subscriber -> subscriber.send("SUBSCRIBE", "news"));

    List<String> replies =
        admin.pipeline("ACL SETUSER u resetchannels", "CLIENT LIST", "PUBLISH news secret");

    assertThat(replies.get(1)).contains("user=default").doesNotContain("user=u");
    assertThat(subscribers).allSatisfy(subscriber -> assertThat(subscriber.readToEnd()).isEmpty());
  }

  /** All commands and subcommands, except those for every user and those of transactions. */
  private static List<CommandTable.Row> rows() {
    return AllCommands.table().allRows().stream()
        .filter(row -> row.subcommands() == null)
        .filter(row -> !row.spec().is(CommandFlag.NO_AUTH))
        .filter(row -> !List.of("multi", "exec").contains(row.spec().fullName()))
        .toList();
  }

  private void refused(TestClient user, CommandTable.Row row, String[] words, String error) {
    assertThat(user.send(words)).as(List.of(words).toString()).startsWith("-" + error);
    plain++;
    if (!row.spec().is(CommandFlag.NO_MULTI)) {
      user.send("MULTI");
      assertThat(user.send(words)).as("queued " + List.of(words)).startsWith("-" + error);
      assertThat(user.send("EXEC")).startsWith("-EXECABORT");
      queued++;
    }
  }

  private void refusedToScript(
      TestClient user, CommandTable.Row row, String[] words, String reason) {
    boolean callable = !row.spec().is(CommandFlag.NOSCRIPT);
    String error = "-" + (callable ? "ERR ACL failure in script: " + reason : NOT_FOR_SCRIPTS);
    String[] raises = eval("return redis.call(unpack(ARGV))", words);
    assertThat(user.send(raises)).as("called: " + List.of(words)).startsWith(error);
    user.send("MULTI");
    assertThat(user.send(raises)).isEqualTo("+QUEUED");
    assertThat(user.send("EXEC")).as("queued: " + List.of(words)).startsWith("[" + error);
    assertThat(user.send(eval("return redis.pcall(unpack(ARGV))", words)))
        .as("pcalled: " + List.of(words))
        .startsWith(error);
    assertThat(user.send(words("FCALL call 0", words)))
        .as("called by a function: " + List.of(words))
        .startsWith(error);
    assertThat(user.send(eval("return {redis.acl_check_cmd(unpack(ARGV))}", words)))
        .as("asked for: " + List.of(words))
        .isEqualTo("[nil]");
    if (callable) {
      scripted++;
    } else {
      notForScripts++;
    }
  }

  private static String[] eval(String script, String... arguments) {
    List<String> words = new ArrayList<>(List.of("EVAL", script, "0"));
    words.addAll(List.of(arguments));
    return words.toArray(String[]::new);
  }

  private static String[] words(String line, String... more) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  @BeforeEach
  void loadFunction() {
    String library =
        "#!lua name=lib\nredis.register_function('call',"
            + " function(keys, args) return redis.call(unpack(args)) end)";
    assertThat(server.client().send("FUNCTION", "LOAD", library)).isEqualTo("lib");
  }

  private TestClient user(String name) {
    TestClient user = server.client();
    assertThat(user.send("AUTH", name, "x")).isEqualTo("+OK");
    return user;
  }

  private void printed(String lacking) {
    System.out.printf(
        Locale.ROOT,
        "refused for want of %s: %d alone, %d in MULTI, %d in scripts (each by call, pcall,"
            + " acl_check_cmd, in MULTI and by a function); not for scripts at all: %d; bypasses:"
            + " 0%n",
        lacking,
        plain,
        queued,
        scripted,
        notForScripts);
  }

  /** The command with its minimum number of arguments, all of them forbidden channels. */
  private static String[] words(CommandSpec spec) {
    return filled(spec, "theirs").toArray(String[]::new);
  }

  /** The command with one forbidden key at this position; other keys are allowed. */
  private static String[] words(CommandSpec spec, KeySpec key) {
    List<String> words = filled(spec, "mine:x");
    spec.keys().stream()
        .filter(other -> other.find() == KeySpec.Find.KEYNUM)
        .forEach(other -> put(words, other.index(), "1"));
    if (key.find() == KeySpec.Find.KEYNUM) {
      put(words, key.index() + key.firstKey(), "theirs");
    } else if (key.keyword() == null) {
      // the spec of SORT has no position of the first key
      put(words, Math.max(1, key.index()), "theirs");
    } else {
      // STREAMS divides the rest into halves
      int from = key.limit() > 0 ? key.index() : words.size();
      if (spec.fullName().equals("xreadgroup")) {
        put(words, 1, "GROUP");
      }
      put(words, from, key.keyword());
      words.subList(from + 1, words.size()).clear();
      words.add("theirs");
      if (key.limit() > 0) {
        words.add("0");
      }
    }
    return words.toArray(String[]::new);
  }

  private static List<String> filled(CommandSpec spec, String word) {
    List<String> words = new ArrayList<>(List.of(spec.name().split(" ")));
    while (words.size() < Math.abs(spec.arity())) {
      words.add(word);
    }
    return words;
  }

  private static void put(List<String> words, int index, String word) {
    while (words.size() <= index) {
      words.add("mine:x");
    }
    words.set(index, word);
  }
}
