package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.miniredis.junit.MiniRedisExtension;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

/** Runs Spring Boot tests concurrently, as far as their locks allow it. */
class TestRunsTest {
  private static TestExecutionSummary run(Class<?>... classes) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    String parallel = "junit.jupiter.execution.parallel.";
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(Arrays.stream(classes).map(each -> selectClass(each)).toList())
                .configurationParameter(parallel + "enabled", "true")
                .configurationParameter(parallel + "mode.default", "concurrent")
                .configurationParameter(parallel + "config.strategy", "fixed")
                .configurationParameter(parallel + "config.fixed.parallelism", "8")
                .build(),
            listener);
    return listener.getSummary();
  }

  private static void assertPassed(int tests, TestExecutionSummary summary) {
    assertThat(summary.getFailures()).map(TestExecutionSummary.Failure::getException).isEmpty();
    assertThat(summary.getTestsSucceededCount()).isEqualTo(tests);
  }

  @Configuration(proxyBeanMethods = false)
  static class Empty {}

  @SpringBootTest(classes = Empty.class)
  @MiniRedisTest
  abstract static class Meeting {
    static final CyclicBarrier ALL_FOUR = new CyclicBarrier(4);
    static final Set<MiniRedis> SERVERS = ConcurrentHashMap.newKeySet();

    @Test
    void waitsForTheOthers(MiniRedis server) throws Exception {
      SERVERS.add(server);
      ALL_FOUR.await(1, TimeUnit.MINUTES);
    }
  }

  static class First extends Meeting {}

  @TestPropertySource(properties = "shop=second")
  static class Second extends Meeting {}

  @TestPropertySource(properties = "shop=third")
  static class Third extends Meeting {}

  @SpringBootTest(classes = Empty.class, args = "--shop=fourth")
  static class Fourth extends Meeting {}

  @Test
  void classesWithDifferentServersOverlap() {
    assertPassed(4, run(First.class, Second.class, Third.class, Fourth.class));
    assertThat(Meeting.SERVERS).hasSize(4);
  }

  @MiniRedisTest
  abstract static class Sharing {
    static final Set<MiniRedis> SERVERS = ConcurrentHashMap.newKeySet();

    @RepeatedTest(20)
    void seesItsOwnDataOnly(MiniRedis server) {
      SERVERS.add(server);
      for (int i = 1; i <= 10; i++) {
        assertThat(server.execute("INCR", "n").number()).isEqualTo(i);
      }
    }
  }

  @SpringBootTest(classes = Empty.class)
  static class One extends Sharing {}

  @SpringBootTest(classes = Empty.class)
  static class Another extends Sharing {}

  @Test
  void classesThatShareAContextTakeTurns() {
    assertPassed(40, run(One.class, Another.class));
    assertThat(Sharing.SERVERS).hasSize(1);
  }

  @SpringBootTest(classes = Empty.class)
  static class WithoutTheAnnotation {
    @Autowired MiniRedis server;

    @Test
    void missesItsFault() {
      server.faults().on("SETEX").error("ERR broken");
    }

    @RepeatedTest(5)
    void meetsItsFault() {
      String name = "client" + Thread.currentThread().hashCode();
      try (TestClient client = new TestClient(server.port())) {
        client.send("CLIENT", "SETNAME", name);
        server.faults().on("GET").client(name).once().error("ERR broken");
        client.send("GET", "k");
      }
    }
  }

  @Test
  void aFaultThatNeverFiredFailsItsOwnTestAlsoWithoutTheAnnotation() {
    TestExecutionSummary summary = run(WithoutTheAnnotation.class);

    assertThat(summary.getTestsSucceededCount()).isEqualTo(5);
    assertThat(summary.getFailures().get(0).getTestIdentifier().getDisplayName())
        .isEqualTo("missesItsFault()");
    assertThat(summary.getFailures().get(0).getException())
        .hasMessageContaining("'SETEX' never fired");
  }

  @SpringBootTest(classes = Empty.class, properties = "mini-redis.enabled=false")
  static class WithAFieldOnly {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("spring.data.redis.port", redis::port);
    }

    @Test
    void usesRedis(@Autowired Environment environment) {
      try (TestClient client =
          new TestClient(environment.getRequiredProperty("spring.data.redis.port", int.class))) {
        client.send("SET", "k", "v");
      }
      redis.server().journal().assertCount(1, "SET");
    }
  }

  @Test
  void anExtensionCanServeTheApplicationInstead() {
    assertPassed(1, run(WithAFieldOnly.class));
  }
}
