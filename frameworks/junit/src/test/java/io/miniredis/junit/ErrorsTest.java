package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.miniredis.server.MiniRedis;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the messages for wrong settings and wrong use. */
class ErrorsTest {
  private static String failureOf(Class<?> testClass) {
    return TestLauncher.firstFailure(TestLauncher.inTurn(testClass));
  }

  @MiniRedisTest(config = "maxmemroy 64mb")
  static class AnUnknownSetting {
    @Test
    void runs() {}
  }

  @Test
  void anUnknownSettingIsNamed() {
    assertThat(failureOf(AnUnknownSetting.class))
        .contains(AnUnknownSetting.class.getName())
        .contains("failed to start")
        .contains("maxmemroy");
  }

  @MiniRedisTest(load = "classpath:nowhere.rdb")
  static class AMissingResource {
    @Test
    void runs() {}
  }

  @Test
  void aMissingResourceIsNamed() {
    assertThat(failureOf(AMissingResource.class))
        .contains("classpath:nowhere.rdb is not on the class path");
  }

  @MiniRedisTest(load = "/nowhere/dump.rdb")
  static class AMissingFile {
    @Test
    void runs() {}
  }

  @Test
  void aMissingFileIsNamed() {
    assertThat(failureOf(AMissingFile.class)).contains("/nowhere/dump.rdb");
  }

  @MiniRedisTest(systemProperties = "no-value")
  static class ABrokenProperty {
    @Test
    void runs() {}
  }

  @Test
  void aPropertyWithoutAValueIsShown() {
    assertThat(failureOf(ABrokenProperty.class))
        .contains("a property must have the form name=value, was \"no-value\"");
  }

  @MiniRedisTest(springProperties = "spring.data.redis.url={uri}")
  static class NoSpring {
    @Test
    void runs() {}
  }

  @Test
  void springPropertiesNeedASpringContext() {
    assertThat(failureOf(NoSpring.class)).contains("need a test with a Spring context");
  }

  @MiniRedisTest(scope = Scope.METHOD)
  static class TooEarly {
    @BeforeAll
    static void wants(MiniRedis server) {}

    @Test
    void runs() {}
  }

  @Test
  void theServerOfATestIsNotThereBeforeIt() {
    assertThat(failureOf(TooEarly.class)).contains("a server with scope METHOD is not running yet");
  }

  abstract static class WithATest {
    @Test
    void runs() {}
  }

  @MiniRedisTest(version = "6.2", config = "emulated-version 7.0")
  static class TwoVersions extends WithATest {}

  @MiniRedisCluster(password = "one", config = "requirepass other")
  static class TwoPasswords extends WithATest {}

  @MiniRedisTest(seed = {1, 2})
  static class TwoSeeds extends WithATest {}

  @MiniRedisTest(systemProperties = {"app.url={uri}", "app.url={host}"})
  static class APropertyTwice extends WithATest {}

  @MiniRedisTest(systemProperties = "app.url={url}")
  static class AnUnknownPlaceholder extends WithATest {}

  @MiniRedisTest(scope = Scope.METHOD, reset = false)
  static class NothingToKeep extends WithATest {}

  @MiniRedisCluster(springProperties = "app.nodes={nodes}")
  static class AClusterWithoutSpring extends WithATest {}

  @MiniRedisCluster(config = "port 7000")
  static class OnePortForAllNodes extends WithATest {}

  @MiniRedisTest(console = true)
  static class NoConsole extends WithATest {}

  @MiniRedisReplicationGroup(heapLimit = "plenty")
  static class NoSize extends WithATest {}

  static class SharedByOneTest extends WithATest {
    @RegisterExtension
    final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();
  }

  static class KeptForOneTest extends WithATest {
    @RegisterExtension
    final MiniRedisExtension redis = MiniRedisExtension.builder().reset(false).build();
  }

  static Stream<Arguments> ignoredOptions() {
    return Stream.of(
        arguments(TwoVersions.class, "version and a line of config set the same option"),
        arguments(TwoPasswords.class, "password and a line of config set the same option"),
        arguments(TwoSeeds.class, "a server has one seed, was [1, 2]"),
        arguments(APropertyTwice.class, "the property app.url is set twice"),
        arguments(AnUnknownPlaceholder.class, "unknown placeholder {url}. Use one of {host}, "),
        arguments(NothingToKeep.class, "reset = false keeps no data with scope METHOD"),
        arguments(AClusterWithoutSpring.class, "need a test with a Spring context"),
        arguments(OnePortForAllNodes.class, "ports("),
        arguments(NoConsole.class, "mini-redis-console"),
        arguments(NoSize.class, "heapLimit must be a size"),
        arguments(SharedByOneTest.class, "shared() needs a static field"),
        arguments(KeptForOneTest.class, "reset(false) needs a static field"));
  }

  @ParameterizedTest
  @MethodSource("ignoredOptions")
  void anOptionThatWouldBeIgnoredIsRefused(Class<?> testClass, String message) {
    assertThat(failureOf(testClass)).contains(message);
  }

  /** The extension without the annotation, which uses the defaults. */
  @ExtendWith(MiniRedisExtension.class)
  static class Plain {
    @Test
    void runs(MiniRedis server) {
      assertThat(RespClient.say(server, "PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void theExtensionAloneHasTheDefaults() {
    assertThat(failureOf(Plain.class)).isEqualTo("nothing failed");
  }
}
