package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each server restores the other's vector sets, and can search and change them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("external")
class VectorSetDumpTest {
  private static final int SIZE = 100;

  private ServerPair servers;

  @BeforeAll
  void start() {
    servers = ServerPair.start();
  }

  @AfterAll
  void stop() throws IOException {
    if (servers != null) {
      servers.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Q8", "NOQUANT", "BIN"})
  void aSetCrossesInBothDirections(String quantization) throws IOException {
    try (RawConnection ours = new RawConnection(servers.ours().port());
        RawConnection real = new RawConnection(servers.real().port())) {
      cross(real, ours, quantization);
      cross(ours, real, quantization);
    }
  }

  private static void cross(RawConnection from, RawConnection to, String quantization)
      throws IOException {
    from.call("DEL", "k");
    for (int i = 0; i < SIZE; i++) {
      assertThat(send(from, addition(i, quantization))).isEqualTo(":1");
    }
    from.call("VREM", "k", "e7");
    from.call("VSETATTR", "k", "e9", "{\"n\":1}");
    String payload = from.call("DUMP", "k").reply().string();
    assertThat(to.call("RESTORE", "k", "0", payload, "REPLACE").reply()).hasToString("+OK");

    assertThat(links(to)).isNotEmpty().containsExactlyInAnyOrderElementsOf(links(from));

    List<String> commands = new ArrayList<>();
    for (int i = 0; i < SIZE; i++) {
      commands.addAll(List.of("VEMB k e" + i + " RAW", "VGETATTR k e" + i));
    }
    commands.addAll(List.of(addition(SIZE, quantization), "VREM k e1", "VRANGE k - +"));
    commands.add("VSIM k ELE e" + SIZE + " TRUTH WITHSCORES FILTER .n");
    for (String command : commands) {
      assertThat(send(to, command)).as(command).isEqualTo(send(from, command));
    }
  }

  private static List<String> links(RawConnection server) throws IOException {
    return server.call("VLINKS", "k", "e50").reply().list().stream()
        .flatMap(layer -> layer.list().stream())
        .map(Reply::string)
        .toList();
  }

  private static String addition(int number, String quantization) {
    String vector =
        new Random(number)
            .ints(9, -99, 99)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(" "));
    return "VADD k REDUCE 7 VALUES 9 " + vector + " e" + number + " M 6 " + quantization;
  }

  private static String send(RawConnection server, String line) throws IOException {
    return server.call(line.split(" ")).reply().toString();
  }
}
