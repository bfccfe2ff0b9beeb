package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Builds the projects in integration-tests/applications as their users would. The applications are
 * configured with the address of a decoy, which must get no command.
 */
@Tag("external")
class ApplicationsTest {
  @TempDir static Path repository;

  @TempDir Path project;
  private final MiniRedis decoy = MiniRedis.builder().journal().start();

  /**
   * The result of a build.
   *
   * @param failures the stack trace of each failed test, by {@code Class.method}
   */
  private record Build(
      int status, String output, List<String> passed, Map<String, String> failures) {
    void assertResults(int passedTests, String... failedTests) {
      assertThat(status).as(output).isZero();
      assertThat(failures.keySet()).as(output).containsExactlyInAnyOrder(failedTests);
      assertThat(passed).as(output).hasSize(passedTests);
    }
  }

  @BeforeAll
  static void install() throws IOException {
    LocalRepository.create(repository);
  }

  @AfterEach
  void theDecoyHasGotNothing() {
    try (decoy) {
      assertThat(decoy.journal().entries()).isEmpty();
    }
  }

  @Test
  void quarkus3() throws Exception {
    copy("quarkus");

    Build build = build("mini-redis-quarkus", "verify");

    build.assertResults(
        12,
        "FailingTest.withAReport",
        "FailingTest.withAFaultThatNeverFires",
        "FieldTest",
        "OtherOptionsTest.wouldPass");
    assertCommonFailures(build);
    assertThat(build.failures.get("OtherOptionsTest.wouldPass")).contains("its own @TestProfile");
    assertThat(build.output)
        .as("Dev Services, with or without Docker")
        .doesNotContain("working docker", "Creating container", "Dev Services for");
    Path cachedDependencies = project.resolve("target/quarkus");
    Files.move(cachedDependencies, cachedDependencies.resolveSibling("stale"));
    assertJUnitAloneAsksFor("mini-redis-quarkus");
  }

  /** The application has its own clients, so the tests that need the Redis extension stay out. */
  @Test
  @Tag("nightly")
  void quarkus4() throws Exception {
    copy("quarkus");
    String tests = "-Dtest=AbsentAnnotationTest,CartTest,FailingTest,FieldTest,OtherOptionsTest";

    Build build = build("mini-redis-quarkus", "test", "-Pquarkus-4", tests);

    build.assertResults(
        3,
        "FailingTest.withAReport",
        "FailingTest.withAFaultThatNeverFires",
        "FieldTest",
        "OtherOptionsTest.wouldPass");
    assertCommonFailures(build);
    assertThat(build.failures.get("OtherOptionsTest.wouldPass")).contains("its own @TestProfile");
    assertThat(build.output).contains("Quarkus 4.");
  }

  @Test
  @Tag("nightly")
  void micronaut4() throws Exception {
    copy("micronaut");

    assertMicronautResults(build("mini-redis-micronaut", "test", "-Pmicronaut-4"));
  }

  @Test
  void micronaut5() throws Exception {
    copy("micronaut");

    assertMicronautResults(build("mini-redis-micronaut", "test"));
    assertJUnitAloneAsksFor("mini-redis-micronaut");
  }

  private static void assertMicronautResults(Build build) {
    build.assertResults(
        14,
        "AbsentAnnotationTest.withAFaultThatNeverFires",
        "FailingTest.withAReport",
        "FailingTest.withAFaultThatNeverFires",
        "FieldTest",
        "NestedAnnotationTest$Inner.wouldPass");
    assertCommonFailures(build);
    assertThat(build.failures.get("AbsentAnnotationTest.withAFaultThatNeverFires"))
        .contains("'SETEX' never fired");
    assertThat(build.failures.get("NestedAnnotationTest$Inner.wouldPass"))
        .contains("belongs on the class that starts the application");
    assertThat(build.output.lines().filter("stopped: PONG"::equals))
        .as("contexts whose server has outlived their beans")
        .hasSize(12);
  }

