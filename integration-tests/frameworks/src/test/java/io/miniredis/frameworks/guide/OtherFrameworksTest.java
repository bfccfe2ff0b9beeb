package io.miniredis.frameworks.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager.TestInjector;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.testng.TestListenerAdapter;
import org.testng.TestNG;
import redis.clients.jedis.Jedis;

/**
 * Runs the examples of docs/guides/junit4-testng.md and docs/guides/quarkus-micronaut.md. Those of
 * Quarkus and Micronaut run without an application, which would need a build of its own.
 */
class OtherFrameworksTest {
  @Test
  void junit4RunsItsExample() {
    Result result = JUnitCore.runClasses(CartWithJUnit4.class);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).isEqualTo(2);
  }

  @Test
  void testNgRunsItsExample() {
    TestListenerAdapter results = new TestListenerAdapter();
    TestNG testNg = new TestNG(false);
    testNg.setVerbose(0);
    testNg.setTestClasses(new Class<?>[] {CartWithTestNg.class});
    testNg.addListener(results);

    testNg.run();

    assertThat(testNg.getStatus()).isZero();
    assertThat(results.getPassedTests()).hasSize(2);
  }

  @Test
  void theResourceOfQuarkusInjectsTheServerThatItNames() {
    List<MiniRedis> injected = new ArrayList<>();
    TestInjector injector =
        (Object value, Predicate<Field> fields) -> injected.add((MiniRedis) value);
    MiniRedisResource resource = new MiniRedisResource();

    String uri = resource.start().get("quarkus.redis.hosts");
    resource.inject(injector);
    resource.stop();

    assertThat(URI.create(uri).getPort()).isEqualTo(injected.get(0).port());
    assertThat(injected.get(0).isRunning()).isFalse();
  }

  @Nested
  class WithTheBaseClassForMicronaut extends MicronautTestBase {
    @RepeatedTest(2)
    void thePropertyNamesAnEmptyServer() {
      try (Jedis jedis = new Jedis(URI.create(getProperties().get("redis.uri")))) {
        assertThat(jedis.incr("visits")).isOne();
      }
    }
  }
}
