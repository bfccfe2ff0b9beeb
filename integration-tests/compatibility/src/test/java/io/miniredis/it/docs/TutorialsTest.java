package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the README and the tutorials in an empty directory, with their files, commands and
 * expected output.
 */
@Tag("external")
class TutorialsTest {
  @TempDir Path directory;

  /** Has the pages and the client. The server, also the embedded one, is always this build. */
  Path checkout() {
    return DocPage.ROOT;
  }

  private String read(String page) throws IOException {
    return Files.readString(checkout().resolve("docs/getting-started").resolve(page));
  }

  @Test
  void firstTest() throws IOException {
    LocalRepository.create(repository());
    try (PageShell shell = shellWithMaven()) {
      new Tutorial(read("first-test.md"), LocalRepository.version(), shell).follow();

      runTheTestOfTheReadme(shell);
    }
  }

  /** In the project of the tutorial, which lacks only AssertJ. */
  private void runTheTestOfTheReadme(PageShell shell) throws IOException {
    Path project = Path.of(shell.run("pwd").strip());
    Path assertj = Path.of(Launcher.classPathOf(Assertions.class));
    String dependency =
        "<dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>"
            + assertj.getParent().getFileName()
            + "</version></dependency></dependencies>";
    Path pom = project.resolve("pom.xml");
    Files.writeString(pom, Files.readString(pom).replace("</dependencies>", dependency));
    Files.writeString(
        project.resolve("src/test/java/SessionTest.java"),
        """
        import static org.assertj.core.api.Assertions.assertThat;
        import io.lettuce.core.*;
        import io.lettuce.core.api.sync.RedisCommands;
        import io.miniredis.junit.MiniRedisTest;
        import io.miniredis.server.MiniRedis;
        import java.time.Duration;
        import org.junit.jupiter.api.Test;
        """
            + readme().blocks("Use it in a test", "java").getFirst());

    assertThat(shell.run("mvn test -Dtest=SessionTest")).contains("Tests run: 1, Failures: 0");
  }

  @Test
  void firstJobAndFirstFlow() throws IOException {
    LocalRepository.create(repository(), checkout(), List.of("client"));
    try (PageShell shell = shellWithMaven()) {
      follow("first-job.md", shell);

      assertThat(shell.run("redis-cli Q.PEEK emails STATE DEAD"))
          .as("what the console shows in the last step")
          .contains("carol", "not an email address");
      assertThat(shell.run("curl -sf http://localhost:8001")).contains("<title>");

      follow("first-flow.md", shell);

      runTheWorkerOfTheReadme(shell);
    }
  }

  /** In the project of the tutorials, which has the client, and against their server. */
  private void runTheWorkerOfTheReadme(PageShell shell) throws IOException {
    String program =
        """
        import io.miniredis.client.*;
        class Readme {
          static void send(String email) { System.out.println("Sent " + email); }
          public static void main(String[] arguments) throws Exception {
            String uri = "redis://localhost:6379";
            %s
          }
        }
        """
            .formatted(readme().blocks("Use it as a job queue", "java").getFirst());
    shell.run("redis-cli DEL emails; cat >Readme.java <<'END_OF_FILE'\n" + program + "END_OF_FILE");

    assertThat(shell.run("java -cp 'target/dependency/*' Readme.java")).contains("Sent to: you");
  }

  @Test
  void theSessionOfTheReadme() {
    String prompt = "127.0.0.1:6379> ";
    String session = readme().blocks("Run it", "console").getFirst();
    try (PageShell shell = new PageShell(directory)) {
      shell.run("mini-redis --port 6379 &");
      shell.await("redis-cli -p 6379 PING", "PONG");

      Pattern delivery = Pattern.compile("\\d{16}");
      StringBuilder replayed = new StringBuilder("$ redis-cli\n");
      for (String line : session.lines().filter(it -> it.startsWith(prompt)).toList()) {
        Matcher fetched = delivery.matcher(replayed);
        String typed = fetched.find() ? delivery.matcher(line).replaceAll(fetched.group()) : line;
        String reply = shell.run(typed.replace(prompt, "redis-cli -p 6379 --no-raw "));
        replayed.append(typed).append('\n').append(reply);
      }

      assertThat(delivery.matcher(replayed).replaceAll("N"))
          .isEqualTo(delivery.matcher(session).replaceAll("N"));
    }
  }

  private DocPage readme() {
    return DocPage.of(checkout().resolve("README.md").toString());
  }

  @Test
  void firstServer() throws IOException {
    Programs.require("curl");
    try (PageShell shell = new PageShell(directory)) {
      follow("first-server.md", shell);

      assertThat(shell.run("curl -sf http://localhost:8001")).contains("<title>");
    }
  }

  private void follow(String page, PageShell shell) throws IOException {
    new Tutorial(read(page), LocalRepository.version(checkout()), shell).follow();
  }

  private Path repository() {
    return directory.resolve(".repository");
  }

  private PageShell shellWithMaven() throws IOException {
    Programs.require("curl");
    Path maven = Programs.require("mvn");
    PageShell shell = new PageShell(directory);
    shell.run(
        """
        export JAVA_HOME='%s' JAVA_TOOL_OPTIONS='%s'
        PATH=$JAVA_HOME/bin:$PATH
        unset MAVEN_OPTS MAVEN_ARGS MAVEN_BASEDIR MAVEN_PROJECTBASEDIR
        mvn() { '%s' -B -Dmaven.repo.local='%s' "$@"; }
        """
            .formatted(
                Launcher.JDK,
                LocalRepository.JVM_FLAGS.replace("'", "'\\''"),
                maven,
                repository()));
    return shell;
  }
}
