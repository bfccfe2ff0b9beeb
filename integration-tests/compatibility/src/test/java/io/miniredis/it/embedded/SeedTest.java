package io.miniredis.it.embedded;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.server.value.bytes.Hashing;
import java.io.File;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed makes replies repeat, whatever the key of the hash function is. */
class SeedTest {
  private static final String HASH_KEY = "the hash of an empty text";

  /** A line with # runs for the numbers 0 to 199, so that each collection is a hash table. */
  private static final String DATA =
      """
      SET key:# v
      SADD big m#
      SADD other m#0
      SADD numbers #
      HSET hash f# v#
      ZADD zset 1 m#
      HSET doc:# tag t# group g text LONG a 1 b 2 c 3 d 4
      TS.CREATE ts:# LABELS kind k name n#
      VADD vectors VALUES 2 # 1 e#
      Q.REPEAT queue r# EVERY 100000 job
      JSON.SET json:# $ {"a":#}
      """;

  private static final List<String> COMMANDS =
      """
      KEYS *
      RANDOMKEY
      SMEMBERS big
      SUNION big other
      SINTER big other
      SDIFF big other
      SINTERSTORE small big other
      SMEMBERS small
      SRANDMEMBER small
      SRANDMEMBER big
      SRANDMEMBER big 5
      SRANDMEMBER big -5
      SRANDMEMBER big 500
      SORT big BY nosort
      SORT big BY missing:* ALPHA LIMIT 0 5
      SPOP numbers 3
      SPOP big
      SPOP big 100
      SPOP other 500
      HGETALL hash
      HKEYS hash
      HVALS hash
      HRANDFIELD hash
      HRANDFIELD hash 5 WITHVALUES
      HRANDFIELD hash -5
      HRANDFIELD hash 500
      ZRANDMEMBER zset
      ZRANDMEMBER zset 5
      ZRANDMEMBER zset -5
      ZUNION 2 big zset
      VRANDMEMBER vectors
      VRANDMEMBER vectors 5
      VRANDMEMBER vectors -5
      VSIM vectors VALUES 2 7 1
      PUBSUB CHANNELS
      PUBSUB SHARDCHANNELS
      Q.REPEATS queue
      TS.QUERYINDEX kind=k
      TS.MGET FILTER kind=k
      FT.CREATE index PREFIX 1 doc: SCHEMA tag TAG group TAG
      FT.SEARCH index *
      FT.TAGVALS index tag
      FT.AGGREGATE index * GROUPBY 1 @group REDUCE RANDOM_SAMPLE 2 @tag 3 REDUCE TOLIST 1 @tag
      EVAL return{math.random(1000000),redis.call('SRANDMEMBER','big'),redis.call('HKEYS','hash')} 0
      LOLWUT
      CONFIG GET *max*
      COMMAND
      COMMAND INFO
      COMMAND LIST
      COMMAND DOCS
      FUNCTION LIST
      MODULE LIST
      ACL CAT read
      """
          .lines()
          .toList();

  /** Runs the commands; public, for another class loader. */
  public static final class Run implements Callable<Map<String, String>> {
    @Override
    public Map<String, String> call() throws Exception {
      try (MiniRedis server = MiniRedis.builder().seed(42).start();
          Socket subscriber = new Socket(server.host(), server.port())) {
        String channels = IntStream.range(0, 20).mapToObj(i -> " c" + i).collect(joining());
        String lines = "SUBSCRIBE" + channels + "\nSSUBSCRIBE" + channels + "\nQ\n";
        subscriber.getOutputStream().write(lines.getBytes(StandardCharsets.US_ASCII));
        while (subscriber.getInputStream().read() != '-') {} // the error of the last command
        server.clock().freeze();
        for (String line : DATA.replace("LONG", "x".repeat(100)).lines().toList()) {
          IntStream.range(0, 200)
              .forEach(i -> server.execute(line.replace("#", "" + i).split(" ")));
        }
        Map<String, String> replies = new LinkedHashMap<>();
        for (String command : COMMANDS) {
          String reply = server.execute(command.split(" ")).toString();
          replies.put(command, reply.replaceAll("\\b\\d{13}\\b", "time"));
        }
        replies.put(HASH_KEY, Long.toString(Hashing.hash(new byte[0], 0, 0)));
        return replies;
      }
    }
  }

  @Test
  @Tag("slow")
  void repliesAreTheSameUnderAnotherHashKey() throws Exception {
    Map<String, String> here = new Run().call();
    Map<?, ?> there = inAnotherClassLoader();

    assertThat(there.get(HASH_KEY)).isNotEqualTo(here.get(HASH_KEY));
    assertThat(COMMANDS).filteredOn(line -> !there.get(line).equals(here.get(line))).isEmpty();
  }

  private static Map<?, ?> inAnotherClassLoader() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      path.add(new File(entry).toURI().toURL());
    }
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      Object run = loader.loadClass(Run.class.getName()).getConstructor().newInstance();
      return (Map<?, ?>) ((Callable<?>) run).call();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Test
  void theTableHasEveryCommandThatIsRandomOrUnordered() {
    try (MiniRedis server = MiniRedis.start()) {
      assertThat(
              server.execute("COMMAND").list().stream()
                  .flatMap(row -> Stream.concat(Stream.of(row), row.list().get(9).list().stream()))
                  .map(Reply::list)
                  .filter(row -> (row.get(0) + " " + row.get(7)).matches(".*(rand|output_order).*"))
                  .map(row -> String.valueOf(row.get(0).text()).replace('|', ' ')))
          .hasSizeGreaterThan(15)
          .allSatisfy(name ->
              assertThat(COMMANDS)
                  .as(name)
                  .anyMatch(line -> line.matches("(?i)" + name + "( .*)?")));
    }
  }

  @Test
  void aResetRepeatsTheChoicesAndAnotherSeedChangesThem() {
    try (MiniRedis one = MiniRedis.builder().seed(1).start();
        MiniRedis two = MiniRedis.builder().seed(2).start()) {
      List<String> first = popAll(one);
      one.reset();

      assertThat(popAll(one)).isEqualTo(first);
      assertThat(popAll(two)).isNotEqualTo(first).containsExactlyInAnyOrderElementsOf(first);
    }
  }

  private static List<String> popAll(MiniRedis server) {
    IntStream.range(0, 30).forEach(i -> server.execute("SADD", "s", "m" + i));
    return IntStream.range(0, 30).mapToObj(i -> server.execute("SPOP", "s").toString()).toList();
  }

  @Test
  void choicesStillReachEveryElement() {
    try (MiniRedis server = MiniRedis.builder().seed(7).start()) {
      server.execute("SADD", "s", "a", "b", "c", "d");
      Set<String> seen = new HashSet<>();
      IntStream.range(0, 100).forEach(i -> seen.add(server.execute("SRANDMEMBER", "s").toString()));

      assertThat(seen).hasSize(4);
    }
  }
}
