package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.ExecutionRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;
import org.testng.TestNG;

/** The servers of a whole test run. */
class RunServersTest {
  private static RunServers servers(boolean untilExit, String... lines) throws IOException {
    Properties properties = new Properties();
    for (String line : lines) {
      properties.load(new StringReader("mini-redis.run." + line));
    }
    return new RunServers(() -> new RunProperties(properties), untilExit);
  }

  private static String say(int port, String command) {
    return RespClient.say(new MiniRedisAddress("127.0.0.1", port, ""), command);
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"));
  }

  @Test
  void aServerAClusterAndAReplicationGroupRunUntilTheOutermostRunEnds() throws IOException {
    int[] ports = IntStream.generate(FreePorts::next).limit(5).toArray();
    RunServers servers =
        servers(
            false,
            "port=" + ports[0],
            "load=classpath:seed.redis",
            "version=7",
            "config.maxmemory=64mb",
            "cluster.ports=" + ports[1] + ", " + ports[2],
            "cluster.replicas=1",
            "replication-group.ports=" + ports[3],
            "replication-group.sentinel-ports=" + ports[4],
            "replication-group.master-name=shop");

    servers.beginRun();
    servers.beginRun();
    servers.endRun();

    assertThat(say(ports[0], "HGET user:1 name")).isEqualTo("Ada");
    assertThat(say(ports[0], "INFO server")).contains("redis_version:7.4.");
    assertThat(say(ports[1], "CONFIG GET maxmemory")).contains("67108864");
    assertThat(say(ports[2], "GET key")).startsWith("-MOVED").endsWith(":" + ports[1]);
    assertThat(say(ports[4], "SENTINEL GET-MASTER-ADDR-BY-NAME shop")).contains("" + ports[3]);
    servers.endRun();
    for (int port : ports) {
      listen(port).close();
    }
  }

  @Test
  void aPortThatIsTakenFailsTheRunAndLeavesNothingRunning() throws IOException {
    int free = FreePorts.next();
    try (ServerSocket taken = listen(FreePorts.next())) {
      RunServers servers = servers(true, "port=" + free, "cluster.ports=" + taken.getLocalPort());

      assertThatIllegalStateException()
          .isThrownBy(servers::beginRun)
          .withMessageContainingAll("port " + taken.getLocalPort(), "one fork at a time");
      listen(free).close();
    }
  }

  @Test
  void nothingStartsIfItIsDisabled() throws IOException {
    try (ServerSocket taken = listen(FreePorts.next())) {
      servers(true, "enabled=false", "port=" + taken.getLocalPort()).beginRun();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          prot=7710                                  | mini-redis.run.prot is unknown
          password=secret                            | lacks the ports that it belongs to
          port=7710;cluster.replicas=1               | mini-redis.run.cluster.replicas is unknown, or
          cluster.ports=7710;load=seed.redis         | mini-redis.run.load is unknown, or
          port=0                                     | needs a fixed port
          port=redis                                 | needs a number, was 'redis'
          port=7710;enabled=no                       | needs true or false
          port=7710;config.port=7711                 | set the same option
          port=7710;config.maxmemroy=1mb             | maxmemroy
          cluster.ports=7710;cluster.replicas=1      | needs 2 ports for each master
          """)
  void aPropertyThatWouldBeIgnoredFailsTheRun(String lines, String message) throws IOException {
    assertThatIllegalStateException()
        .isThrownBy(servers(false, lines.split(";"))::beginRun)
        .withMessageContaining(message);
  }

  /** A run of a test framework that has no tests, in a JVM without JUnit Jupiter. */
  static final class Program {
    public static void main(String[] arguments) throws IOException {
      if (arguments[0].equals("testng")) {
        TestNG testNg = new TestNG(false);
        testNg.setTestClasses(new Class<?>[] {Program.class});
        testNg.run();
      } else {
        LauncherFactory.openSession(LauncherConfig.builder().addTestEngines(new NoTests()).build())
            .close();
      }
      new Socket("127.0.0.1", Integer.parseInt(arguments[1])).close(); // as a shutdown hook would
    }
  }

  private static final class NoTests implements TestEngine {
    @Override
    public String getId() {
      return "no-tests";
    }

    @Override
    public TestDescriptor discover(EngineDiscoveryRequest request, UniqueId id) {
      return new EngineDescriptor(id, getId());
    }

    @Override
    public void execute(ExecutionRequest request) {}
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"platform, junit-jupiter", "testng, junit-jupiter junit-platform"})
  void theFrameworkStartsThemByTheResourceOrFails(
      String framework, String without, @TempDir Path resources) throws IOException {
    int port = FreePorts.next();
    Files.writeString(resources.resolve("mini-redis.properties"), "mini-redis.run.port=" + port);
    String classPath =
        resources + File.pathSeparator + Launcher.classPathWithout(without.split(" "));
    Launcher run = Launcher.java("-cp", classPath, Program.class.getName(), framework, port);

    run.run();

    try (ServerSocket taken = listen(port)) {
      Launcher.Result result = run.tryRun();
      assertThat(result.status()).isNotZero();
      assertThat(result.output()).contains("port " + taken.getLocalPort(), "one fork at a time");
    }
  }
}
