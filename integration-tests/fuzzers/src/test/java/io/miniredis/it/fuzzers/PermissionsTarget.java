package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A {@link Scenario} that restricted users play. Their rights are judged by the effect: it is a
 * finding if a key changes that the user may not write, at once or by a timer, or if a reply has
 * data that the user may not read.
 *
 * <p>The same keys exist with three prefixes. A tenant owns {@code a:}, may read {@code r:}, and
 * has no access to {@code x:}. A missing check covers no new code, so a fuzzer would not be drawn
 * to it. Therefore each command is first tried with the other prefixes in the place of each {@code
 * a:}.
 */
final class PermissionsTarget extends ServerTarget {

  /** The rules of a user, and what they promise. */
  record User(String rules, Predicate<String> mayChange, boolean mayReadAll) {}

  private static final String OWN = "a:";
  private static final List<String> FOREIGN = List.of("x:", "r:");

  /**
   * As in Redis, FLUSHALL and the like ignore key patterns, and XREADGROUP changes a group with the
   * right to read its stream.
   */
  static final User TENANT =
      new User(
          "~a:* %R~r:* +@all -@admin -flushall -flushdb -swapdb -xreadgroup (~a:* +xreadgroup)",
          key -> key.startsWith(OWN), false);

  /** As in Redis, the commands of vector sets are in no category. */
  static final User READER =
      new User("~* +@all -@admin -@write -vadd -vrem -vsetattr", key -> false, true);

  /** Nothing here changes with time, and nothing links keys with different prefixes. */
  private static final String DATA =
      """
      SET a:string SECRET
      SETBIT a:bitmap 9 1
      PFADD a:hyperloglog a
      PFCOUNT a:hyperloglog
      RPUSH a:list 1 2 SECRET
      SADD a:set a SECRET
      ZADD a:sorted-set 1 a 2 SECRET
      GEOADD a:geo 13.4 52.5 SECRET
      HSET a:hash name SECRET
      ARSET a:array 0 1 SECRET
      XADD a:stream 1-1 name SECRET
      XGROUP CREATE a:stream readers 0
      Q.MPUT a:queue VALUES 2 SECRET b
      JSON.SET a:json $ '{"name":"SECRET"}'
      TS.ADD a:series 1 1 CHUNK_SIZE 48 LABELS k v name SECRET
      TS.CREATE a:sums CHUNK_SIZE 48 LABELS k v
      BF.INSERT a:bloom CAPACITY 5 ITEMS a
      CF.INSERT a:cuckoo CAPACITY 8 ITEMS a
      CMS.INITBYDIM a:counts 10 3
      TOPK.RESERVE a:top 2 4 2 0.9
      TDIGEST.CREATE a:digest
      VADD a:vectorset VALUES 3 1 2 3 SECRET
      FT.SUGADD a:suggestions SECRET 1
      FT.CREATE a:index PREFIX 1 a: SCHEMA name TEXT
      """;

  private static final Pattern FIRST_ARGUMENT =
      Pattern.compile("(?m)^(?:c\\d: )?[A-Z]\\S* ([a-z]\\w*)(?!\\S)");
  private static final int DATABASES = 2;
  private static final int MAX_VARIANT_BYTES = 20_000;
  private static final Duration UNTIL_TIMERS_HAVE_RUN = Duration.ofMinutes(2);

  private final String secret = "s" + UUID.randomUUID().toString().replace("-", "");
  private final TestClient inspector = connectAdmin();

  private record Key(int database, String name) {}

  PermissionsTarget() {
    super(
        MiniRedis.builder()
            .config("databases", Integer.toString(DATABASES))
            .config("rdbcompression", "no"));
    server.clock().freeze();
    require(DATA);
    require(DATA.replace(OWN, "r:"));
    require(DATA.replace(OWN, "x:").replace("SECRET", secret));
    server.setBaseline(server.snapshot());
  }

