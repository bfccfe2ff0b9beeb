package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.ServerImage;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.containers.wait.strategy.WaitAllStrategy;
import org.testcontainers.images.builder.Transferable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.search.SearchProtocol.SearchCommand;

/**
 * Builds the image of the repository's Dockerfile with a Docker engine, and runs it as an operator
 * would.
 */
@Tag("external")
class DockerImageTest {
  private static final long MEMORY_LIMIT = 256L * 1024 * 1024;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static String image;
  private static GenericContainer<?> server;

  @BeforeAll
  static void build() {
    image = ServerImage.build();
    server = withTheImagesHealthCheck();
    server.start();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.stop();
    }
  }

  private static GenericContainer<?> container(String... command) {
    return withTheImagesHealthCheck(command)
        .withCreateContainerCmdModifier(
            create -> create.withHealthcheck(RedisImageReplacementTest.frequent()))
        .waitingFor(
            new WaitAllStrategy()
                .withStrategy(Wait.forHealthcheck())
                .withStrategy(Wait.forLogMessage(".*Ready to accept.*", 1))
                .withStartupTimeout(PATIENCE));
  }

  /** Its first check comes after five seconds. */
  private static GenericContainer<?> withTheImagesHealthCheck(String... command) {
    return new GenericContainer<>(image)
        .withExposedPorts(6379)
        .withCommand(command)
        .withCreateContainerCmdModifier(
            create -> host(create).withMemory(MEMORY_LIMIT).withMemorySwap(MEMORY_LIMIT))
        .waitingFor(Wait.forHealthcheck().withStartupTimeout(Duration.ofSeconds(60)));
  }

  private static HostConfig host(CreateContainerCmd create) {
    return Objects.requireNonNull(create.getHostConfig());
  }

  private static Jedis connect(GenericContainer<?> container) {
    return new Jedis(container.getHost(), container.getMappedPort(6379), 30_000);
  }

  @Test
  void itBecomesHealthyAndAnswersOnThePublishedPort() {
    try (Jedis jedis = connect(server)) {
      assertThat(jedis.ping()).isEqualTo("PONG");
      assertThat(jedis.set("key", "value")).isEqualTo("OK");
      assertThat(jedis.get("key")).isEqualTo("value");
    }
    assertThat(server.isHealthy()).isTrue();
  }

  @Test
  void theServerIsProcessOneAndNotRoot() throws Exception {
    assertThat(inContainer("cat /proc/1/comm")).isEqualTo("java");
    assertThat(inContainer("awk '/^[UG]id:/ { print $2 }' /proc/1/status")).isEqualTo("999\n999");
  }

  @Test
  void jcmdPrintsAThreadDump() throws Exception {
    assertThat(inContainer("jcmd 1 Thread.print")).contains("mini-redis-log");
  }

  @Test
  void dataIsAWritableVolumeAndTheRestIsNot() throws Exception {
    String asServer = "setpriv --reuid 999 --regid 999 --clear-groups sh -c ";
    assertThat(inContainer(asServer + "'>/data/probe && echo written'")).isEqualTo("written");
    assertThat(inContainer(asServer + "'(>/opt/mini-redis/probe) 2>/dev/null || echo refused'"))
        .isEqualTo("refused");
    assertThat(server.getContainerInfo().getMounts())
        .anySatisfy(mount -> assertThat(mount.getDestination()).isEqualTo(new Volume("/data")));
    try (Jedis jedis = connect(server)) {
      assertThat(jedis.configGet("dir")).containsEntry("dir", "/data");
    }
  }

  @Test
  void theHeapStaysBelowTheContainersMemory() throws Exception {
    String arguments = inContainer("tr '\\0' ' ' </proc/1/cmdline");
    assertThat(arguments).contains("-XX:+UseG1GC", "-Xmx120m", "-XX:MaxDirectMemorySize=16m");

    try (Jedis jedis = connect(server)) {
      String value = "x".repeat(1_000_000); // with its header, it fits one region of G1
      for (int i = 0; i < 50; i++) {
        jedis.set("large:" + i, value);
      }
      for (int round = 0; round < 500; round++) {
        jedis.set("large:" + round % 50, value);
      }
      assertThat(jedis.dbSize()).isGreaterThanOrEqualTo(50);
    }
    assertThat(server.isRunning()).isTrue();
  }

  @Test
  void sigtermEndsItWithExitCodeZero() {
    try (GenericContainer<?> mortal = container()) {
      mortal.start();
      mortal.getDockerClient().stopContainerCmd(mortal.getContainerId()).withTimeout(20).exec();

      InspectContainerResponse.ContainerState state = mortal.getCurrentContainerInfo().getState();
      assertThat(state.getExitCodeLong()).isZero();
      assertThat(state.getOOMKilled()).isFalse();
    }
  }

  @Test
  void settingsArePassedOn() {
    try (GenericContainer<?> locked = container("--requirepass", "secret")) {
      locked.start();
      try (Jedis jedis = connect(locked)) {
        jedis.auth("secret");

        assertThat(jedis.ping()).isEqualTo("PONG");
      }
    }
  }

  @Test
  void aNamedVolumeIsWritableToo() {
    String volume = "mini-redis-test-" + UUID.randomUUID();
    try (GenericContainer<?> keeper = container()) {
      keeper.withCreateContainerCmdModifier(
          create -> host(create).withBinds(new Bind(volume, new Volume("/data"))));
      keeper.start();

      assertThat(keeper.execInContainer("sh", "-c", ">/data/probe").getExitCode()).isZero();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    } finally {
      DockerClientFactory.lazyClient().removeVolumeCmd(volume).exec();
    }
  }

  @Test
  void itNeedsNothingWritableButItsData() {
    try (GenericContainer<?> sealed = container()) {
      sealed.withCreateContainerCmdModifier(create -> host(create).withReadonlyRootfs(true));
      sealed.start();
      try (Jedis jedis = connect(sealed)) {
        assertThat(jedis.set("key", "value")).isEqualTo("OK");
        assertThat(jedis.save()).isEqualTo("OK");
      }
      assertThat(sealed.getLogs())
          .containsOnlyOnce("WARNING")
          .contains("WARNING: Redis does not require authentication")
          .doesNotContain("rror");
    }
  }

  @Test
  void theStartUpCacheIsUsedOnALargeMachine() {
    String options = "MINI_REDIS_JAVA_OPTS=-XX:MaxRAM=64g -showversion";
    assertThat(Launcher.of("docker", "run", "--rm", "--env", options, image, "--version").run())
        .contains("mixed mode, sharing");
  }

  @Test
  void aJavaAgentRunsWithoutTheStartUpCache(@TempDir Path directory) throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("Agent.java"),
            "public class Agent { public static void premain(String text) {"
                + " System.out.println(text); } }");
    Files.writeString(directory.resolve("manifest"), "Premain-Class: Agent\n");
    Path tools = Path.of(System.getProperty("java.home"), "bin");
    Launcher.of(tools.resolve("javac"), "--release", "17", source).run();
    Launcher.of(tools.resolve("jar"), "cfm", "agent.jar", "manifest", "Agent.class")
        .directory(directory)
        .run();
    Transferable jar = Transferable.of(Files.readAllBytes(directory.resolve("agent.jar")));

    try (GenericContainer<?> traced = container()) {
      traced.withEnv("JAVA_TOOL_OPTIONS", "-javaagent:/agent.jar=attached");
      traced.withCopyToContainer(jar, "/agent.jar").start();
      assertThat(traced.getLogs())
          .containsPattern("(?m)^attached$")
          .containsOnlyOnce("start-up cache");
    }
  }

  @Test
  void itRunsAsAnyUserOfTheGroupRoot() {
    try (GenericContainer<?> foreign = container()) {
      foreign.withCreateContainerCmdModifier(create -> create.withUser("1000680000:0"));
      foreign.start();
      try (Jedis jedis = connect(foreign)) {
        jedis.set("key", "value");
        assertThat(jedis.save()).isEqualTo("OK");
      }
    }
  }

  @Test
  void aDirectoryThatIsNotWritableIsOneClearLine() {
    assertThat(refusal(create -> create.withUser("4711:4711")))
        .contains("cannot write to /data as user 4711", "--dir", "--save \"\"");
  }

  @Test
  void aContainerWithTooLittleMemoryLogsTheRequiredSize() {
    long little = 64L * 1024 * 1024;
    assertThat(refusal(create -> host(create).withMemory(little).withMemorySwap(little)))
        .contains("limit is 64 MiB", "96 MiB or more");
  }

  @Test
  void aSmallContainerKeepsAnIndexThatItCannotUseAndNamesItsLimitOnce() throws Exception {
    try (Jedis jedis = connect(server)) {
      jedis.flushAll(); // the data of other tests would not fit
      jedis.sendCommand(SearchCommand.CREATE, "kept", "PREFIX", "1", "k:", "SCHEMA", "t", "TEXT");
      jedis.save();
      jedis.sendCommand(SearchCommand.DROPINDEX, "kept");
    }
    byte[] snapshot = server.copyFileFromContainer("/data/dump.rdb", InputStream::readAllBytes);
    long little = 128L * 1024 * 1024;
    try (GenericContainer<?> small = container("--maxmemory", "100mb")) {
      small
          .withCreateContainerCmdModifier(
              create -> host(create).withMemory(little).withMemorySwap(little))
          .withCopyToContainer(Transferable.of(snapshot), "/data/dump.rdb")
          .waitingFor(Wait.forLogMessage(".*Ready to accept.*", 1))
          .start();
      try (Jedis jedis = connect(small)) {
        assertThat(jedis.info("everything")).contains("search_number_of_indexes:1");
        assertThatThrownBy(() -> jedis.sendCommand(SearchCommand.SEARCH, "kept", "*"))
            .hasMessageContaining("search needs 192 MiB");
      }
      assertThat(small.getLogs())
          .containsOnlyOnce("maxmemory")
          .containsOnlyOnce("the container's memory limit of 128 MiB")
          .containsOnlyOnce("kept, but not used: search needs 192 MiB")
          .doesNotContain("-Xmx");
    }
  }

  @ParameterizedTest
  @CsvSource({"128 MiB, 128", "192 MiB, 192", "256 MiB, 256", "512 MiB, 512", "1 GiB, 1024"})
  void eachSizeHoldsTheDataThatThePageNames(String size, long mib) throws IOException {
    Path page = Path.of(System.getProperty("mini-redis.root", "."), "docs/guides/memory.md");
    Matcher row =
        Pattern.compile("(?m)^\\| " + size + "[^|]*\\| (\\d+) MiB").matcher(Files.readString(page));
    assertThat(row.find()).isTrue();
    try (GenericContainer<?> sized = container()) {
      sized
          .withCreateContainerCmdModifier(
              create -> host(create).withMemory(mib << 20).withMemorySwap(mib << 20))
          .waitingFor(Wait.forLogMessage(".*Ready to accept.*", 1))
          .start();
      try (Jedis jedis = connect(sized)) {
        Matcher limit = Pattern.compile("jvm_heap_limit:(\\d+)").matcher(jedis.info("memory"));
        assertThat(limit.find()).isTrue();
        assertThat(Long.parseLong(limit.group(1)) >> 20).isEqualTo(Long.parseLong(row.group(1)));
      }
    }
  }

  /** Returns the log of a container that must exit with status 1. */
  private static String refusal(Consumer<CreateContainerCmd> modifier) {
    try (GenericContainer<?> refused = new GenericContainer<>(image)) {
      refused
          .withCreateContainerCmdModifier(modifier)
          .withStartupCheckStrategy(new Ended().withTimeout(PATIENCE))
          .start();
      assertThat(refused.getCurrentContainerInfo().getState().getExitCodeLong()).isEqualTo(1);
      return refused.getLogs();
    }
  }

  private static final class Ended extends StartupCheckStrategy {
    @Override
    public StartupStatus checkStartupState(DockerClient client, String container) {
      boolean runs = Boolean.TRUE.equals(getCurrentState(client, container).getRunning());
      return runs ? StartupStatus.NOT_YET_KNOWN : StartupStatus.SUCCESSFUL;
    }
  }

  @Test
  void itWorksInItsMinimumMemory() {
    long little = 96L * 1024 * 1024;
    try (GenericContainer<?> small = container()) {
      small.withCreateContainerCmdModifier(
          create -> host(create).withMemory(little).withMemorySwap(little));
      small.start();
      try (Jedis jedis = connect(small)) {
        for (int i = 0; i < Math.max(1000, Sample.count(20_000)); i++) {
          jedis.set("key:" + i % 1000, "x".repeat(i % 1000));
        }
        assertThat(jedis.dbSize()).isEqualTo(1000);
      }
    }
  }

  @Test
  void variablesAndTheCommandOfTheOfficialImageWork() {
    try (GenericContainer<?> server = container("redis-server", "--appendonly", "yes")) {
      server
          .withEnv("MINI_REDIS_REQUIREPASS", "secret")
          .withEnv("MINI_REDIS_MAXMEMORY", "10mb")
          .start();
      try (Jedis jedis = connect(server)) {
        jedis.auth("secret");
        assertThat(jedis.configGet("maxmemory")).containsEntry("maxmemory", "10485760");
        assertThat(jedis.configGet("appendonly")).containsEntry("appendonly", "yes");
      }
    }
  }

  @Test
  void theConsoleListensOnThePublishedPort() throws Exception {
    try (GenericContainer<?> server = container("--console-port", "8080")) {
      server.addExposedPort(8080);
      server.start();
      String console = "http://" + server.getHost() + ":" + server.getMappedPort(8080);
      try (InputStream file = URI.create(console + "/static/lib/preact.js").toURL().openStream()) {
        assertThat(file).isNotEmpty();
      }
    }
  }

  @Test
  void aHealthCheckWithRedisCliWorks() throws Exception {
    try (GenericContainer<?> server = container("--requirepass", "secret")) {
      server.start();
      assertThat(server.execInContainer("redis-cli", "-a", "secret", "ping").getStdout())
          .isEqualTo("PONG\n");
      assertThat(server.execInContainer("redis-cli", "-e", "ping").getExitCode()).isEqualTo(1);
    }
  }

  @Test
  void dataOutlivesTheContainerInItsVolume() {
    String volume = "mini-redis-test-" + UUID.randomUUID();
    Consumer<CreateContainerCmd> mounted =
        create -> host(create).withBinds(new Bind(volume, new Volume("/data")));
    try {
      try (GenericContainer<?> first = container()) {
        first.withCreateContainerCmdModifier(mounted).start();
        try (Jedis jedis = connect(first)) {
          jedis.set("key", "value");
        }
        first.getDockerClient().stopContainerCmd(first.getContainerId()).withTimeout(20).exec();
      }
      try (GenericContainer<?> second = container()) {
        second.waitingFor(Wait.forLogMessage(".*Ready to accept.*", 1)); // LOADING is healthy too
        second.withCreateContainerCmdModifier(mounted).start();
        try (Jedis jedis = connect(second)) {
          assertThat(jedis.get("key")).isEqualTo("value");
        }
      }
    } finally {
      DockerClientFactory.lazyClient().removeVolumeCmd(volume).exec();
    }
  }

  /** Prints measurements to the log; they depend on the machine. */
  @Test
  void sizeStartAndMemoryArePrinted() throws Exception {
    InspectImageResponse inspected = DockerClientFactory.lazyClient().inspectImageCmd(image).exec();
    long bytes = Objects.requireNonNull(inspected.getSize());
    try (GenericContainer<?> measured = container()) {
      measured.waitingFor(Wait.forLogMessage(".*Ready to accept connections.*\\n", 1));
      long begin = System.nanoTime();
      measured.start();
      long millis = (System.nanoTime() - begin) / 1_000_000;
      String resident =
          measured
              .execInContainer("sh", "-c", "awk '/^VmRSS:/ { print $2 }' /proc/1/status")
              .getStdout()
              .strip();
      System.out.printf(
          Locale.ROOT,
          "The image takes %d MB; a container is made and ready in %d ms, and takes %s kB%n",
          bytes / 1_000_000,
          millis,
          resident);
      assertThat(bytes).isLessThan(150_000_000);
    }
  }

  private static String inContainer(String script) throws IOException, InterruptedException {
    return server.execInContainer("sh", "-c", script).getStdout().strip();
  }
}
