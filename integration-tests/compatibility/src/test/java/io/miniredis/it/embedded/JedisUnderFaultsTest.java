package io.miniredis.it.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.ConnectionFactory;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.executors.RetryableCommandExecutor;
import redis.clients.jedis.providers.PooledConnectionProvider;

/**
 * Tests how Jedis handles each injected fault: over TCP, with single connections and with a pool
 * and retries.
 */
@Timeout(60)
@Tag("slow")
class JedisUnderFaultsTest {
  private static final int TIMEOUT_MILLIS = 1000;

  private final MiniRedis server = MiniRedis.start();
  private final Faults faults = server.faults();
  private final JedisClientConfig config =
      DefaultJedisClientConfig.builder().timeoutMillis(30_000).build();
  private final Jedis jedis = connect();
  private final PooledConnectionProvider pool =
      new PooledConnectionProvider(new ConnectionFactory(address(), config));
  private final RedisClient tenacious =
      RedisClient.builder()
          .connectionProvider(pool)
          .commandExecutor(new RetryableCommandExecutor(pool, 5, Duration.ofSeconds(10)))
          .build();

  @AfterEach
  void stop() {
    jedis.close();
    tenacious.close();
    server.close();
  }

  private HostAndPort address() {
    return new HostAndPort("127.0.0.1", server.port());
  }

  private Jedis connect() {
    return new Jedis(address(), config);
  }

  @Test
  void anErrorIsADataErrorAndTheConnectionStaysGood() {
    try (Fault fault = faults.on("SET").once().readOnly()) {
      assertThatThrownBy(() -> jedis.set("k", "v"))
          .isInstanceOf(JedisDataException.class)
          .hasMessageStartingWith("READONLY");
      assertThat(jedis.set("k", "v")).isEqualTo("OK");
      assertThat(fault.hits()).isEqualTo(1);
    }
  }

  @Test
  void aLoadingServerIsADataErrorAndIsNotTriedAgain() {
    Fault fault = faults.onAny().loading();
    assertThatThrownBy(() -> tenacious.get("k"))
        .isInstanceOf(JedisDataException.class)
        .hasMessageStartingWith("LOADING");
    assertThat(fault.hits()).isEqualTo(1);
    fault.close();
    assertThat(tenacious.get("k")).isNull();
  }

  @Test
  void aLostReplyIsATimeoutAndBreaksTheConnection() {
    jedis.getConnection().setSoTimeout(TIMEOUT_MILLIS);
    faults.on("INCR").once().dropReply();
    assertThatThrownBy(() -> jedis.incr("n"))
        .isInstanceOf(JedisConnectionException.class)
        .hasMessageContaining("timed out");
    assertThat(jedis.isBroken()).isTrue();
    try (Jedis next = connect()) {
      assertThat(next.get("n")).isEqualTo("1");
    }
  }

  @Test
  void aDelayBeyondTheTimeoutIsATimeoutAndTheCommandRunsLater() {
    jedis.getConnection().setSoTimeout(TIMEOUT_MILLIS);
    try (Fault fault = faults.on("SET").once().delay(Duration.ofHours(1))) {
      assertThatThrownBy(() -> jedis.set("k", "v")).isInstanceOf(JedisConnectionException.class);
      assertThat(fault.hits()).isEqualTo(1);
      try (Jedis next = connect()) {
        assertThat(next.get("k")).isNull();
        server.clock().advance(Duration.ofHours(1)); // while the client still has its socket open
        assertThat(next.get("k")).isEqualTo("v");
      }
    }
  }

  @Test
  void aDelayWithinTheTimeoutIsOnlySlow() {
    faults.on("GET").delay(Duration.ofMillis(TIMEOUT_MILLIS / 50));
    long begin = System.nanoTime();
    assertThat(jedis.get("k")).isNull();
    assertThat(Duration.ofNanos(System.nanoTime() - begin))
        .isGreaterThanOrEqualTo(Duration.ofMillis(TIMEOUT_MILLIS / 50));
  }

  @Test
  void aRetryAfterACutReplyCountsTwice() {
    faults.on("INCR").once().cutAfter();
    assertThat(tenacious.incr("n")).isEqualTo(2);
  }

  @Test
  void aRetryAfterACutCommandCountsOnce() {
    faults.on("INCR").times(3).cutBefore();
    assertThat(tenacious.incr("n")).isEqualTo(1);
  }

  @Test
  void aReplyThatIsCutInItsMiddleIsAConnectionError() {
    jedis.set("k", "0123456789");
    faults.on("GET").once().cutReplyAfter(8);
    assertThatThrownBy(() -> jedis.get("k")).isInstanceOf(JedisConnectionException.class);
  }

  @Test
  void repliesInPiecesAndSlowOnesAreRead() {
    String value = "0123456789".repeat(100);
    jedis.set("k", value);
    faults.on("GET").replyInPieces(1);
    assertThat(jedis.get("k")).isEqualTo(value);
    faults.clear();
    faults.on("GET").replySlowly(400, Duration.ofMillis(5));
    assertThat(jedis.get("k")).isEqualTo(value);
  }

  @Test
  void aPipelineIsAnsweredUpToTheCut() {
    faults.on("INCR").after(2).once().cutBefore();
    Pipeline pipeline = jedis.pipelined();
    Response<Long> first = pipeline.incr("n");
    Response<Long> second = pipeline.incr("n");
    Response<Long> third = pipeline.incr("n");
    assertThatThrownBy(pipeline::sync).isInstanceOf(JedisConnectionException.class);
    assertThat(tenacious.get("n")).isEqualTo("2");
    assertThat(first).isNotNull();
    assertThat(second).isNotNull();
    assertThat(third).isNotNull();
  }

  @Test
  void aPipelineWithAnErrorInItsMiddleKeepsItsOrder() {
    faults.on("INCR").after(1).once().error("ERR not this one");
    Pipeline pipeline = jedis.pipelined();
    Response<Long> first = pipeline.incr("n");
    Response<Long> second = pipeline.incr("n");
    Response<Long> third = pipeline.incr("n");
    pipeline.sync();
    assertThat(first.get()).isEqualTo(1);
    assertThatThrownBy(second::get).hasMessage("ERR not this one");
    assertThat(third.get()).isEqualTo(2);
  }

  @Test
  void aTransactionMayBeCommittedThoughItsClientSeesAnError() {
    faults.on("EXEC").once().cutAfter();
    Transaction transaction = jedis.multi();
    transaction.incr("n");
    transaction.incr("n");
    assertThatThrownBy(transaction::exec).isInstanceOf(JedisConnectionException.class);
    assertThat(tenacious.get("n")).isEqualTo("2");
  }

  @Test
  void refusedConnectionsAreTriedAgain() {
    pool.getPool().clear(); // replacing a broken one would meet the refusal
    try (Fault fault = faults.onConnect().times(3).refuse()) {
      assertThat(tenacious.set("k", "v")).isEqualTo("OK");
      assertThat(fault.hits()).isEqualTo(3);
    }
    faults.onConnect().once().refuse();
    assertThatThrownBy(
            () -> {
              try (Jedis refused = connect()) {
                refused.ping();
              }
            })
        .isInstanceOf(JedisConnectionException.class);
  }

  @Test
  void aPoolReplacesConnectionsThatWereCutWhileIdle() {
    assertThat(tenacious.set("k", "v")).isEqualTo("OK");
    assertThat(faults.cutConnections()).isPositive();
    assertThat(tenacious.get("k")).isEqualTo("v");
  }
}
