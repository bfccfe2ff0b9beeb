package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MiniRedisTest(
    version = "6.2",
    seed = 1,
    config = {"journal-max-len 5", "emulated-version 7.0", "random-seed 2"})
class ServerSettingsTest {
  @ParameterizedTest
  @CsvSource({"journal-max-len, 5", "emulated-version, 7.0", "random-seed, 2"})
  void aLineOfConfigOverridesAnAttribute(String setting, String value, MiniRedis server) {
    assertThat(RespClient.setting(server, setting)).isEqualTo(value);
  }
}
