package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An option of a builder takes effect, or is refused. */
class ServerOptionsTest {
  private static int[] freePorts(int count) {
    return IntStream.generate(FreePorts::next).limit(count).toArray();
  }

  private static String setting(MiniRedis server, String name) {
    return server.execute("CONFIG", "GET", name).texts().get(1);
  }

  private static <B extends ServerOptions<B>> B configure(B builder) {
    return builder
        .config("maxmemory 3mb")
        .password("a b")
        .version("7")
        .heapLimit("64MB")
        .journal(5);
  }

  @Test
  void allBuildersTakeTheSameOptions() {
    try (MiniRedis single = configure(MiniRedis.builder()).start();
        EmbeddedCluster cluster = configure(MiniRedis.cluster(1)).start();
        EmbeddedReplicationGroup group = configure(MiniRedis.replicationGroup(1)).start()) {
      for (MiniRedis server : new MiniRedis[] {single, cluster.node(0), group.node(0)}) {
        assertThat(setting(server, "maxmemory")).isEqualTo("3145728");
        assertThat(server.uri()).contains(":a%20b@");
        assertThat(server.execute("INFO", "server").text()).contains("redis_version:7.4.0");
        assertThat(server.journal().entries()).isEmpty();
      }
    }
  }

  @Test
  void aHeapLimitIsASize() {
    assertThat(MiniRedis.builder().heapLimit("64mb").options.heapLimits())
        .usingRecursiveComparison()
        .isEqualTo(MiniRedis.builder().heapLimit(64 << 20).options.heapLimits());
    assertThatThrownBy(() -> MiniRedis.builder().heapLimit("much"))
        .hasMessage("heapLimit must be a size such as 64mb, was 'much'");
  }

  @Test
  void callsOverrideAFileThatIsNamedLater(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "maxmemory 1mb\nhz 20\n");
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(0)
            .config("dir", directory.toString())
            .config("hz 30")
            .configFile(file);
    assertThatThrownBy(() -> builder.configFile(file)).hasMessageContaining("one configFile");
    try (MiniRedis server = builder.start()) {
      assertThat(setting(server, "maxmemory")).isEqualTo("1048576");
      assertThat(setting(server, "hz")).isEqualTo("30");
      assertThat(server.port()).isNotIn(0, 6379);
    }
  }

  @Test
  void aServerRefusesWhatItWouldIgnore() {
    assertThatThrownBy(() -> MiniRedis.builder().config("logfile redis.log"))
        .hasMessageContaining("logfile would have no effect in an embedded server");
    assertThatThrownBy(() -> MiniRedis.builder().config(" ")).hasMessageContaining("needs a line");
    assertThatThrownBy(MiniRedis.builder().config("port", "0")::start)
        .hasMessageContaining("call port(0) for a free port");
    assertThatThrownBy(MiniRedis.builder().tls().withoutPort()::start)
        .hasMessageContaining("tls() needs a TLS port");
    assertThatThrownBy(MiniRedis.builder().config("replicaof a 1").load(Path.of("seed"))::start)
        .hasMessageContaining("call load(...) for the master");
    try (MiniRedis server = MiniRedis.builder().withoutPort().start()) {
      assertThatThrownBy(server::uri).hasMessageContaining("it has no URI");
    }
    MiniRedis master = MiniRedis.start();
    master.stop();
    assertThatThrownBy(MiniRedis.builder().replicaOf(master)::start)
        .hasMessageContaining("a replica needs a running master");
  }

  @Test
  void aClusterListensOnTheGivenPorts() {
    int[] ports = freePorts(3);
    try (EmbeddedCluster cluster =
            MiniRedis.cluster(2).ports(ports[0], 0, ports[1], ports[2]).replicas(1).start();
        TestClient client = new TestClient(cluster.host(), ports[1])) {
      assertThat(cluster.port()).isEqualTo(ports[0]);
      assertThat(cluster.masters()).containsExactly(cluster.node(0), cluster.node(1));
      assertThat(cluster.replicasOf(cluster.node(1)))
          .extracting(MiniRedis::port)
          .containsExactly(ports[2]);
      assertThat(client.send("SET", "b", "v")).isEqualTo("-MOVED 3300 127.0.0.1:" + ports[0]);
      assertThat(cluster.execute("SET", "a", "v").text()).isEqualTo("OK");
    }
  }

  @Test
  void aReplicationGroupListensOnTheGivenPorts() {
    int[] ports = freePorts(3);
    int[] sentinels = freePorts(3);
    int endpoint = FreePorts.next();
    try (EmbeddedReplicationGroup group =
            MiniRedis.replicationGroup(3)
                .ports(ports)
                .sentinelPorts(sentinels)
                .leaderPorts(0, 0, endpoint)
                .masterName("shop")
                .sentinelPassword("watch")
                .start();
        TestClient sentinel = new TestClient(group.host(), sentinels[2]);
        TestClient plain = new TestClient(group.host(), endpoint)) {
      sentinel.send("AUTH", "watch");
      assertThat(sentinel.send("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop"))
          .contains("" + ports[0]);
      assertThat(plain.send("SET", "k", "v")).isEqualTo("+OK");
      assertThat(group.port()).isEqualTo(endpoint);

      group.leader().takeDown();
      group.reset();

      assertThat(group.nodes().stream().mapToInt(MiniRedis::port).toArray()).isEqualTo(ports);
      assertThat(group.nodes().stream().mapToInt(group::sentinelPort).toArray())
          .isEqualTo(sentinels);
    }
  }

  @Test
  void eachNodeNeedsAPortOfItsOwn() {
    assertThatThrownBy(MiniRedis.cluster(2).replicas(1).ports(7000, 7001)::start)
        .hasMessageStartingWith("ports needs one port for each of the 4 nodes, was [7000, 7001]");
    assertThatThrownBy(MiniRedis.replicationGroup(1).ports(7000).sentinelPorts(7000)::start)
        .hasMessageStartingWith("sentinelPorts names the port 7000, which is given twice");
    assertThatThrownBy(() -> MiniRedis.cluster(1).ports(70_000))
        .hasMessage("ports must be from 0 to 65535, was 70000");
  }

  @ParameterizedTest
  @CsvSource({
    "true, port 7000, call ports(...)",
    "true, sentinel-port 26379, MiniRedis.replicationGroup(n)",
    "true, databases 4, only database 0",
    "true, cluster-enabled no, has slots",
    "true, tls-port 7000, does not support TLS",
    "true, unixsocket redis.sock, cannot share",
    "true, cluster-announce-ip 10.0.0.1, announces the address",
    "true, cluster-port 17000, without a cluster bus",
    "false, port 7000, call ports(...)",
    "false, sentinel-port 26379, call sentinelPorts(...)",
    "false, leader-port 6380, call leaderPorts(...)",
    "false, cluster-enabled yes, has none",
    "false, cluster-nodes a:1, chooses its nodes",
    "false, appendonly yes, in memory only",
    "false, save 60 1, in memory only",
    "false, metrics-port 9121, cannot share"
  })
  void nodesRefuseWhatTheyWouldIgnore(boolean cluster, String line, String reason) {
    assertThatThrownBy(
            cluster
                ? MiniRedis.cluster(3).config(line)::start
                : MiniRedis.replicationGroup(3).config(line)::start)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("does not take " + line.substring(0, line.indexOf(' ')), reason);
  }
}
