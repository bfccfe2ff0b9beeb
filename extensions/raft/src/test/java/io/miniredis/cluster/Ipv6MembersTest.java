package io.miniredis.cluster;

import static io.miniredis.testkit.Await.patiently;

import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("external")
class Ipv6MembersTest {
  @TempDir Path directory;
  private final List<MiniRedis> running = new ArrayList<>();

  @AfterEach
  void stopAll() {
    running.forEach(MiniRedis::close);
    running.clear();
  }

  @ParameterizedTest
  @CsvSource({"1, [::1]", "3, ''"})
  void membersInBracketsElectALeaderAndKeepTheirDataOverARestart(int size, String announced)
      throws IOException {
    List<Integer> ports = Stream.generate(FreePorts::next).limit(size).toList();
    String nodes =
        ports.stream()
            .map(port -> "[::1]:" + port + "@" + FreePorts.next())
            .collect(Collectors.joining(","));
    start(ports, nodes, announced);
    expect("SET key value", "OK");
    stopAll();

    start(ports, nodes, announced);

    expect("GET key", "value");
  }

  private void start(List<Integer> ports, String nodes, String announced) throws IOException {
    for (int port : ports) {
      running.add(
          MiniRedis.builder()
              .bind("::1")
              .port(port)
              .config("dir", Files.createDirectories(directory.resolve("m" + port)).toString())
              .config("cluster-nodes", nodes)
              .config("cluster-announce-ip", announced)
              .config("cluster-election-timeout", "400")
              .start());
    }
  }

  private void expect(String command, String reply) {
    patiently(
        command + " gives " + reply,
        () -> running.stream().anyMatch(node -> call(node, command).equals(reply)));
  }

  private static String call(MiniRedis node, String command) {
    try (RespClient client = new RespClient("::1", node.port(), 60_000)) {
      return client.call(command);
    } catch (IOException e) {
      return "-" + e;
    }
  }
}
