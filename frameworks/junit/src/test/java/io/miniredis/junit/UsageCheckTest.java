package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.RunUsage.Verdict;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Properties;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A complete run fails if its application has talked to a decoy, which stands for a real Redis. */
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
      server.journal().assertNever("DEL");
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
  void anUnusedServerFailsOnlyACompleteRun(Class<?> testClass) {
    List<Predicate<String>> servers = run(testClass);

    assertThat(RunUsage.judge(servers, true)).isEqualTo(Verdict.FAIL);
    assertThat(RunUsage.judge(servers, false)).isEqualTo(Verdict.WARN);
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

  @Test
  void oneClientOfAnyServerIsEnoughInAnyOrder() {
    assertThat(verdict(Annotated.class, OneOfManyServers.class)).isEqualTo(Verdict.PASS);
    assertThat(verdict(MendedSpring.class, Annotated.class)).isEqualTo(Verdict.PASS);
  }

  @MiniRedisTest(config = "allow-unused yes")
  static class Allowed extends OwnAddress {}

  @Test
  void theSettingExemptsOnlyItsOwnServer() {
    assertThat(verdict(Allowed.class)).isEqualTo(Verdict.PASS);
    assertThat(verdict(Allowed.class, Annotated.class)).isEqualTo(Verdict.FAIL);
  }

  @MiniRedisTest
  static class Script {
    @Test
    void runs(MiniRedis server) {
      server.execute("EVAL", "return 1", "0");
    }
  }

  @SpringJUnitConfig(Empty.class)
  @MiniRedisTest(seed = 81)
  @DirtiesContext
  static class Injected {
    @Test
    void contextLoads() {}
  }

  @ParameterizedTest
  @ValueSource(classes = {Script.class, Injected.class})
  void aPlausibleRunOnlyWarnsUnlessItHasANegativeAssertion(Class<?> testClass) {
    assertThat(verdict(testClass)).isEqualTo(Verdict.WARN);
    assertThat(verdict(testClass, Annotated.class)).isEqualTo(Verdict.FAIL);
  }

  @ParameterizedTest
  @CsvSource({
    "requestedTest, '', true",
    "excludes0, **/*$*, true",
    "requestedTest, CartTest, false",
    "excludegroups, slow, false",
    "junit.excludes.scan.list, **/Cart*, false",
    "forkTestSet, java.lang.Class|CartTest, false",
    "preferTestsFromInStream, true, false"
  })
  void aSelectionOrASecondForkIsNoCompleteRun(String name, String value, boolean isComplete) {
    Properties run = new Properties();
    run.setProperty("preferTestsFromInStream", "false");
    run.setProperty(name, value);

    assertThat(SurefireFork.hasAllTests(run)).isEqualTo(isComplete);
  }

  @Test
  void theServersOfAnotherClassLoaderBelongToTheSameRun() throws Exception {
    URL[] classes = {RunUsage.class.getProtectionDomain().getCodeSource().getLocation()};
    try (URLClassLoader ofQuarkus = new URLClassLoader(classes, null)) {
      Field servers = ofQuarkus.loadClass(RunUsage.class.getName()).getDeclaredField("SERVERS");
      servers.setAccessible(true);

      assertThat(servers.get(null)).isSameAs(RunUsage.SERVERS);
    }
  }

  private static Verdict verdict(Class<?>... classes) {
    return RunUsage.judge(run(classes), true);
  }

  private static List<Predicate<String>> run(Class<?>... classes) {
    return serversOf(
        () -> assertThat(TestLauncher.failures(TestLauncher.inTurn(classes))).isEmpty());
  }

  static List<Predicate<String>> serversOf(Runnable run) {
    int before = RunUsage.SERVERS.size();
    run.run();
    return List.copyOf(RunUsage.SERVERS).stream().skip(before).toList();
  }
}
