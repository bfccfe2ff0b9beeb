package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.settings.ConfigException;
import io.miniredis.testkit.Launcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An embedding program needs mini-redis-monitoring only if it enables the metrics endpoint. */
class WithoutMonitoringTest {
  /** The embedding program. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) {
      try (MiniRedis server = MiniRedis.start()) {
        System.out.println("serves " + (server.port() > 0));
        int members = // found as by dependency injection
            server.getClass().getDeclaredMethods().length
                + server.getClass().getDeclaredFields().length
                + server.getClass().getDeclaredConstructors().length;
        System.out.println("has members " + (members > 0));
      }
      try (MiniRedis server = MiniRedis.builder().port(0).config("metrics-port", "1").start()) {
        System.out.println("serves metrics " + (server.port() > 0));
      } catch (ConfigException e) {
        System.out.println("refused: " + e.getMessage());
      }
    }
  }

  @Test
  @Tag("slow")
  void onlyTheMetricsEndpointNeedsIt() {
    assertThat(Launcher.mainClass(Program.class).run())
        .contains("serves true", "refused: metrics-port needs io.miniredis:mini-redis-monitoring")
        .doesNotContain("serves metrics");
  }
}
