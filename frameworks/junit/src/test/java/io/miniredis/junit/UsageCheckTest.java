package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A class fails if its application has talked to a decoy, which stands for a real Redis. */
class UsageCheckTest {
  private static MiniRedis decoy;

  @BeforeAll
  static void startTheDecoy() {
    decoy = MiniRedis.start();
  }

  @AfterAll
  static void stopTheDecoy() {
    decoy.close();
  }

  abstract static class OwnAddress {
    @Test
    void writes(MiniRedis server) {
      server.execute("SET", "seed", "1");
      RespClient.say(decoy, "SET k v");
    }

    @RepeatedTest(2)
    void computes() {}
  }

  @MiniRedisTest
  static class Annotated extends OwnAddress {}

  static class Inheriting extends Annotated {}

  @MiniRedisTest(scope = Scope.METHOD)
  static class PerMethod extends OwnAddress {}

  static class InstanceField extends OwnAddress {
    @RegisterExtension final MiniRedisExtension redis = new MiniRedisExtension();
  }

  static class SharedField extends OwnAddress {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();
  }

  static class Empty {}

  @SpringJUnitConfig(Empty.class)
  @MiniRedisTest(seed = 80)
  @DirtiesContext
  static class InAContext extends OwnAddress {}

  @MiniRedisCluster(masters = 1)
  static class Cluster {
    @Nested
    class Inner {
      @Test
      void computes() {}
    }
  }

  /** A container's field was replaced, and nothing hands the new address to the application. */
  @SpringJUnitConfig(Empty.class)
  @DirtiesContext
  static class FieldBesideSpring {
    @RegisterExtension static final MiniRedisExtension redis = new MiniRedisExtension();

    @Test
    void writes(@Value("${shop.port:0}") int port) {
      try (TestClient application = new TestClient(port == 0 ? decoy.port() : port)) {
        assertThat(application.send("SET", "k", "v")).isEqualTo("+OK");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Annotated.class,
        Inheriting.class,
        PerMethod.class,
        InstanceField.class,
        SharedField.class,
        InAContext.class,
        Cluster.class,
        FieldBesideSpring.class
      })
  void anUnusedServerFailsItsClass(Class<?> testClass) {
    EngineExecutionResults results = TestLauncher.inTurn(testClass);

    assertThat(results.testEvents().failed().count()).isZero();
    assertThat(
            results
                .containerEvents()
                .failed()
                .map(
                    event ->
                        event
                            .getRequiredPayload(TestExecutionResult.class)
                            .getThrowable()
                            .orElseThrow()))
        .singleElement()
        .satisfies(
            failure -> assertThat(failure).hasStackTraceContaining("No client has ever connected"));
  }

  static class MendedSpring extends FieldBesideSpring {
    @DynamicPropertySource
    static void address(DynamicPropertyRegistry registry) {
      registry.add("shop.port", redis::port);
    }
  }

  static class OneOfManyServers extends PerMethod {
    @Test
    void connects(MiniRedis server) {
      RespClient.say(server, "PING");
    }
  }

  static class UsedInANestedClass extends Annotated {
    @Nested
    class Inner {
      @Test
      void connects(MiniRedis server) {
        RespClient.say(server, "PING");
      }
    }
  }

  static class Aborted extends Annotated {
    @Test
    void wouldConnect() {
      Assumptions.abort();
    }
  }

  static class InheritsASharedField extends SharedField {}

  static class InheritsAContext extends InAContext {}

  @MiniRedisTest(config = "allow-unused yes")
  static class Allowed extends OwnAddress {}

  @ParameterizedTest
  @ValueSource(
      classes = {
        MendedSpring.class,
        OneOfManyServers.class,
        UsedInANestedClass.class,
        Aborted.class,
        InheritsASharedField.class,
        InheritsAContext.class,
        Allowed.class
      })
  void aUsedOrExemptServerDoesNot(Class<?> testClass) {
    EngineExecutionResults results = TestLauncher.inTurn(testClass);

    assertThat(TestLauncher.failures(results)).isEmpty();
    assertThat(results.testEvents().succeeded().count()).isPositive();
  }

  @Test
  void selectedTestsNeverFailByIt() {
    EngineExecutionResults results =
        EngineTestKit.engine("junit-jupiter")
            .selectors(
                selectMethod(Annotated.class, "computes"),
                selectMethod(UsedInANestedClass.class, "computes"),
                selectMethod(UsedInANestedClass.class, "writes", MiniRedis.class.getName()))
            .execute();

    assertThat(TestLauncher.failures(results)).isEmpty();
    assertThat(results.testEvents().succeeded().count()).isEqualTo(5);
  }
}
