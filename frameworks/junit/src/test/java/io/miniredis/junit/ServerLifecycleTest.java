package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineExecutionResults;

/** Tests when servers stop, and that nothing of them remains. */
class ServerLifecycleTest {
  private static final List<Integer> PORTS = new ArrayList<>();

  private static boolean listens(int port) {
    try (Socket socket = new Socket("127.0.0.1", port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static List<Integer> portsOf(Class<?>... classes) {
    PORTS.clear();
    EngineExecutionResults results = TestLauncher.inTurn(classes);
    assertThat(TestLauncher.firstFailure(results)).isEqualTo("nothing failed");
    return List.copyOf(PORTS);
  }

  @MiniRedisTest(systemProperties = {"life.url={uri}", "life.host = {host}", "life.new=yes"})
  static class OfAClass {
    @Test
    void runs(MiniRedis server) {
      PORTS.add(server.port());
      assertThat(System.getProperty("life.url")).isEqualTo(server.uri());
      assertThat(System.getProperty("life.host")).isEqualTo("127.0.0.1");
    }

    @AfterAll
    static void stillRuns(MiniRedis server) {
      assertThat(listens(server.port())).isTrue();
    }
  }

  @Test
  void theServerOfAClassEndsWithIt() {
    assertThat(portsOf(OfAClass.class)).hasSize(1).noneMatch(ServerLifecycleTest::listens);
  }

  @Test
  void systemPropertiesAreAsTheyWere() {
    System.setProperty("life.url", "before");
    try {
      portsOf(OfAClass.class);
      assertThat(System.getProperty("life.url")).isEqualTo("before");
      assertThat(System.getProperty("life.new")).isNull();
    } finally {
      System.clearProperty("life.url");
    }
  }

  @MiniRedisTest(scope = Scope.METHOD)
  static class OfATest {
    @Test
    void runs(MiniRedis server) {
      PORTS.add(server.port());
    }

    @Test
    void alsoRuns(MiniRedis server) {
      assertThat(PORTS).noneMatch(ServerLifecycleTest::listens);
      PORTS.add(server.port());
    }
  }

  @Test
  void theServerOfATestEndsWithIt() {
    assertThat(portsOf(OfATest.class)).hasSize(2).noneMatch(ServerLifecycleTest::listens);
  }

  @MiniRedisTest
  static class WithABrokenTest {
    @Test
    void fails(MiniRedis server) {
      PORTS.add(server.port());
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void theServerOfAFailingTestEndsToo() {
    PORTS.clear();
    assertThat(TestLauncher.firstFailure(TestLauncher.inTurn(WithABrokenTest.class)))
        .contains("on purpose");
    assertThat(PORTS).hasSize(1).noneMatch(ServerLifecycleTest::listens);
  }

  abstract static class Base {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();

    @Test
    void startsEmpty() {
      PORTS.add(redis.port());
      assertThat(RespClient.keysThenAddOne(redis.server())).isEqualTo(RespClient.EMPTY);
    }
  }

  static class First extends Base {}

  static class Second extends Base {}

  @Test
  void aSharedServerLivesUntilTheRunEnds() {
    List<Integer> ports = portsOf(First.class, Second.class);
    assertThat(ports).hasSize(2).containsOnly(ports.get(0)).noneMatch(ServerLifecycleTest::listens);
  }

  @MiniRedisTest(systemProperties = "life.url={uri}")
  @TestMethodOrder(MethodOrderer.MethodName.class)
  static class EndedByATest {
    @Test
    void first(MiniRedis server) {
      RespClient.sendWithoutReply(server, "SHUTDOWN");
    }

    @Test
    void second(MiniRedis server) {
      server.close();
    }

    @Test
    void third(MiniRedis server) {
      PORTS.add(server.port());
      assertThat(System.getProperty("life.url")).isEqualTo(server.uri());
      assertThat(RespClient.keysThenAddOne(server)).isEqualTo(RespClient.EMPTY);
    }
  }

  @Test
  void aStoppedServerIsReplacedForTheNextTest() {
    assertThat(portsOf(EndedByATest.class)).hasSize(1).noneMatch(ServerLifecycleTest::listens);
  }

  @MiniRedisCluster(masters = 2)
  static class ClusterEndedByATest {
    @RepeatedTest(2)
    void stopsIt(EmbeddedCluster cluster) {
      PORTS.add(cluster.node(1).port());
      cluster.stop();
    }
  }

  @MiniRedisReplicationGroup(nodes = 1)
  static class GroupEndedByATest {
    @RepeatedTest(2)
    void stopsIt(EmbeddedReplicationGroup group) {
      PORTS.add(group.sentinelPort(group.leader()));
      group.stop();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {ClusterEndedByATest.class, GroupEndedByATest.class})
  void stoppedNodesAreReplacedOnTheirPorts(Class<?> testClass) {
    List<Integer> ports = portsOf(testClass);
    assertThat(ports).hasSize(2).containsOnly(ports.get(0)).noneMatch(ServerLifecycleTest::listens);
  }

  static class WithAPropertyOfNoValue {
    @RegisterExtension
    static final MiniRedisExtension redis =
        MiniRedisExtension.builder()
            .systemProperty(
                "life.port",
                server -> {
                  PORTS.add(server.port());
                  return null;
                })
            .build();

    @Test
    void runs() {}
  }

  @Test
  void aServerWhosePropertiesCannotBeSetIsStopped() {
    PORTS.clear();
    assertThat(TestLauncher.firstFailure(TestLauncher.inTurn(WithAPropertyOfNoValue.class)))
        .contains("the system property life.port has no value");
    assertThat(PORTS).hasSize(1).noneMatch(ServerLifecycleTest::listens);
  }

  static class TwoAtOnePort {
    @RegisterExtension static final MiniRedisExtension redis = MiniRedisExtension.builder().build();

    @RepeatedTest(3)
    void takesThePortOfTheServerThatItEnds(RepetitionInfo repetition) throws IOException {
      PORTS.add(redis.port());
      if (repetition.getCurrentRepetition() == 1) {
        redis.server().close();
        taken = new ServerSocket(PORTS.get(0), 1, InetAddress.getLoopbackAddress());
      }
    }
  }

  private static ServerSocket taken;

  @Test
  void aFailedReplacementOfTheServerIsTheReportedFailure() throws IOException {
    PORTS.clear();
    EngineExecutionResults results = TestLauncher.inTurn(TwoAtOnePort.class);
    taken.close();
    assertThat(TestLauncher.failures(results))
        .hasSize(3)
        .first()
        .asString()
        .contains("" + PORTS.get(0));
    assertThat(TestLauncher.failures(results)).noneMatch(line -> line.contains("two tests use"));
  }

  abstract static class Writing {
    @RegisterExtension
    static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();

    @BeforeAll
    static void write() {
      RespClient.say(redis.server(), "INCR early");
    }

    @RepeatedTest(2)
    void findsTheDataOfItsOwnBeforeAll() {
      assertThat(RespClient.say(redis.server(), "INCR early")).isEqualTo(":2");
    }
  }

  static class One extends Writing {}

  static class Other extends Writing {}

  @Test
  void aTestDoesNotDependOnEarlierTests() {
    for (Class<?>[] order :
        new Class<?>[][] {{One.class}, {One.class, Other.class}, {Other.class, One.class}}) {
      assertThat(TestLauncher.firstFailure(TestLauncher.inTurn(order))).isEqualTo("nothing failed");
    }
  }
}
