package io.miniredis.it.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisLoadingException;
import io.lettuce.core.RedisReadOnlyException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests how Lettuce handles each injected fault: it reconnects, and repeats unanswered commands.
 */
@Timeout(60)
@Tag("slow")
class LettuceUnderFaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final MiniRedis server = MiniRedis.start();
  private final Faults faults = server.faults();
  private final ClientResources resources =
      ClientResources.builder().reconnectDelay(Delay.constant(Duration.ofMillis(5))).build();
  private final RedisClient client =
      RedisClient.create(
          resources, RedisURI.builder().withHost("127.0.0.1").withPort(server.port()).build());

  @AfterEach
  void stop() {
    client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
    resources.shutdown(0, 5, TimeUnit.SECONDS);
    server.close();
  }

  private StatefulRedisConnection<String, String> connect(ClientOptions.Builder options) {
    client.setOptions(
        options.timeoutOptions(TimeoutOptions.enabled(Duration.ofSeconds(20))).build());
    return client.connect();
  }

  private StatefulRedisConnection<String, String> connect() {
    return connect(ClientOptions.builder());
  }

  private StatefulRedisConnection<String, String> impatient() {
    client.setOptions(ClientOptions.builder().timeoutOptions(TimeoutOptions.enabled()).build());
    StatefulRedisConnection<String, String> connection = client.connect();
    connection.setTimeout(TIMEOUT);
    return connection;
  }

  @Test
  void errorsHaveTheirExceptions() {
    RedisCommands<String, String> redis = connect().sync();
    try (Fault fault = faults.onAny().readOnly()) {
      assertThatThrownBy(() -> redis.set("k", "v")).isInstanceOf(RedisReadOnlyException.class);
      assertThat(redis.get("k")).isNull();
      assertThat(fault.hits()).isEqualTo(1);
    }
    try (Fault fault = faults.onAny().loading()) {
      assertThatThrownBy(() -> redis.get("k")).isInstanceOf(RedisLoadingException.class);
      assertThat(fault.hits()).isEqualTo(1);
    }
    assertThat(redis.set("k", "v")).isEqualTo("OK");
  }

  @Test
  void aCutReplyIsSentAgainSoThatItCountsTwice() {
    RedisCommands<String, String> redis = connect().sync();
    faults.on("INCR").once().cutAfter();
    assertThat(redis.incr("n")).isEqualTo(2);
  }

  @Test
  void aCutCommandIsSentAgainSoThatItCountsOnce() {
    RedisCommands<String, String> redis = connect().sync();
    faults.on("INCR").times(3).cutBefore();
    assertThat(redis.incr("n")).isEqualTo(1);
  }

  @Test
  void aReplyThatIsCutInItsMiddleIsSentAgain() {
    RedisCommands<String, String> redis = connect().sync();
    redis.set("k", "0123456789");
    faults.on("GET").once().cutReplyAfter(8);
    assertThat(redis.get("k")).isEqualTo("0123456789");
  }

  @Test
  void withoutReconnectingACutIsAnError() {
    RedisCommands<String, String> redis =
        connect(ClientOptions.builder().autoReconnect(false)).sync();
    faults.on("INCR").once().cutAfter();
    assertThatThrownBy(() -> redis.incr("n")).isInstanceOf(RedisException.class);
    assertThat(connect().sync().get("n")).isEqualTo("1");
  }

  @Test
  void reconnectingRetriesRefusedConnections() {
    RedisCommands<String, String> redis = connect().sync();
    redis.set("k", "v");
    try (Fault fault = faults.onConnect().times(3).refuse()) {
      assertThat(faults.cutConnections()).isEqualTo(1);
      assertThat(redis.get("k")).isEqualTo("v");
      assertThat(fault.hits()).isEqualTo(3);
    }
  }

  @Test
  void reconnectingWaitsForALoadingServer() {
    RedisCommands<String, String> redis = connect().sync();
    try (Fault fault = faults.on("HELLO").times(2).error("LOADING not yet")) {
      faults.cutConnections();
      assertThat(redis.set("k", "v")).isEqualTo("OK");
      assertThat(fault.hits()).isEqualTo(2);
    }
  }

  @Test
  void aLostReplyIsATimeoutUntilTheFaultEnds() {
    StatefulRedisConnection<String, String> connection = impatient();
    RedisCommands<String, String> redis = connection.sync();
    try (Fault fault = faults.on("SET").once().dropReply()) {
      assertThatThrownBy(() -> redis.set("k", "v"))
          .isInstanceOf(RedisCommandTimeoutException.class);
      assertThatThrownBy(() -> redis.get("k")).isInstanceOf(RedisCommandTimeoutException.class);
      assertThat(fault.hits()).isEqualTo(1);
      connection.setTimeout(Duration.ofSeconds(20));
    }
    assertThat(redis.get("k")).isEqualTo("v");
  }

  @Test
  void aDelayBeyondTheTimeoutIsATimeoutAndTheNextCommandGetsItsOwnReply() {
    StatefulRedisConnection<String, String> connection = impatient();
    RedisCommands<String, String> redis = connection.sync();
    try (Fault fault = faults.on("INCR").once().delay(Duration.ofHours(1))) {
      assertThatThrownBy(() -> redis.incr("n")).isInstanceOf(RedisCommandTimeoutException.class);
      assertThat(fault.hits()).isEqualTo(1);
      connection.setTimeout(Duration.ofSeconds(20));
      server.clock().advance(Duration.ofHours(1));
      assertThat(redis.get("n")).isEqualTo("1");
    }
  }

  @Test
  void repliesInPiecesAndSlowOnesAreRead() {
    StatefulRedisConnection<String, String> connection = connect();
    String value = "0123456789".repeat(100);
    connection.sync().set("k", value);
    faults.on("GET").after(5).replySlowly(400, Duration.ofMillis(5));
    faults.on("GET").times(5).replyInPieces(1);
    List<RedisFuture<String>> all = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      all.add(connection.async().get("k"));
      all.add(connection.async().echo("between " + i));
    }
    for (int i = 0; i < 10; i++) {
      assertThat(all.get(2 * i).toCompletableFuture().join()).isEqualTo(value);
      assertThat(all.get(2 * i + 1).toCompletableFuture().join()).isEqualTo("between " + i);
    }
  }

  @Test
  void aTransactionThatIsRefusedAtQueueingIsAborted() {
    RedisCommands<String, String> redis = connect().sync();
    faults.on("SET").once().error("READONLY for now");
    redis.multi();
    redis.set("k", "v");
    assertThatThrownBy(redis::exec).hasMessageContaining("EXECABORT");
    redis.multi();
    redis.set("k", "v");
    TransactionResult result = redis.exec();
    assertThat(result).hasSize(1);
  }

  @Test
  void aSubscriberResubscribesAfterAReconnect() throws Exception {
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    client.setOptions(ClientOptions.create());
    StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub();
    subscriber.addListener(
        new RedisPubSubAdapter<>() {
          @Override
          public void subscribed(String channel, long count) {
            received.add("subscribed");
          }

          @Override
          public void message(String channel, String message) {
            received.add(message);
          }
        });
    subscriber.sync().subscribe("news");
    assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("subscribed");
    assertThat(faults.cutConnections()).isEqualTo(1);
    assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("subscribed");
    connect().sync().publish("news", "hello");
    assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("hello");
  }

  @Test
  void aBlockedPopLosesItsElementWhenTheReplyIsCut() {
    StatefulRedisConnection<String, String> waiting = connect();
    RedisCommands<String, String> other = client.connect().sync();
    faults.on("BLPOP").once().cutAfter();
    RedisFuture<?> popped = waiting.async().blpop(0, "list");
    Await.until("the client is blocked", () -> server.blockedClients() > 0);
    other.rpush("list", "lost");
    other.rpush("list", "next"); // Lettuce has repeated the blocking command
    assertThat(popped.toCompletableFuture().join()).hasToString("KeyValue[list, next]");
  }
}
