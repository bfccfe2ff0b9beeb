package io.miniredis.stack.vectorset.value;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.CommandException;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.server.persistence.rdb.Crc64;
import io.miniredis.server.value.bytes.ByteArrayViews;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorSetCodecTest {
  @TempDir Path directory;

  private MiniRedis start(String appendOnly) {
    return MiniRedis.builder()
        .port(0)
        .config("dir", directory.toString())
        .config("save", "")
        .config("appendonly", appendOnly)
        .start();
  }

  @ParameterizedTest
  @CsvSource({"Q8,no", "NOQUANT,no", "BIN,no", "Q8,yes"})
  @Tag("slow")
  void aRestartKeepsTheGraphAndItGrowsOnAsBefore(String quantization, String appendOnly) {
    try (MiniRedis server = start(appendOnly)) {
      change(server, "k", quantization, 0, 300);
      server.execute("SAVE");
    }
    try (MiniRedis server = start(appendOnly)) {
      change(server, "k", quantization, 300, 400);
      change(server, "uninterrupted", quantization, 0, 400);
      assertThat(server.execute("DUMP", "k").bytes())
          .isNotEmpty()
          .isEqualTo(server.execute("DUMP", "uninterrupted").bytes());
    }
  }

  @Test
  @Tag("slow")
  void aDamagedPayloadIsRefusedOrGivesAUsableSet() {
    try (MiniRedis server = start("no")) {
      change(server, "k", "Q8", 0, 5);
      byte[] payload = server.execute("DUMP", "k").bytes();
      int refused = 0;
      for (int at = 10; at < payload.length - 10; at++) {
        for (int flip : new int[] {1, 4, 0x80}) {
          byte[] damaged = payload.clone();
          damaged[at] ^= (byte) flip;
          if (restores(server, damaged)) {
            searchAndEmpty(server);
          } else {
            refused++;
          }
        }
      }
      assertThat(refused).isBetween(payload.length, 5 * payload.length / 2);
    }
  }

  private static boolean restores(MiniRedis server, byte[] payload) {
    int end = payload.length - Long.BYTES;
    ByteArrayViews.LONG_LE.set(payload, end, Crc64.of(payload, 0, end));
    try {
      server.execute(bytes("RESTORE"), bytes("damaged"), bytes("0"), payload);
      return true;
    } catch (CommandException e) {
      assertThat(e).hasMessageContaining("Bad data format");
      return false;
    }
  }

  private static void searchAndEmpty(MiniRedis server) {
    for (Reply name : server.execute("VRANGE", "damaged", "-", "+").list()) {
      assertThat(server.execute(bytes("VSIM"), bytes("damaged"), bytes("ELE"), name.bytes()).list())
          .isNotEmpty();
      server.execute(bytes("VREM"), bytes("damaged"), name.bytes());
    }
    assertThat(server.execute("EXISTS", "damaged").number()).isZero();
  }

  private static void change(MiniRedis server, String key, String quantization, int from, int to) {
    for (int step = from; step < to; step++) {
      Random random = new Random(step);
      String vector =
          random.ints(5, -99, 99).mapToObj(Integer::toString).collect(Collectors.joining(" "));
      server.execute(
          "VADD %s REDUCE 4 VALUES 5 %s e%s M 4 %s"
              .formatted(key, vector, step % 250, quantization)
              .split(" "));
      server.execute("VSETATTR", key, "e" + step / 2, "{\"step\":" + step + "}");
      server.execute("VREM", key, "e" + random.nextInt(600));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
