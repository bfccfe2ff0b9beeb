package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The arguments that the image's entry point gives the server. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the image is Linux")
@Tag("external")
class EntryPointTest {
  @TempDir Path directory;

  private void program(String name, String body) throws IOException {
    Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REDIS_ARGS=--requirepass * --appendonly yes | redis-server | --requirepass * --appendonly yes
          REDIS_ARGS=--requirepass s | /entrypoint.sh | --requirepass s
          REDIS_ARGS=--requirepass s | a.conf --port 1 | a.conf --port 1 --requirepass s
          REDIS_ARGS=--requirepass s | check-rdb dump.rdb | check-rdb dump.rdb
          REDISEARCH_ARGS=TIMEOUT 5 | redis-stack-server | --loadmodule redisearch.so TIMEOUT 5
          REDISTIMESERIES_ARGS=RETENTION_POLICY 5 | redis-server | --loadmodule redistimeseries.so RETENTION_POLICY 5
          REDISBLOOM_ARGS=INITIAL_SIZE 5 | redis-server | --loadmodule redisbloom.so INITIAL_SIZE 5
          REDIS_DATA_DIR=/usr | redis-server | --dir /usr
          """)
  void theVariablesOfRedisStackBecomeArguments(String variable, String command, String arguments)
      throws IOException {
    program("redis-server", "echo \"$*\"");
    program("redis-stack-server", "echo \"$*\"");
    program("setpriv", "false"); // root stays root, and changes no file's owner
    Launcher entryPoint =
        Launcher.of("env", "-i", "PATH=" + directory, variable, "/bin/bash")
            .arguments(Path.of("docker/docker-entrypoint.sh").toAbsolutePath(), command.split(" "))
            .directory(directory);
    assertThat(entryPoint.run()).isEqualTo(arguments + "\n");
  }
}