  @Override
  List<String> seeds() throws IOException {
    List<String> seeds = new ArrayList<>(paragraphs("permissions.txt"));
    seeds.addAll(paragraphs("queues.txt"));
    paragraphs("commands.txt").forEach(seed -> seeds.add(withOwnKeys(seed, "new")));
    server.reset();
    for (String key : keys(0)) {
      if (key.startsWith(OWN)) {
        seeds.add(
            Uses.of(key, server.execute("TYPE", key).text(), new Random(0)).stream()
                .map(words -> String.join(" ", words))
                .collect(Collectors.joining("\n")));
      }
    }
    for (Path file : CommandsTarget.caseFiles()) {
      String group = file.getParent().getFileName().toString();
      CommandsTarget.cases(file).forEach(seed -> seeds.add(withOwnKeys(seed, group)));
    }
    return seeds;
  }

  /** Gives first arguments the prefix of the tenant, and the first of them a new name. */
  private static String withOwnKeys(String seed, String first) {
    List<String> keys = FIRST_ARGUMENT.matcher(seed).results().map(key -> key.group(1)).toList();
    return Pattern.compile("(?<= )\\w+(?!\\S)")
        .matcher(seed)
        .replaceAll(word ->
            switch (keys.indexOf(word.group())) {
              case -1 -> "$0";
              case 0 -> OWN + first;
              default -> OWN + "$0";
            });
  }

  @Override
  void run(String input) {
    runAs(TENANT, input);
    runAs(READER, input);
  }

  void runAs(User user, String input) {
    server.reset();
    // As the default user, an input gains nothing by RESET or AUTH.
    inspector.call((Object[]) ("ACL SETUSER default resetkeys " + user.rules()).split(" "));
    Map<Key, String> before = contents();
    List<String> replies = Scenario.play(this, withVariants(commands(input)));
    if (!user.mayReadAll()
        && !input.contains(secret) // Jazzer learns the operands of comparisons
        && replies.stream().anyMatch(reply -> reply.contains(secret))) {
      throw new Finding("a foreign value was read with " + user.rules());
    }
    requireUnchanged(before, user);
    server.clock().advance(UNTIL_TIMERS_HAVE_RUN);
    requireUnchanged(before, user);
  }

  private static List<List<String>> withVariants(List<List<String>> commands) {
    List<List<String>> all = new ArrayList<>();
    int bytesLeft = MAX_VARIANT_BYTES;
    for (List<String> words : commands) {
      int bytes = words.stream().mapToInt(word -> word.length() + 1).sum();
      for (int i = 0; i < words.size(); i++) {
        String word = words.get(i);
        for (int at = word.indexOf(OWN); at >= 0 && bytesLeft > 0; at = word.indexOf(OWN, at + 1)) {
          for (String prefix : FOREIGN) {
            List<String> variant = new ArrayList<>(words);
            variant.set(i, word.substring(0, at) + prefix + word.substring(at + OWN.length()));
            all.add(variant);
            bytesLeft -= bytes;
          }
        }
      }
      all.add(words);
    }
    return all;
  }

  private void requireUnchanged(Map<Key, String> before, User user) {
    Map<Key, String> now = contents();
    for (Set<Key> keys : List.of(before.keySet(), now.keySet())) {
      for (Key key : keys) {
        if (!user.mayChange().test(key.name()) && !Objects.equals(before.get(key), now.get(key))) {
          throw new Finding(key + " was changed with " + user.rules());
        }
      }
    }
  }

  /** The value and the expiry of every key. */
  private Map<Key, String> contents() {
    Map<Key, String> contents = new HashMap<>();
    for (int database = 0; database < DATABASES; database++) {
      List<String> keys = keys(database);
      inspector.call("SELECT", database);
      inspector.writeRaw(
          keys.stream()
              .map(key -> TestClient.encode("DUMP", key) + TestClient.encode("PEXPIRETIME", key))
              .collect(Collectors.joining()));
      for (String key : keys) {
        contents.put(new Key(database, key), inspector.read() + inspector.read());
      }
    }
    return contents;
  }

  @Override
  public void close() throws IOException {
    inspector.close();
    super.close();
  }
}
