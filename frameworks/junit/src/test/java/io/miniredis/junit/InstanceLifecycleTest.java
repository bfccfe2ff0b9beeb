package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/**
 * Constructors and field initializers find a running deployment, in each of JUnit's life cycles.
 */
class InstanceLifecycleTest {
  private static final String URL = "instance.url={uri}";

  /** Appends a word to the one key that records who has written; returns all words. */
  private static String sign(Object deployment, String word) {
    MiniRedis node;
    if (deployment instanceof EmbeddedCluster cluster) {
      node = cluster.masterOf("log");
    } else if (deployment instanceof EmbeddedReplicationGroup group) {
      node = group.leader();
    } else {
      node = (MiniRedis) deployment;
    }
    node.execute("RPUSH", "log", word);
    return String.join(" ", node.execute("LRANGE", "log", "0", "-1").texts());
  }

  @TestInstance(Lifecycle.PER_CLASS)
  abstract static class OneInstance {
    private final String url = System.getProperty("instance.url");
    private final Object deployment;

    OneInstance(Object deployment, MiniRedisAddress address) {
      this.deployment = deployment;
      assertThat(url).isEqualTo(address.uri());
      sign(deployment, "constructor");
    }

    @BeforeAll
    void setUp() {
      sign(deployment, "class");
    }

    @RepeatedTest(2)
    void findsTheSetUp() {
      assertThat(sign(deployment, "test")).isEqualTo("constructor class test");
    }

    @Nested
    @TestInstance(Lifecycle.PER_CLASS)
    class Inner {
      Inner(MiniRedisAddress address) {
        assertThat(address.uri()).isEqualTo(url);
        sign(deployment, "inner");
      }

      @RepeatedTest(2)
      void findsBothSetUps() {
        assertThat(sign(deployment, "test")).isEqualTo("constructor class inner test");
      }
    }
  }

  @MiniRedisTest(systemProperties = URL)
  static class AnnotatedServer extends OneInstance {
    AnnotatedServer(MiniRedis server, MiniRedisAddress address) {
      super(server, address);
    }
  }

  @MiniRedisCluster(masters = 2, systemProperties = URL)
  static class AnnotatedCluster extends OneInstance {
    AnnotatedCluster(EmbeddedCluster cluster, MiniRedisAddress address) {
      super(cluster, address);
    }
  }

  @MiniRedisReplicationGroup(nodes = 1, systemProperties = URL)
  static class AnnotatedGroup extends OneInstance {
    AnnotatedGroup(EmbeddedReplicationGroup group, MiniRedisAddress address) {
      super(group, address);
    }
  }

  static class ServerInAField extends OneInstance {
    @RegisterExtension
    static final MiniRedisExtension redis =
        MiniRedisExtension.builder().systemProperties(URL).build();

    ServerInAField() {
      super(redis.server(), new MiniRedisAddress(redis.host(), redis.port(), redis.uri()));
    }
  }

  static class ClusterInAField extends OneInstance {
    @RegisterExtension
    static final MiniRedisClusterExtension redis =
        MiniRedisClusterExtension.builder().masters(1).systemProperties(URL).build();

    ClusterInAField(MiniRedisAddress address) {
      super(redis.cluster(), address);
    }
  }

  static class GroupInAField extends OneInstance {
    @RegisterExtension
    static final MiniRedisReplicationGroupExtension redis =
        MiniRedisReplicationGroupExtension.builder()
            .nodes(1)
            .systemProperty("instance.url", EmbeddedReplicationGroup::uri)
            .build();

    GroupInAField(MiniRedisAddress address) {
      super(redis.replicationGroup(), address);
    }
  }

  @TestInstance(Lifecycle.PER_CLASS)
  static class FieldOfTheOneInstance {
    @RegisterExtension final MiniRedisExtension redis = MiniRedisExtension.builder().build();

    @BeforeAll
    void setUp() {
      sign(redis.server(), "class");
    }

    @RepeatedTest(2)
    void servesTheClass() {
      assertThat(sign(redis.server(), "test")).isEqualTo("class test");
    }
  }

  @MiniRedisTest(systemProperties = URL)
  static class NestedWithItsOwn {
    private final MiniRedis outer;

    NestedWithItsOwn(MiniRedis server) {
      outer = server;
    }

    @Nested
    @MiniRedisTest(systemProperties = URL)
    @TestInstance(Lifecycle.PER_CLASS)
    class Inner {
      private final String url = System.getProperty("instance.url");
      private final MiniRedis inner;

      Inner(MiniRedis server) {
        inner = server;
      }

      @Test
      void eachConstructorHasTheServerOfItsClass(MiniRedis server) {
        assertThat(inner).isSameAs(server).isNotSameAs(outer);
        assertThat(url).isEqualTo(inner.uri());
      }
    }
  }

