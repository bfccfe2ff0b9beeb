package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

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
