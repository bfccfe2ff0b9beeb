package io.miniredis.junit;

import static io.miniredis.junit.RespClient.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodDescriptor;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * A user's suite has the same results in any order. See integration-tests/applications/test-order
 * for other runners.
 */
class AnyOrderTest {
  private static final int TESTS = 7;

  @ResourceLock("shared server")
  abstract static class OnOneServer {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();
  }

  static class Events extends OnOneServer {
    private static TestClient listener;
    private static String position;

    @BeforeAll
    static void seedAndListen(MiniRedis server) {
      say(server, "SET stock 10");
      listener = new TestClient(server.port());
      position = "0";
    }

    @AfterAll
    static void stopListening() {
      listener.close();
    }

    @Test
    void anEventArrivesAfterAnHour(MiniRedis server) {
      server.clock().advance(Duration.ofHours(1));
      anEventArrivesNow(server);
    }

    @Test
    void anEventArrivesNow(MiniRedis server) {
      listener.write("XREAD", "BLOCK", "10000", "STREAMS", "events", position);
      position = server.execute("XADD", "events", "*", "sold", "1").text();

      assertThat(listener.read()).contains(position);
      assertThat(say(server, "DECR stock")).isEqualTo(":9");
    }
  }

  static class Unseeded extends OnOneServer {
    @Test
    void nothingIsLeft(MiniRedis server) {
      assertThat(RespClient.keysThenAddOne(server)).isEqualTo(RespClient.EMPTY);
    }

    @Test
    void streamIdsFollowTheClock(MiniRedis server) {
      server.clock().freeze();
      server.clock().set(Instant.ofEpochSecond(1));

      assertThat(server.execute("XADD", "events", "*", "sold", "1").text()).isEqualTo("1000-0");
    }
  }

  @MiniRedisTest
  static class LazyClient {
    private static TestClient connection;

    private static String save(MiniRedis server) {
      if (connection == null) {
        connection = new TestClient(server.port());
        connection.pipeline("CLIENT SETNAME shop", "CLIENT SETINFO LIB-NAME lazy");
      }
      return connection.send("SET", "name", "anna");
    }

    @AfterAll
    static void disconnect() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }

    @Test
    void aNameIsSaved(MiniRedis server) {
      save(server);
      server.journal().assertCount(1, "*");
    }

    @Test
    void aWriteFails(MiniRedis server) {
      server.faults().onAny().once().error("ERR broken");
      assertThat(save(server)).isEqualTo("-ERR broken");
    }

    @Test
    void nothingIsSaved(MiniRedis server) {
      server.journal().client("shop").assertNever("SET");
    }
  }

  static class Reversed implements MethodOrderer {
    @Override
    public void orderMethods(MethodOrdererContext context) {
      context
          .getMethodDescriptors()
          .sort(Comparator.comparing(MethodDescriptor::getDisplayName).reversed());
    }
  }

  @Test
  void inOrder() {
    assertPassed(
        TESTS, run(MethodOrderer.MethodName.class, Events.class, Unseeded.class, LazyClient.class));
  }

  @Test
  void reversed() {
    assertPassed(TESTS, run(Reversed.class, LazyClient.class, Unseeded.class, Events.class));
  }

  @Test
  void shuffled() {
    assertPassed(
        TESTS, run(MethodOrderer.Random.class, Events.class, LazyClient.class, Unseeded.class));
  }

  @Test
  void inParallel() {
    assertPassed(TESTS, TestLauncher.concurrently(Events.class, Unseeded.class, LazyClient.class));
  }

  @Test
  void eachAlone() {
    assertThat(
            Stream.of(Events.class, Unseeded.class, LazyClient.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Test.class))
                .map(method -> DiscoverySelectors.selectMethod(method.getDeclaringClass(), method)))
        .hasSize(TESTS)
        .allSatisfy(test ->
            assertPassed(1, EngineTestKit.engine("junit-jupiter").selectors(test).execute()));
  }

  private static EngineExecutionResults run(
      Class<? extends MethodOrderer> order, Class<?>... classes) {
    return TestLauncher.jupiter(classes)
        .configurationParameter(MethodOrderer.DEFAULT_ORDER_PROPERTY_NAME, order.getName())
        .configurationParameter(
            MethodOrderer.Random.RANDOM_SEED_PROPERTY_NAME, System.getProperty("seed", "1"))
        .execute();
  }

  private static void assertPassed(int tests, EngineExecutionResults results) {
    assertThat(TestLauncher.failures(results)).isEmpty();
    assertThat(results.testEvents().succeeded().count()).isEqualTo(tests);
  }
}
