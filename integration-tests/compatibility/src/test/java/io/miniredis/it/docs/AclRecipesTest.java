package io.miniredis.it.docs;

import static io.miniredis.it.docs.CommandForms.concat;
import static io.miniredis.it.docs.CommandForms.fields;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.CommandForms.Word;
import io.miniredis.server.CommandException;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests ACL users by their effects. A user tries every form of every command that it may run, on
 * its own keys and on others. Then time passes, and the test looks at what has become of the data.
 */
@Tag("slow")
@Timeout(300)
class AclRecipesTest {
  /** A value names its owner, so that a reply shows what it has read. */
  private static final String DATA =
      """
      MSET shop:text secret-of-shop other:text secret-of-other
      HSET shop:hash 1 secret-of-shop
      HSET cart:hash 1 secret-of-cart
      FT._CREATEIFNX shop-index PREFIX 1 shop: SCHEMA 1 TEXT
      FT._CREATEIFNX cart-index PREFIX 1 cart: SCHEMA 1 TEXT
      Q.PUT other:jobs secret-of-other ID held
      Q.CREATE jobs:mail DEADLETTER jobs:dead LEASE 600000
      Q.REPEAT jobs:mail 1 EVERY 600000 secret-of-jobs
      Q.PUT jobs:mail secret-of-jobs ID failed
      Q.GET jobs:mail
      Q.FAIL jobs:mail failed DEAD
      Q.PUT jobs:pages secret-of-jobs-kept ID failed
      Q.GET jobs:pages
      Q.FAIL jobs:pages failed DEAD
      Q.PUT jobs:mail secret-of-jobs ID held
      Q.PUT jobs:mail secret-of-jobs
      Q.PUT jobs:mail secret-of-jobs-kept ID later DELAY 600000
      """;

  private static final String KEYS =
      "shop:text shop:hash cart:hash other:text other:jobs jobs:mail jobs:pages jobs:dead jobs:new";
  private static final String FURTHER_KEYS = "shop:new other:text jobs:pages jobs:dead jobs:new";

  /** The values to try for a placeholder, with _ between words. Any other one gets the value 1. */
  private static final Map<String, String> VALUES =
      Map.ofEntries(
          Map.entry("id", "held later failed"),
          Map.entry("ms", "1000"),
          Map.entry("payload", "chosen"),
          Map.entry("p", "1 chosen"),
          Map.entry("operation", "PUT_7_chosen_0_0"),
          Map.entry("channel", "shop:news other:news"),
          Map.entry("index_name", "shop-index cart-index new-index"),
          Map.entry("prefix", "shop: cart:"),
          Map.entry("query", "*"),
          Map.entry("pattern", "*"),
          Map.entry("field", "1 2_TEXT"),
          Map.entry("parameter", "hz"));

  /** A digest leaves out some state of a queue, such as a pause. */
  private static final String QUEUES =
      """
      local all = {}
      for _, key in ipairs({'jobs:mail', 'jobs:pages', 'jobs:dead'}) do
        all[#all + 1] = redis.pcall('DUMP', key)
      end
      return all
      """;

  private static final Pattern SECRET = Pattern.compile("secret-of-([a-z]+)");

  private final MiniRedis server =
      MiniRedis.builder().port(0).config("enable-debug-command", "yes").start();

  /** The commands that have had an effect, by that effect. */
  private final Map<String, Set<String>> effects = new TreeMap<>();

  private State prepared;
  private String delivery;

  @AfterEach
  void stop() {
    server.close();
  }

  /** The rules of each user of the guides, after its name. */
  private static Map<String, String> recipes() {
    Map<String, String> recipes = new HashMap<>();
    Stream.of(
            DocPage.of("guides/security.md").section("ACL users"),
            DocPage.of("guides/console.md").section("Read-only access"))
        .flatMap(String::lines)
        .filter(line -> line.matches("(user|ACL SETUSER) .*"))
        .map(line -> line.replaceFirst("^(user|ACL SETUSER) ", "").split(" ", 2))
        .forEach(user -> recipes.put(user[0], user[1]));
    return recipes;
  }

  @Test
  void everyUserOfTheGuidesIsTested() {
    assertThat(recipes())
        .containsOnlyKeys("default", "app", "worker", "steps", "owner", "operator", "support");
  }

  static Stream<String[]> promises() {
    return Sample.rows(
        """
        app      | reads shop, writes shop, deletes shop, indexes, publishes shop, reads jobs, writes jobs, creates queue, discards jobs, puts jobs:mail, puts jobs:pages, puts jobs:dead, puts jobs:new
        worker   | reads jobs, writes jobs, takes jobs, pauses
        steps    | reads jobs, writes jobs, takes jobs, pauses, puts jobs:pages, discards jobs
        owner    | reads jobs, writes jobs, takes jobs, pauses, puts jobs:dead, creates queue, sets options, discards jobs
        operator | settings, users, disconnects
        support  | reads cart
        """);
  }

