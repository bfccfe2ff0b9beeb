package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenFileLimitTest {
  private final Config config = new Config();
  private long limit = 1024;

  private void start() {
    OpenFileLimit.enforce(config, 2, () -> limit);
  }

  private void set(String maxclients) {
    config.set(List.of(new Config.Pair("maxclients", maxclients)), true, false);
  }

  @ParameterizedTest
  @CsvSource({"1024, 0, 0, 954", "1024, 9121, 0, 934", "1024, 0, 6380, 413", "65536, 0, 0, 10000"})
  void theStartLowersMaxclientsToWhatFits(long files, int metrics, int leader, long maxclients) {
    limit = files;
    config.put(Settings.METRICS_PORT, metrics);
    config.put(Settings.LEADER_PORT, leader);
    config.put(Settings.CLUSTER_NODES, leader == 0 ? List.of() : List.of("a:1,b:1,c:1"));
    start();
    assertThat(config.number(Settings.MAXCLIENTS)).isEqualTo(maxclients);
  }

  @Test
  void aLimitWithoutRoomForAClientStopsTheStart() {
    limit = 70;
    assertThatThrownBy(this::start)
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("'ulimit -n' of 70", "at least 10070");
  }

  @Test
  void configSetRefusesWhatDoesNotFitUntilTheLimitIsRaised() {
    start();
    set("954");
    assertThatThrownBy(() -> set("955"))
        .hasMessage(
            "ERR CONFIG SET failed (possibly related to argument 'maxclients') - The operating"
                + " system is not able to handle the specified number of clients, try with 954");
    assertThat(config.number(Settings.MAXCLIENTS)).isEqualTo(954);

    limit = 2048;
    set("955");
    assertThat(config.number(Settings.MAXCLIENTS)).isEqualTo(955);
  }
}
