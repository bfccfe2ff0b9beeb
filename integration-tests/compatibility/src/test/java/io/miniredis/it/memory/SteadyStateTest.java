package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The short form of {@code benchmarks/run steady-state}, which fails after a full collection or
 * with too much resident memory.
 */
@Tag("external")
@EnabledOnOs(OS.LINUX)
class SteadyStateTest {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));

  /**
   * 120 MiB is the heap of a container of 256 MiB, and on one processor the JVM would use Serial.
   */
  static Stream<String[]> workloads() {
    return Sample.of(
        Stream.of(
            new String[] {"", "--workloads pages --data 100 --turns 6"},
            new String[] {
              "-Xmx120m -XX:ActiveProcessorCount=1", "--workloads sessions,json --data 0 --turns 2"
            },
            new String[] {"", "--workloads json --data 60 --turns 4"}));
  }

  @ParameterizedTest
  @MethodSource("workloads")
  void replacedDataLeavesNoLastingGarbage(String flags, String options, @TempDir Path home)
      throws IOException {
    Programs.require("redis-server");
    LaunchedServer.install(home);

    Launcher.Result result =
        Launcher.of(Programs.require("python3"), ROOT.resolve("benchmarks/run"), "steady-state")
            .arguments("--build", home)
            .arguments((Object[]) options.split(" ", -1))
            .environment(
                Map.of(
                    "JAVA_HOME",
                    Launcher.JDK.toString(),
                    "MINI_REDIS_JAVA_OPTS",
                    flags + " -XX:TieredStopAtLevel=1"))
            .timeout(Duration.ofMinutes(5))
            .tryRun();

    assertThat(result.status()).as(result.output()).isZero();
  }
}
