package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random scripts, functions and transactions while a server fills up. The oracle is a server
 * with plenty of memory, which runs only those that were not refused.
 */
class AllOrNothingTest extends ReplicationTestBase {
  private static final long SEED = Long.getLong("seed", 1);
  private static final long HEAP = 16 << 20;
  private static final int REFUSALS = 30; // in a row: then the server is full
  private static final String BODY =
      """
      local i = 1
      while i <= #ARGV do
        local n = tonumber(ARGV[i])
        redis.call(unpack(ARGV, i + 1, i + n))
        i = i + n + 1
      end
      return 'done'
      """;

  private final Random random = new Random(SEED);
  @TempDir Path folder;
  private int units;

  @ParameterizedTest
  @ValueSource(strings = {"maxmemory 0", "maxmemory 10mb", "maxmemory-policy volatile-lru"})
  void eachIsWholeOrAbsentAlsoOnAReplicaAndAfterARestart(String setting) {
    MiniRedis.Builder logged = builder(setting, "appendonly yes", "dir " + folder).heapLimit(HEAP);
    MiniRedis master = closing(logged.start());
    MiniRedis replica = closing(builder().heapLimit(HEAP).replicaOf(master).start());
    MiniRedis oracle = server();
    awaitInStep(replica, master);
    TestClient client = client(master);
    TestClient expected = client(oracle);
    TestClient cache = client(master);
    cache.send("SELECT", "1");
    String library =
        "#!lua name=l\nredis.register_function('f', function(_, ARGV) " + BODY + " end)";
    client.send("FUNCTION", "LOAD", library);
    expected.send("FUNCTION", "LOAD", library);

    for (; units < 70; units++) {
      Stream.of(client, expected)
          .forEach(each -> each.send("SETRANGE", "ballast" + units, "100000", "x"));
    }

    for (int refused = 0; refused < REFUSALS; units++) {
      assertThat(units).as("units, with seed " + SEED).isLessThan(20_000);
      cache.send("SET", "cached" + units, value(20_000), "EX", "3600");
      List<String[]> requests = randomUnit();
      String reply = send(client, requests);
      if (reply.contains("OOM") || reply.contains("EXECABORT")) {
        refused++;
      } else {
        refused = 0;
        assertThat(reply).isEqualTo(send(expected, requests));
      }
    }

    awaitInStep(replica, master);
    assertThat(info(master, "sync_full")).as("the replica has accepted everything").isEqualTo("1");
    replica.close();
    master.close();
    MiniRedis restarted = closing(logged.start());
    run(restarted, "SELECT 1", "FLUSHDB");
    assertThat(digest(restarted)).as("seed " + SEED).isEqualTo(digest(oracle));
  }

  private static String send(TestClient client, List<String[]> requests) {
    client.writeRaw(requests.stream().map(TestClient::encode).collect(Collectors.joining()));
    return client.readMany(requests.size()).getLast();
  }

  private List<String[]> randomUnit() {
    List<String[]> requests = new ArrayList<>();
    switch (random.nextInt(5)) {
      case 0 -> requests.add(script("EVAL", BODY));
      case 1 -> requests.add(script("EVAL", "#!lua flags=no-cluster\n" + BODY));
      case 2 -> requests.add(script("FCALL", "f"));
      default -> {
        requests.add(new String[] {"MULTI"});
        for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
          requests.addAll(
              random.nextBoolean() ? writes() : List.<String[]>of(script("EVAL", BODY)));
        }
        requests.add(new String[] {"EXEC"});
      }
    }
    return requests;
  }

  private String[] script(String command, String program) {
    List<String> words = new ArrayList<>(List.of(command, program, "0"));
    for (String[] write : writes()) {
      words.add(Integer.toString(write.length));
      words.addAll(List.of(write));
    }
    return words.toArray(String[]::new);
  }

  /** Most begin with a removal, which lets a script pass the data limit. */
  private List<String[]> writes() {
    List<String[]> writes = new ArrayList<>();
    if (random.nextInt(4) > 0) {
      writes.add(new String[] {"LPOP", "list"});
    }
    int longest = random.nextInt(40) == 0 ? 300_000 : 5000;
    for (int i = random.nextInt(longest > 5000 ? 3 : 30); i >= 0; i--) {
      String key = units + ":" + writes.size();
      writes.add(
          switch (random.nextInt(7)) {
            case 0 -> new String[] {"SET", "string" + key, value(longest)};
            case 1 -> new String[] {"HSET", "hash" + units / 10, key, value(longest)};
            case 2 -> new String[] {"RPUSH", "list", value(100), value(longest)};
            case 3 -> new String[] {"SETRANGE", "padded" + key, "3000", "x"};
            case 4 -> new String[] {"ZADD", "set" + units / 10, "1", key};
            case 5 -> new String[] {"LMOVE", "list", "moved", "LEFT", "RIGHT"};
            default -> new String[] {"DEL", "string" + random.nextInt(units + 1) + ":1"};
          });
    }
    writes.add(new String[] {"INCR", "ended"});
    return writes;
  }

  private String value(int longest) {
    return "v".repeat(1 + random.nextInt(longest));
  }
}
