package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.config.table.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentSettingsTest {
  @TempDir Path directory;

  private static Config config(Map<String, String> environment, String... args) {
    return CommandLine.parse(List.of(args)).configure(InputStream.nullInputStream(), environment);
  }

  @Test
  void everySettingHasAVariable() {
    Config config =
        config(
            Map.of(
                "MINI_REDIS_PORT", "7000",
                "MINI_REDIS_MAXMEMORY_POLICY", "allkeys-lru",
                "MINI_REDIS_SAVE", "60 1000 300 10",
                "MINI_REDIS_BIND", "* -::*",
                "MINI_REDIS_APPENDONLY", "yes",
                "PATH", "/bin"));

    assertThat(config.get(Settings.PORT)).isEqualTo(7000);
    assertThat(config.text(Settings.MAXMEMORY_POLICY)).isEqualTo("allkeys-lru");
    assertThat(config.text(Settings.SAVE)).isEqualTo("60 1000 300 10");
    assertThat(config.get(Settings.BIND)).containsExactly("*", "-::*");
    assertThat(config.get(Settings.APPENDONLY)).isTrue();
  }

  @Test
  void anEmptyVariableIsAValue() {
    assertThat(config(Map.of("MINI_REDIS_SAVE", "")).get(Settings.SAVE)).isEmpty();
  }

  @Test
  void aDefaultOfAnImageGivesWayOnlyToALineThatSetsIt() throws IOException {
    Map<String, String> image =
        Map.of("MINI_REDIS_DEFAULT_BIND", "* -::*", "MINI_REDIS_DEFAULT_PROTECTED_MODE", "no");
    Path silent = Files.writeString(directory.resolve("silent.conf"), "maxmemory 10mb\n");
    Path loopback = Files.writeString(directory.resolve("loopback.conf"), "bind 127.0.0.1\n");

    Config unset = config(image, silent.toString());
    assertThat(unset.get(Settings.BIND)).containsExactly("*", "-::*");
    assertThat(unset.text(Settings.PROTECTED_MODE)).isEqualTo("no");
    Config set = config(image, loopback.toString());
    assertThat(set.get(Settings.BIND)).containsExactly("127.0.0.1");
    assertThat(set.text(Settings.PROTECTED_MODE)).isEqualTo("no");
  }

  @Test
  void aPasswordIsNotSplitOrUnquoted() {
    String password = "two words, \"quotes\", # and \\";

    assertThat(config(Map.of("MINI_REDIS_REQUIREPASS", password)).text(Settings.REQUIREPASS))
        .isEqualTo(password);
  }

  @Test
  void aUserIsSplitIntoWordsAsInAFile() {
    Config config =
        config(
            Map.of(
                "MINI_REDIS_USER", "default on \">my secret\" ~* +@all",
                "MINI_REDIS_RENAME_COMMAND", "FLUSHALL \"\""));

    assertThat(config.users())
        .singleElement()
        .extracting(ConfigDirective::args)
        .isEqualTo(List.of("default", "on", ">my secret", "~*", "+@all"));
    assertThat(config.renamedCommands()).isEqualTo(Map.of("flushall", ""));
    assertThatThrownBy(() -> config(Map.of("MINI_REDIS_USER", "default \">secret")))
        .hasMessage("MINI_REDIS_USER: unbalanced quotes");
  }

  @Test
  void aFileMayContainTheValue() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "s3cret #1\n");

    assertThat(
            config(Map.of("MINI_REDIS_REQUIREPASS_FILE", secret.toString()))
                .text(Settings.REQUIREPASS))
        .isEqualTo("s3cret #1");
    assertThatThrownBy(() -> config(Map.of("MINI_REDIS_REQUIREPASS_FILE", "/no/such/file")))
        .hasMessage(
            "MINI_REDIS_REQUIREPASS_FILE: cannot read /no/such/file: there is no such file");
  }

  @Test
  void settingsWhoseNameEndsInFileAreRecognized() {
    assertThat(
            config(Map.of("MINI_REDIS_TLS_CERT_FILE", "server.crt")).text(Settings.TLS_CERT_FILE))
        .isEqualTo("server.crt");
  }

  @Test
  void variablesOverrideTheFileButNotTheCommandLine() throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "port 1\ntimeout 1\nhz 11\n");
    Config config =
        config(
            Map.of("MINI_REDIS_PORT", "2", "MINI_REDIS_TIMEOUT", "2"),
            file.toString(),
            "--port",
            "3");

    assertThat(config.get(Settings.PORT)).isEqualTo(3);
    assertThat(config.get(Settings.TIMEOUT)).isEqualTo(2);
    assertThat(config.get(Settings.HZ)).isEqualTo(11);
  }

  @Test
  void invalidVariablesAreRejectedByName() {
    assertThatThrownBy(() -> config(Map.of("MINI_REDIS_MAXMEMRY", "1")))
        .hasMessage("MINI_REDIS_MAXMEMRY: unknown setting 'maxmemry'");
    assertThatThrownBy(() -> config(Map.of("MINI_REDIS_PORT", "many")))
        .hasMessageStartingWith("MINI_REDIS_PORT: ");
  }

  @Test
  void variablesOfAKubernetesServiceAreIgnored() {
    Config config =
        config(
            Map.of(
                "MINI_REDIS_PORT", "tcp://10.0.0.11:6379",
                "MINI_REDIS_SERVICE_HOST", "10.0.0.11",
                "MINI_REDIS_SERVICE_PORT", "6379",
                "MINI_REDIS_SERVICE_PORT_REDIS", "6379",
                "MINI_REDIS_PORT_6379_TCP", "tcp://10.0.0.11:6379",
                "MINI_REDIS_PORT_6379_TCP_ADDR", "10.0.0.11",
                "MINI_REDIS_JAVA_OPTS", "-Xmx1g"));

    assertThat(config.get(Settings.PORT)).isEqualTo(6379);
  }

  @Test
  void variablesOfAKubernetesServiceWithALongerNameAreIgnored() {
    Config config =
        config(
            Map.of(
                "MINI_REDIS_METRICS_PORT", "tcp://10.0.0.12:9121",
                "MINI_REDIS_METRICS_SERVICE_HOST", "10.0.0.12",
                "MINI_REDIS_METRICS_SERVICE_PORT", "9121",
                "MINI_REDIS_METRICS_SERVICE_PORT_HTTP", "9121",
                "MINI_REDIS_METRICS_PORT_9121_TCP", "tcp://10.0.0.12:9121",
                "MINI_REDIS_METRICS_PORT_9121_TCP_PROTO", "tcp",
                "MINI_REDIS_REPLICA_PORT", "tcp://10.0.0.13:6379"));

    assertThat(config.get(Settings.METRICS_PORT)).isEqualTo(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", " \r\n\n"})
  void anEmptyFileDoesNotOpenTheServer(String content) throws IOException {
    String file = Files.writeString(directory.resolve("secret"), content).toString();
    for (String name : List.of("REQUIREPASS", "CLUSTER_SECRET", "SENTINEL_PASSWORD")) {
      String variable = "MINI_REDIS_" + name + "_FILE";
      assertThatThrownBy(() -> config(Map.of(variable, file)))
          .hasMessageStartingWith(variable + ": " + file + " is empty.");
    }
    config(Map.of("MINI_REDIS_CLUSTER_PREVIOUS_SECRET_FILE", file)); // empty between rotations
  }
}
