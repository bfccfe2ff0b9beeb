package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.ModuleEncoder;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.testing.LineTest;
import io.miniredis.server.value.module.ModuleOutput;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JsonRdbReaderTest extends LineTest {
  private static final int MODULE_TYPE = 7;
  private static final String CBOR =
      "a2616185" + "1903e8" + "20" + "f93e00" + "f5f6" + "6162d85544cdcccc3d";

  private String restore(int version, Consumer<ModuleOutput> content) {
    RdbOutput out = new RdbOutput(false);
    out.writeByte(MODULE_TYPE);
    ModuleEncoder encoder = new ModuleEncoder(out, "ReJSON-RL", version);
    content.accept(encoder);
    encoder.end();
    String payload = new String(DumpPayload.seal(out, 9), ISO_8859_1);
    String reply = client.send("RESTORE", "k", "0", payload, "REPLACE");
    return reply.equals("+OK") ? send("JSON.GET k") : reply;
  }

  private String restoreCbor(String hex) {
    return restore(4, out -> out.writeString(HexFormat.of().parseHex(hex)));
  }

  @Test
  void redisStackWritesText() {
    assertThat(restore(3, out -> out.writeString("{\"a\": 1}"))).isEqualTo("'{\"a\":1}'");
    assertThat(restore(3, out -> out.writeString("{\"a\""))).isEqualTo("-ERR Bad data format");
  }

  @Test
  void theFirstVersionWritesATree() {
    assertThat(restore(0, out -> LongStream.of(0x40, 2, 0x8, 7, 0x1).forEach(out::writeUnsigned)))
        .isEqualTo("'[7,null]'");
  }

  @Test
  void theNewestVersionWritesCbor() {
    assertThat(restoreCbor(CBOR)).isEqualTo("'{\"a\":[1000,-1,1.5,true,null],\"b\":[0.1]}'");
  }

  @Test
  void damagedCborIsRefused() {
    Stream<String> truncated =
        IntStream.range(0, CBOR.length() / 2).mapToObj(n -> CBOR.substring(0, 2 * n));
    Stream<String> hostile = Stream.of("81".repeat(10_000), "7a7fffffff", "a10101", "61ff");
    assertThat(Stream.concat(truncated, hostile).map(this::restoreCbor))
        .containsOnly("-ERR Bad data format");
  }
}