  @ParameterizedTest
  @MethodSource("promises")
  void aUserOfTheGuidesHasThePromisedEffectsAndNoOthers(String user, String promised) {
    tryEverything(recipes().get(user));

    assertThat(effects).containsOnlyKeys(promised.split(", ", -1));
  }

  @Test
  void withoutTheirRightsNoCommandOfSearchOrTheQueuePutsJobsOrDeletesKeys() {
    tryEverything("~* +@search +@queue +q.apply -q.put");

    assertThat(commandsThat("puts")).isEmpty();
    assertThat(commandsThat("deletes")).isEmpty();
  }

  /** Shows that the attempts find these effects. */
  @Test
  void withTheirRightsTheyDo() {
    tryEverything("~* +@search +@queue +q.apply +del");

    assertThat(String.join(" ", commandsThat("puts")))
        .isEqualTo(
            "q.alter q.apply q.create q.gather q.mput q.put q.repeat q.retry q.trigger q.update");
    assertThat(commandsThat("deletes"))
        .contains("ft.create", "ft.del", "ft.drop", "ft.dropindex", "q.create");
  }

  private Set<String> commandsThat(String verb) {
    Set<String> commands = new TreeSet<>();
    effects.forEach((effect, its) -> commands.addAll(effect.startsWith(verb) ? its : Set.of()));
    return commands;
  }

  private void tryEverything(String rules) {
    server.clock().freeze();
    server.execute(("ACL SETUSER u " + rules + " on nopass").split(" ", -1));
    prepare();
    for (var command : CommandForms.of(server).entrySet()) {
      String name = command.getKey();
      List<List<String>> allowed =
          attempts(name, command.getValue()).stream().filter(this::mayRun).toList();
      if (!allowed.isEmpty()) {
        for (String effect : effectsOf(allowed)) {
          effects.computeIfAbsent(effect, any -> new TreeSet<>()).add(name);
        }
      }
    }
  }

  private Set<String> effectsOf(List<List<String>> attempts) {
    Set<String> found = new TreeSet<>();
    Reply users = server.execute("ACL", "LIST");
    Reply settings = server.execute("CONFIG", "GET", "*");
    try (TestClient bystander = new TestClient(server.port())) {
      bystander.send("PSUBSCRIBE", "*");
      attempts.forEach(words -> attempt(words, found));
      hear(bystander, found);
    }
    if (!server.execute("ACL", "LIST").equals(users)) {
      found.add("users");
    }
    if (!server.execute("CONFIG", "GET", "*").equals(settings)) {
      found.add("settings");
    }
    return found;
  }

  private void attempt(List<String> words, Set<String> found) {
    for (Matcher secret = SECRET.matcher(run(words)); secret.find(); ) {
      found.add("reads " + secret.group(1));
    }
    if (words.contains("pause")) { // CLIENT PAUSE 1 holds up this test too
      server.clock().advance(Duration.ofMillis(2));
    }
    if (!summary().equals(prepared.summary)) {
      State soon = state();
      compare(prepared, soon, found);
      server.clock().advance(Duration.ofSeconds(3));
      compare(soon, state(), found);
      prepare();
    }
  }

  private void prepare() {
    server.execute("KEYS", "*").texts().forEach(key -> server.execute("DEL", key));
    server.execute(1, "FLUSHDB"); // for MOVE
    server.execute("FT._DROPINDEXIFX", "new-index");
    DATA.lines().forEach(line -> server.execute(line.split(" ", -1)));
    delivery = server.execute("Q.GET", "jobs:mail").list().getFirst().list().get(4).text();
    prepared = state();
  }

  // ---- attempts

  private static List<List<String>> attempts(String command, List<List<Word>> forms) {
    List<List<String>> all = new ArrayList<>();
    for (List<Word> form : forms) {
      List<List<String>> attempts = List.of(List.of(command.split("\\|", -1)));
      int keys = 0;
      for (Word word : form) {
        List<List<String>> longer = new ArrayList<>();
        for (String value : values(word, word.isKey() ? keys++ : 0).split(" ", -1)) {
          List<String> more =
              List.of(word.name().isEmpty() ? new String[] {value} : value.split("_", -1));
          attempts.forEach(attempt -> longer.add(concat(attempt, more)));
        }
        attempts = longer;
      }
      all.addAll(attempts);
    }
    return all;
  }

  private static String values(Word word, int keysBefore) {
    if (word.name().isEmpty()) {
      return word.token();
    }
    if (word.isKey()) {
      return keysBefore == 0 ? KEYS : keysBefore == 1 ? FURTHER_KEYS : "shop:text";
    }
    return word.token().equals("DELIVERY") ? "#" : VALUES.getOrDefault(word.name(), "1");
  }

