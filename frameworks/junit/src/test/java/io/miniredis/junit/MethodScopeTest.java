package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests {@link Scope#METHOD}. */
class MethodScopeTest {
  @Nested
  @MiniRedisTest(scope = Scope.METHOD)
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Execution(ExecutionMode.CONCURRENT)
  class ByTheAnnotation {
    private final Set<MiniRedis> servers = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void isAParameterOfLifeCycleMethods(MiniRedis server) {
      assertThat(RespClient.keysThenAddOne(server)).isEqualTo(RespClient.EMPTY);
    }

    @RepeatedTest(4)
    void isTheOneThatTheLifeCycleMethodsSaw(MiniRedis server) {
      servers.add(server);
      assertThat(RespClient.say(server, "DBSIZE")).isEqualTo(":1");
    }

    @AfterAll
    void thereWasOneForEach() {
      assertThat(servers).hasSize(4);
    }
  }

  @Nested
  class ByAFieldOfTheInstance {
    private static final Set<MiniRedis> SEEN = ConcurrentHashMap.newKeySet();

    @RegisterExtension
    final MiniRedisExtension redis = MiniRedisExtension.builder().password("secret").build();

    @RepeatedTest(2)
    void eachTestHasItsOwn(MiniRedis server) {
      assertThat(server).isSameAs(redis.server());
      assertThat(SEEN.add(server)).isTrue();
      assertThat(redis.uri()).isEqualTo("redis://:secret@127.0.0.1:" + redis.port());
    }
  }
}
