package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.testng.TestNG;

/** An annotation that nothing would run fails the run. ApplicationsTest has the real Kotest. */
class IgnoredAnnotationsTest {
  @MiniRedisTest
  static class Annotated {}

  static class Inheriting extends Annotated {}

  @MiniRedisCluster
  @Retention(RetentionPolicy.RUNTIME)
  @interface WithCluster {}

  @WithCluster
  static class Composed {}

  @MiniRedisReplicationGroup
  public static class ForTestNg {
    @org.testng.annotations.Test
    public void wouldPass() {}
  }

  static Stream<Arguments> ignored() {
    return Stream.of(
        arguments("kotest", ClassSource.from(Annotated.class), "@MiniRedisTest", "test-runners.md"),
        arguments("spock", ClassSource.from(Inheriting.class), "@MiniRedisTest", "start()"),
        arguments("jqwik", ClassSource.from(Composed.class), "@MiniRedisCluster", "start()"),
        arguments(
            "junit-vintage",
            org.junit.platform.engine.support.descriptor.MethodSource.from(
                ForTestNg.class.getName(), "wouldPass"),
            "@MiniRedisReplicationGroup",
            "test-runners.md"),
        arguments(
            "junit-platform-suite",
            ClassSource.from(Annotated.class),
            "@MiniRedisTest",
            "Move it to the test classes"));
  }

  @ParameterizedTest
  @MethodSource("ignored")
  void anotherEngineFailsTheRun(
      String engine, TestSource source, String annotation, String advice) {
    assertThatThrownBy(() -> discover(engine, source))
        .hasMessageContainingAll(annotation, "would have no effect", engine, advice);
  }

  @Test
  void otherTestsAreLeftAlone() {
    assertThat(discover("junit-jupiter", ClassSource.from(Annotated.class)).containsTests())
        .isTrue();
    assertThat(discover("kotest", ClassSource.from(String.class)).containsTests()).isTrue();
    assertThat(discover("cucumber", ClassSource.from("no class")).containsTests()).isTrue();
  }

  @Test
  void testNgFailsWithoutThePlatformToo() {
    TestNG testNg = new TestNG(false);
    testNg.setVerbose(0);
    testNg.setTestClasses(new Class<?>[] {ForTestNg.class});

    assertThatThrownBy(testNg::run)
        .hasMessageContainingAll("@MiniRedisReplicationGroup", "needs JUnit Jupiter", "start()");
  }

  /** Discovers one test, of an engine that runs inside another one as in a suite. */
  private static TestPlan discover(String engine, TestSource source) {
    TestEngine outer =
        new TestEngine() {
          @Override
          public String getId() {
            return "outer";
          }

          @Override
          public TestDescriptor discover(EngineDiscoveryRequest request, UniqueId id) {
            TestDescriptor root = new EngineDescriptor(id, "outer");
            root.addChild(
                new AbstractTestDescriptor(id.appendEngine(engine), "test", source) {
                  @Override
                  public Type getType() {
                    return Type.TEST;
                  }
                });
            return root;
          }

          @Override
          public void execute(ExecutionRequest request) {}
        };
    return LauncherFactory.create(
            LauncherConfig.builder()
                .enableTestEngineAutoRegistration(false)
                .addTestEngines(outer)
                .build())
        .discover(LauncherDiscoveryRequestBuilder.request().build());
  }
}
