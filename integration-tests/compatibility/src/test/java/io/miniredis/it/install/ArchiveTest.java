package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.ServerImage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The archive with its own runtime, in a container without Java. Root unpacks it below a path with
 * spaces; another user, who cannot write there, runs it through a symbolic link.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the archive is for the system that builds it")
@Tag("external")
class ArchiveTest {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));
  private static final String HOME = "'/opt/my programs/mini-redis-1.2.3'";

  private static String container;

  private final int port = FreePorts.next();

  @BeforeAll
  static void unpack(@TempDir Path directory) {
    ServerImage.requireEngine();
    String archive =
        Launcher.of(ROOT.resolve("distribution/standalone/archive"), "1.2.3", directory)
            .environment(Map.of("JAVA_HOME", Launcher.JDK.toString()))
            .timeout(Duration.ofMinutes(5))
            .separateErrors()
            .run()
            .strip();
    container =
        Launcher.of("docker", "run", "--detach", "--rm", "--network=host", "--tmpfs=/tmp:noexec")
            .arguments("debian:trixie-slim", "sleep", "600")
            .separateErrors()
            .run()
            .strip();
    Launcher.of("docker", "cp", archive, container + ":/archive.tar.gz").run();
    as("root", "! command -v java && ! command -v mvn");
    as("root", "mkdir '/opt/my programs' && tar -xzf /archive.tar.gz -C '/opt/my programs'");
    as("root", "ln -s " + HOME + "/bin/mini-redis /usr/local/bin");
  }

  @AfterAll
  static void removeContainer() {
    if (container != null) {
      Launcher.of("docker", "rm", "--force", container).run();
    }
  }

  private static String as(String user, String script) {
    return Launcher.of("docker", "exec", "--user", user, container, "sh", "-ec", script)
        .timeout(Duration.ofMinutes(4))
        .run();
  }

  private String start() {
    return as(
        "nobody",
        "mkdir -p /tmp/PORT && cd /tmp/PORT && mini-redis --port PORT --pidfile pid --daemonize yes"
            .replace("PORT", Integer.toString(port)));
  }

  private String pid() {
    return as("nobody", "cat /tmp/" + port + "/pid 2>/dev/null || true").strip();
  }

  private String redisCli(String... words) {
    return Launcher.of(Programs.require("redis-cli"), "-p", port, words).run().strip();
  }

  @Test
  void itStartsAnswersStopsAndKeepsItsData() {
    String log = start();
    assertThat(log).contains("Ready to accept connections").doesNotContainIgnoringCase("warning");
    assertThat(log).as("the native transport, although /tmp is noexec").doesNotContain(" nio,");
    assertThat(redisCli("ping")).isEqualTo("PONG");
    assertThat(redisCli("set", "greeting", "hello")).isEqualTo("OK");

    as("nobody", "kill " + pid());
    Await.patiently("the server has exited", () -> pid().isEmpty());
    start();

    assertThat(redisCli("get", "greeting")).isEqualTo("hello");
    assertThat(as("nobody", HOME + "/runtime/bin/jcmd " + pid() + " VM.flags"))
        .contains("-XX:MaxTenuringThreshold=0");
  }

  /** The server exits with the shell that has read its address. */
  @Test
  void theFirstStartOfAPackageTrainsNoCacheAndIgnoresOptionsForOtherJvms() {
    String script =
        """
        cp -al HOME /package && touch /package/packaged
        export JAVA_TOOL_OPTIONS=-javaagent:absent.jar _JAVA_OPTIONS=-XX:+UseG1GC JDK_JAVA_OPTIONS=-x
        bash -c 'read -r uri < <(exec /package/bin/mini-redis test-server) && echo $uri'
        find /package /root /tmp -name '*.cache'
        """;

    assertThat(as("root", script.replace("HOME", HOME)).strip()).matches("redis://\\S+");
  }

  @Test
  void aCacheThatCannotBeWrittenIsReported() {
    assertThat(as("nobody", "mini-redis --prepare || echo status $?"))
        .contains("cannot write the start-up cache to /opt/my programs/", "status 1");
  }
}
