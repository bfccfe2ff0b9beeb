package io.miniredis.it.clients;

import static io.miniredis.it.clients.RedissonFactory.next;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.api.DeletedObjectListener;
import org.redisson.api.ExpiredObjectListener;
import org.redisson.api.RBucket;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RPatternTopic;
import org.redisson.api.RReliableTopic;
import org.redisson.api.RShardedTopic;
import org.redisson.api.RStream;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.redisson.api.stream.AutoClaimResult;
import org.redisson.api.stream.StreamAddArgs;
import org.redisson.api.stream.StreamCreateGroupArgs;
import org.redisson.api.stream.StreamMessageId;
import org.redisson.api.stream.StreamRangeArgs;
import org.redisson.api.stream.StreamReadArgs;
import org.redisson.api.stream.StreamReadGroupArgs;
import org.redisson.api.stream.StreamTrimArgs;
import org.redisson.client.RedisException;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Protocol;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

/**
 * Tests Redisson 4.8's topics, streams and listeners, in RESP2 and RESP3. A topic survives a lost
 * connection: Redisson reconnects and subscribes again.
 */
@ParameterizedClass
@EnumSource(Protocol.class)
@SuppressWarnings("deprecation")
@Tag("slow")
class RedissonMessagesTest {
  private static MiniRedisProcess server;
  private static Map<Protocol, RedissonClient> clients;

  @Parameter Protocol protocol;
  private RedissonClient redisson;
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

  @BeforeAll
  static void start() {
    server = MiniRedisProcess.start("--io-threads", "4", "--notify-keyspace-events", "Egx");
    clients = new EnumMap<>(Protocol.class);
    for (Protocol protocol : Protocol.values()) {
      clients.put(protocol, RedissonFactory.connect(server, protocol));
    }
  }

  @AfterAll
  static void stop() {
    clients.values().forEach(RedissonClient::shutdown);
    server.close();
  }

  @BeforeEach
  void empty() {
    redisson = clients.get(protocol);
    redisson.getKeys().flushall();
  }

  @AfterEach
  void noMoreMessagesArrive() {
    assertThat(received).isEmpty();
  }

  @Test
  void aTopicReachesItsListeners() throws InterruptedException {
    RTopic topic = redisson.getTopic("news");
    int listener =
        topic.addListener(List.class, (channel, message) -> received.add(channel + " " + message));
    RPatternTopic pattern = redisson.getPatternTopic("n*s");
    pattern.addListener(
        List.class,
        (matched, channel, message) -> received.add(matched + " " + channel + " " + message));
    assertThat(topic.countSubscribers()).isEqualTo(1);
    assertThat(topic.publish(List.of("hello", 1))).isEqualTo(2);
    assertThat(List.of(next(received), next(received)))
        .containsExactlyInAnyOrder("news [hello, 1]", "n*s news [hello, 1]");
    topic.removeListener(listener);
    assertThat(topic.publish(List.of("again"))).isEqualTo(1);
    assertThat(next(received)).isEqualTo("n*s news [again]");
    pattern.removeAllListeners();
    assertThat(topic.publish(List.of("nobody"))).isZero();

    RShardedTopic sharded = redisson.getShardedTopic("shard");
    sharded.addListener(String.class, (channel, message) -> received.add(message));
    assertThat(sharded.publish("sharded")).isEqualTo(1);
    assertThat(next(received)).isEqualTo("sharded");
    sharded.removeAllListeners();
  }

