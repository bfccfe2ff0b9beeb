package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.runner.JUnitCore;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.testng.TestNG;

/**
 * The artifact redirects only under a test, or on request. Each program runs in a JVM of its own,
 * with all test libraries on its class path, and is configured with the address of a decoy.
 */
class ActivationTest {
  private static final String WARNING =
      "Give that dependency test scope, or set mini-redis.enabled=true";

  private final MiniRedis decoy = MiniRedis.start();

  @AfterEach
  void stop() {
    decoy.close();
  }

  private Launcher program(Class<?> main, String... options) {
    return Launcher.java("-cp", Launcher.CLASS_PATH, "-Dspring.data.redis.url=" + decoy.uri())
        .arguments(options, main.getName());
  }

  private long writesOfTheDecoy() {
    return decoy.execute("INCRBY", "starts", "0").number();
  }

  private static void count(ConfigurableApplicationContext context) {
    System.out.println(
        "start " + context.getBean(StringRedisTemplate.class).opsForValue().increment("starts"));
  }

  /** Starts a context through each hook that is not a test's. */
  static final class Production {
    private Production() {}

    public static void main(String[] arguments) {
      try (var context = SpringApplication.run(Application.class, arguments)) {
        count(context);
      }
      try (var context = new AnnotationConfigApplicationContext(Application.class)) {
        count(context);
      }
    }
  }

  @Test
  @Tag("slow")
  void anApplicationUsesItsRedisAndWarnsOnce() {
    assertThat(program(Production.class).run()).containsOnlyOnce(WARNING);
    assertThat(writesOfTheDecoy()).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void falseSilencesTheWarning() {
    assertThat(program(Production.class, "-Dmini-redis.enabled=false").run())
        .doesNotContain("mini-redis-spring-boot is on");
    assertThat(writesOfTheDecoy()).isEqualTo(2);
  }

  /** Runs itself as a test of JUnit 4 and of TestNG, and then without either. */
  public static final class OtherFrameworks {
    @org.junit.Test
    @org.testng.annotations.Test
    public void startsOnAnotherThread() {
      CompletableFuture.runAsync(OtherFrameworks::start, task -> new Thread(task).start()).join();
    }

    private static void start() {
      try (var context = SpringApplication.run(Application.class)) {
        count(context);
      }
    }

    public static void main(String[] arguments) {
      boolean passed = JUnitCore.runClasses(OtherFrameworks.class).wasSuccessful();
      TestNG testNg = new TestNG(false);
      testNg.setTestClasses(new Class<?>[] {OtherFrameworks.class});
      testNg.run();
      System.out.println("passed: " + (passed && testNg.getStatus() == 0));
      start();
    }
  }

  @Test
  @Tag("slow")
  void jUnit4AndTestNgCountWhileTheyRun() {
    assertThat(program(OtherFrameworks.class).run())
        .containsSubsequence("start 1", "start 1", "passed: true", WARNING);
    assertThat(writesOfTheDecoy()).isOne();
  }

  @Test
  void theJUnitPlatformCountsOnAnyThread() {
    String url = "--spring.data.redis.url=" + decoy.uri();
    Runnable start =
        () -> {
          try (var context = SpringApplication.run(Application.class, url)) {
            count(context);
          }
        };
    CompletableFuture.runAsync(start, task -> new Thread(task).start()).join();

    assertThat(writesOfTheDecoy()).isZero();
  }

  /** The main class of an application. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) {
      count(SpringApplication.run(Application.class, arguments));
    }
  }

  /** What a developer starts from the test class path. */
  static final class Local {
    private Local() {}

    public static void main(String[] arguments) throws IOException {
      SpringApplication.from(Main::main).run(arguments);
      System.in.read();
    }
  }

  @Test
  @Tag("slow")
  void aLocalProfileRunsOnAnEmbeddedServerWhoseDataSurvivesAKill(@TempDir Path directory) {
    Launcher local =
        program(
            Local.class,
            "-Dspring.profiles.active=local",
            "-Dorg.slf4j.simpleLogger.log.io.miniredis=info",
            "-Dmini-redis.dir=" + directory.resolve("new/data"));
    for (int start = 1; start <= 2; start++) {
      try (ChildProcess program = local.start()) {
        program.awaitOutput("start " + start);
        assertThat(program.output())
            .contains("Its data is in " + directory)
            .doesNotContain(WARNING);
        program.kill();
      }
    }
    assertThat(writesOfTheDecoy()).isZero();
  }

  @Configuration(proxyBeanMethods = false)
  static class WithoutSpringData {}

  @Test
  void aRequestedServerStartsEvenIfNoBeanAsksForItsAddress() {
    int port = FreePorts.next();
    try (var context =
            SpringApplication.run(
                WithoutSpringData.class, "--mini-redis.enabled=true", "--mini-redis.port=" + port);
        TestClient client = new TestClient(port)) {
      client.send("SET", "k", "v");
      assertThat(context.getBean(MiniRedis.class).execute("GET", "k").text()).isEqualTo("v");
    }
  }
}