  @Test
  @Tag("nightly")
  void kotest() throws Exception {
    copy("kotest");

    build("mini-redis-junit", "test", "-Dtest=CartSpec").assertResults(2);
    Build annotated =
        build(
            "mini-redis-junit",
            "surefire:test",
            "-Dtest=AnnotatedSpec",
            "-Dmaven.test.failure.ignore=false");

    assertThat(annotated.passed).isEmpty();
    assertThat(annotated.output)
        .contains(
            "BUILD FAILURE",
            "@MiniRedisTest of shop.AnnotatedSpec would have no effect",
            "docs/guides/test-runners.md");
  }

  @Test
  void aCompleteRunFailsIfTheApplicationReadsTheWrongSetting() throws Exception {
    copy("junit");
    String strict = "-Dmaven.test.failure.ignore=false";

    Build complete = build("mini-redis-junit", "test", strict);
    Build withASkip = build("mini-redis-junit", "surefire:test", strict, "-Dshop.skip");

    assertThat(complete.passed).as(complete.output).hasSize(2);
    assertThat(complete.output).contains("BUILD FAILURE", "No client has ever connected");
    assertThat(withASkip.output).contains("BUILD SUCCESS", "Mini-Redis warning: no client");
    decoy.journal().assertCount(2, "SET name");
    decoy.reset();
  }

  private static void assertCommonFailures(Build build) {
    assertThat(build.failures.get("FailingTest.withAReport"))
        .contains("the server after the failure", "cart:anna");
    assertThat(build.failures.get("FailingTest.withAFaultThatNeverFires")).contains("SETEX");
    assertThat(build.failures.get("FieldTest")).contains("Use @MiniRedisTest instead");
  }

  /** With either order of the annotations, and with one instance for the class. */
  private void assertJUnitAloneAsksFor(String artifact) throws Exception {
    Build build =
        build(
            "mini-redis-junit",
            "surefire:test",
            "-Dtest=CartTest,ResetTest,FailingTest",
            "-Dquarkus.devservices.enabled=false");

    build.assertResults(0, "CartTest", "ResetTest", "FailingTest");
    assertThat(build.failures.values())
        .allMatch(failure -> failure.contains("Add io.miniredis:" + artifact + " in test scope"));
  }

  private void copy(String name) throws IOException {
    Path source = DocPage.ROOT.resolve("integration-tests/applications").resolve(name);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = project.resolve(source.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  private Build build(String artifact, Object... arguments) throws Exception {
    Launcher.Result result =
        Launcher.of(Programs.require("mvn"), "-B", "--no-transfer-progress")
            .arguments("-Dmaven.repo.local=" + repository)
            .arguments("-Dmini-redis.artifact=" + artifact)
            .arguments("-Dmini-redis.version=" + LocalRepository.version())
            .arguments("-Dmaven.test.failure.ignore")
            .arguments(arguments)
            .directory(project)
            .environment(
                Map.of(
                    "JAVA_HOME", Launcher.JDK.toString(),
                    "JAVA_TOOL_OPTIONS", LocalRepository.JVM_FLAGS,
                    "MAVEN_OPTS", "",
                    "MAVEN_ARGS", "",
                    "MAVEN_BASEDIR", project.toString(),
                    "DECOY_PORT", Integer.toString(decoy.port()),
                    "REDIS_SERVERS_PRICES_URI", decoy.uri()))
            .timeout(Duration.ofMinutes(15))
            .tryRun();
    Build build = new Build(result.status(), result.output(), new ArrayList<>(), new TreeMap<>());
    try (Stream<Path> files = Files.walk(project)) {
      for (Path report : files.filter(file -> file.toString().matches(".*TEST-.*xml")).toList()) {
        read(report, build);
        Files.delete(report);
      }
    }
    return build;
  }

  private static void read(Path report, Build build) throws Exception {
    NodeList tests =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(report.toFile())
            .getElementsByTagName("testcase");
    for (int i = 0; i < tests.getLength(); i++) {
      Element test = (Element) tests.item(i);
      String name =
          (test.getAttribute("classname") + "." + test.getAttribute("name"))
              .replaceAll("^shop\\.|\\(.*|\\.(initializationError)?$", "");
      Stream.of("failure", "error", "skipped")
          .map(test::getElementsByTagName)
          .filter(found -> found.getLength() > 0)
          .findFirst()
          .ifPresentOrElse(
              found -> build.failures.put(name, found.item(0).getTextContent()),
              () -> build.passed.add(name));
    }
  }
}