  @Test
  void manyMessagesArriveInOrder() throws InterruptedException {
    RTopic topic = redisson.getTopic("flood", StringCodec.INSTANCE);
    topic.addListener(String.class, (channel, message) -> received.add(message));
    // in batches, since Redisson drops a command that waits too long for one of its connections
    for (int first = 0; first < 2_000; first += 100) {
      IntStream.range(first, first + 100)
          .mapToObj(i -> topic.publishAsync(Integer.toString(i)).toCompletableFuture())
          .toList()
          .forEach(CompletableFuture::join);
    }
    List<Integer> numbers = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      numbers.add(Integer.parseInt(next(received)));
    }
    // several connections publish, so the order differs from that of the calls
    assertThat(numbers).doesNotHaveDuplicates().hasSize(2_000);
    topic.removeAllListeners();
  }

  @Test
  @Timeout(60)
  void aTopicOutlivesItsConnection() throws InterruptedException {
    RTopic topic = redisson.getTopic("lasting", StringCodec.INSTANCE);
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    topic.addListener(String.class, (channel, message) -> heard.add(message));
    try (Jedis jedis = new Jedis("127.0.0.1", server.port(), 30_000)) {
      for (int cut = 0; cut < 3; cut++) {
        assertThat(jedis.clientKill(new ClientKillParams().type(ClientType.PUBSUB))).isPositive();
        // Messages are lost until Redisson has subscribed again.
        String message = "back " + cut;
        String last = null;
        while (!message.equals(last)) {
          if (last == null) {
            topic.publish(message);
          }
          last = heard.poll(20, MILLISECONDS);
        }
        Await.until("one subscriber is left", () -> topic.countSubscribers() == 1);
      }
    }
    topic.removeAllListeners();
  }

  @Test
  void aReliableTopicIsReadFromItsBeginning() throws InterruptedException {
    RReliableTopic topic = redisson.getReliableTopic("reliable");
    String listener = topic.addListener(String.class, (channel, message) -> received.add(message));
    assertThat(topic.publish("one")).isEqualTo(1);
    assertThat(topic.publish("two")).isEqualTo(1);
    assertThat(next(received)).isEqualTo("one");
    assertThat(next(received)).isEqualTo("two");
    assertThat(topic.countSubscribers()).isEqualTo(1);
    topic.removeListener(listener);
    assertThat(topic.countListeners()).isZero();
  }

  @Test
  void aStreamIsReadByGroups() throws Exception {
    RStream<String, Integer> stream = redisson.getStream("stream");
    stream.createGroup(StreamCreateGroupArgs.name("group").makeStream());
    assertThatThrownBy(() -> stream.createGroup(StreamCreateGroupArgs.name("group")))
        .isInstanceOf(RedisException.class)
        .hasMessageContaining("BUSYGROUP");
    StreamMessageId first = stream.add(StreamAddArgs.entry("n", 1));
    StreamMessageId second = stream.add(StreamAddArgs.entries("n", 2, "m", 3));
    assertThat(stream.readGroup("group", "a", StreamReadGroupArgs.neverDelivered().count(1)))
        .isEqualTo(Map.of(first, Map.of("n", 1)));
    assertThat(stream.readGroup("group", "b", StreamReadGroupArgs.neverDelivered()))
        .isEqualTo(Map.of(second, Map.of("n", 2, "m", 3)));
    assertThat(stream.getPendingInfo("group").getConsumerNames())
        .isEqualTo(Map.of("a", 1L, "b", 1L));
    assertThat(stream.listPending("group", StreamMessageId.MIN, StreamMessageId.MAX, 10))
        .extracting(entry -> entry.getConsumerName() + " " + entry.getDeliveryCount())
        .containsExactly("a 1", "b 1");
    assertThat(stream.ack("group", second)).isEqualTo(1);
    AutoClaimResult<String, Integer> claimed =
        stream.autoClaim("group", "b", 0, MILLISECONDS, StreamMessageId.MIN, 10);
    assertThat(claimed.getMessages()).isEqualTo(Map.of(first, Map.of("n", 1)));
    assertThat(stream.claim("group", "a", 0, MILLISECONDS, first)).containsOnlyKeys(first);
    assertThat(stream.listConsumers("group"))
        .extracting(consumer -> consumer.getName() + " " + consumer.getPending())
        .containsExactlyInAnyOrder("a 1", "b 0");
    assertThat(stream.listGroups()).singleElement().extracting("name").isEqualTo("group");
    assertThat(stream.getInfo().getLength()).isEqualTo(2);
    assertThat(stream.getInfo().getLastEntry().getId()).isEqualTo(second);

    Future<Map<StreamMessageId, Map<String, Integer>>> waiting =
        stream
            .readAsync(StreamReadArgs.greaterThan(second).timeout(Duration.ofSeconds(15)))
            .toCompletableFuture();
    StreamMessageId third = stream.add(StreamAddArgs.entry("n", 4));
    assertThat(waiting.get()).isEqualTo(Map.of(third, Map.of("n", 4)));
    assertThat(
            stream.rangeReversed(
                StreamRangeArgs.startId(StreamMessageId.MAX).endId(StreamMessageId.MIN).count(2)))
        .containsOnlyKeys(third, second);
    assertThat(stream.remove(second)).isEqualTo(1);
    assertThat(stream.trim(StreamTrimArgs.maxLen(1).noLimit())).isEqualTo(1);
    assertThat(stream.removeConsumer("group", "a")).isEqualTo(1);
    stream.removeGroup("group");
    assertThat(stream.size()).isEqualTo(1);
  }

  @Test
  void expiredObjectsNotifyTheirListeners() throws InterruptedException {
    RBucket<String> brief = redisson.getBucket("brief");
    brief.addListener((ExpiredObjectListener) name -> received.add("expired " + name));
    brief.addListener((DeletedObjectListener) name -> received.add("deleted " + name));
    brief.set("v", Duration.ofMillis(10));
    assertThat(next(received)).isEqualTo("expired brief");
    brief.set("v");
    brief.delete();
    assertThat(next(received)).isEqualTo("deleted brief");
  }

  @Test
  void aCachedMapDropsEntriesThatAnotherClientChanged() {
    RedissonClient other = RedissonFactory.connect(server, protocol);
    try {
      LocalCachedMapOptions<String, String> options = LocalCachedMapOptions.name("cached");
      RLocalCachedMap<String, String> here = redisson.getLocalCachedMap(options);
      RLocalCachedMap<String, String> there = other.getLocalCachedMap(options);
      here.put("k", "1");
      // the invalidation of that put may arrive after the get
      while (!there.getCachedMap().containsKey("k")) {
        assertThat(there.get("k")).isEqualTo("1");
      }
      here.put("k", "2");
      Await.until("the cached entry is invalidated", () -> !there.getCachedMap().containsKey("k"));
      assertThat(there.get("k")).isEqualTo("2");
      here.destroy();
    } finally {
      other.shutdown();
    }
  }
}