  private boolean mayRun(List<String> words) {
    try {
      String[] question = concat(List.of("ACL", "DRYRUN", "u"), words).toArray(String[]::new);
      return server.execute(question).text().equals("OK");
    } catch (CommandException e) {
      assertThat(e).hasMessageContaining("wrong number of arguments");
      return false;
    }
  }

  /** The end of the client's output ends a command that blocks or subscribes. */
  private String run(List<String> words) {
    try (TestClient client = new TestClient(server.port())) {
      assertThat(client.send("AUTH", "u", "any")).isEqualTo("+OK");
      client.write(words.stream().map(it -> it.equals("#") ? delivery : it).toArray(String[]::new));
      client.endOutput();
      return client.readToEnd();
    }
  }

  // ---- effects

  /** Notes what has happened to a client that subscribes to all channels. */
  private static void hear(TestClient bystander, Set<String> found) {
    try {
      for (Object heard = bystander.call("PING");
          heard instanceof List<?> message && message.size() == 4;
          heard = bystander.readValue()) {
        found.add("publishes " + owner(message.get(2).toString()));
      }
    } catch (UncheckedIOException closed) {
      found.add("disconnects");
    }
  }

  private static String owner(String key) {
    return key.replaceAll(":.*", "");
  }

  /**
   * The data at one moment.
   *
   * @param keys a digest of each key
   * @param queues the fields of Q.INFO, and the text of all jobs under "jobs"
   */
  private record State(
      Map<String, Reply> summary,
      Map<String, String> keys,
      Map<String, Map<String, String>> queues) {}

  /** Changes whenever the data does. */
  private Map<String, Reply> summary() {
    return Map.of(
        "data", server.execute("DEBUG", "DIGEST"),
        "queues", server.execute("EVAL", QUEUES, "0"),
        "indexes", server.execute("FT._LIST"));
  }

  private State state() {
    State state = new State(summary(), new HashMap<>(), new HashMap<>());
    for (String key : server.execute("KEYS", "*").texts()) {
      state.keys.put(key, server.execute("DEBUG", "DIGEST-VALUE", key).toString());
      if (server.execute("TYPE", key).text().equals("queue")) {
        Map<String, String> info = new HashMap<>();
        fields(server.execute("Q.INFO", key))
            .forEach((name, value) -> info.put(name, value.isNil() ? "" : value.text()));
        for (String jobs : List.of("READY", "DELAYED", "LEASED", "SUSPENDED", "DEAD")) {
          info.merge(
              "jobs", server.execute("Q.PEEK", key, "STATE", jobs).toString(), String::concat);
        }
        state.queues.put(key, info);
      }
    }
    return state;
  }

  private static void compare(State before, State after, Set<String> found) {
    if (!before.summary.get("indexes").equals(after.summary.get("indexes"))) {
      found.add("indexes");
    }
    before.keys.keySet().stream()
        .filter(key -> !after.keys.containsKey(key))
        .forEach(key -> found.add("deletes " + owner(key)));
    after.keys.forEach((key, digest) -> {
      if (!digest.equals(before.keys.get(key))) {
        found.add("writes " + owner(key));
      }
    });
    after.queues.forEach((key, queue) -> {
      if (key.startsWith("jobs:")) {
        compare(key, before.queues.getOrDefault(key, Map.of()), queue, found);
      }
    });
  }

  private static void compare(
      String key, Map<String, String> before, Map<String, String> after, Set<String> found) {
    // A job that dies arrives as a letter, on the authority of whoever has set DEADLETTER.
    if (growth("total-put", before, after) > Math.max(0, growth("letters", before, after))
        || after.get("jobs").contains("chosen")) {
      found.add("puts " + key);
    }
    String letters = after.getOrDefault("deadletter", "");
    if (!letters.isEmpty() && !letters.equals(before.get("deadletter"))) {
      found.add("puts " + letters);
    }
    if (growth("total-delivered", before, after) > 0) {
      found.add("takes jobs");
    }
    if (growth("paused", before, after) > 0) {
      found.add("pauses");
    }
    if (before.isEmpty()) {
      found.add("creates queue");
      return;
    }
    if (before.get("jobs").contains("kept") && !after.get("jobs").contains("kept")) {
      found.add("discards jobs"); // one that no worker can take
    }
    if (growth("maxsize", before, after) != 0) {
      found.add("sets options");
    }
  }

  private static long growth(String field, Map<String, String> before, Map<String, String> after) {
    return Long.parseLong(after.getOrDefault(field, "0"))
        - Long.parseLong(before.getOrDefault(field, "0"));
  }
}
