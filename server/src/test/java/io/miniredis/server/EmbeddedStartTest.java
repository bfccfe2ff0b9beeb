package io.miniredis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An embedding program works without Netty's native jars and without JVM flags. */
class EmbeddedStartTest {
  /** The embedding program. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) {
      try (MiniRedis server = MiniRedis.start()) {
        System.out.println("transport " + EmbeddedServer.of(server).transport());
      }
    }
  }

  @Test
  @Tag("slow")
  void theJvmPrintsNoWarnings() {
    String withoutNatives = Launcher.classPathWithout("netty-transport-native-epoll");
    // Without it, Netty logs a warning of its own on a machine that has no network interface.
    String machineId = "-Dio.netty.machineId=02:00:00:00:00:00";
    String output = Launcher.java(machineId, "-cp", withoutNatives, Program.class.getName()).run();
    assertThat(output).contains("transport nio").doesNotContain("WARNING");
  }
}