  static class AnnotationWithinAField {
    @RegisterExtension static final MiniRedisExtension redis = MiniRedisExtension.builder().build();

    @Nested
    @MiniRedisTest(password = "secret")
    class Inner {
      @Test
      void hasItsOwnServer(MiniRedis server) {
        assertThat(server.uri()).contains("secret");
        assertThat(redis.uri()).doesNotContain("secret");
      }
    }
  }

  @MiniRedisTest(systemProperties = URL)
  static class InstanceForEachTest {
    static {
      URI url = URI.create(System.getProperty("instance.url"));
      RespClient.say(new MiniRedisAddress(url.getHost(), url.getPort(), ""), "RPUSH log static");
    }

    private final String word = "instance" + System.identityHashCode(this);

    InstanceForEachTest(MiniRedis server) {
      sign(server, word);
    }

    @RepeatedTest(2)
    void findsTheDataOfItsOwnConstructor(MiniRedis server) {
      assertThat(sign(server, "test")).isEqualTo("static " + word + " test");
    }
  }

  abstract static class DeploymentForEachTest {
    private final String url = System.getProperty("instance.url");

    @RepeatedTest(2)
    void aFieldInitializerHasItsAddress(MiniRedisAddress address) {
      assertThat(url).isEqualTo(address.uri());
    }

    @Nested
    class Inner {
      @Test
      void alsoOfTheEnclosingInstance(MiniRedisAddress address) {
        assertThat(url).isEqualTo(address.uri());
      }
    }
  }

  @MiniRedisTest(scope = Scope.METHOD, systemProperties = URL)
  static class ServerForEachTest extends DeploymentForEachTest {
    ServerForEachTest(MiniRedis server) {
      assertThat(sign(server, "constructor")).isEqualTo("constructor");
    }
  }

  @MiniRedisCluster(masters = 1, scope = Scope.METHOD, systemProperties = URL)
  static class ClusterForEachTest extends DeploymentForEachTest {
    ClusterForEachTest(EmbeddedCluster cluster) {
      assertThat(sign(cluster, "constructor")).isEqualTo("constructor");
    }
  }

  @SpringJUnitConfig(FieldUnderSpring.Application.class)
  static class FieldUnderSpring {
    @RegisterExtension static final MiniRedisExtension redis = MiniRedisExtension.builder().build();

    @Configuration
    static class Application {
      @Bean
      String started() {
        return sign(redis.server(), "start");
      }
    }

    @RepeatedTest(2)
    void findsTheStartOfTheContext() {
      assertThat(sign(redis.server(), "test")).isEqualTo("start test");
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        AnnotatedServer.class,
        AnnotatedCluster.class,
        AnnotatedGroup.class,
        ServerInAField.class,
        ClusterInAField.class,
        GroupInAField.class,
        FieldOfTheOneInstance.class,
        NestedWithItsOwn.class,
        AnnotationWithinAField.class,
        InstanceForEachTest.class,
        ServerForEachTest.class,
        ClusterForEachTest.class,
        FieldUnderSpring.class
      })
  void passesAndLeavesNoProperty(Class<?> testClass) {
    EngineExecutionResults results = TestLauncher.inTurn(testClass);

    assertThat(TestLauncher.failures(results)).isEmpty();
    assertThat(results.testEvents().succeeded().count()).isPositive();
    assertThat(System.getProperty("instance.url")).isNull();
  }

  private static final List<MiniRedis> SEEN = new ArrayList<>();

  abstract static class Broken {
    Broken(MiniRedis server) {
      SEEN.add(server);
      throw new AssertionError("on purpose");
    }

    @RepeatedTest(2)
    void neverRuns() {}
  }

  @MiniRedisTest(systemProperties = URL)
  static class BrokenForEachTest extends Broken {
    BrokenForEachTest(MiniRedis server) {
      super(server);
    }
  }

  @TestInstance(Lifecycle.PER_CLASS)
  static class BrokenOnce extends BrokenForEachTest {
    BrokenOnce(MiniRedis server) {
      super(server);
    }
  }

  @MiniRedisCluster(masters = 1, systemProperties = URL)
  @TestInstance(Lifecycle.PER_CLASS)
  static class BrokenOnACluster extends Broken {
    BrokenOnACluster(EmbeddedCluster cluster) {
      super(cluster.node(0));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {BrokenForEachTest.class, BrokenOnce.class, BrokenOnACluster.class})
  void aConstructorThatFailsLeavesNothingRunning(Class<?> testClass) {
    SEEN.clear();

    assertThat(TestLauncher.failures(TestLauncher.inTurn(testClass)))
        .isNotEmpty()
        .allMatch(failure -> failure.contains("on purpose"));
    assertThat(SEEN).isNotEmpty().noneMatch(MiniRedis::isRunning);
    assertThat(System.getProperty("instance.url")).isNull();
  }
}
