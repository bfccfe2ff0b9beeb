package io.miniredis.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AckArgumentsTest {
  private static final byte[] KEY = {'q'};

  private static LeasedJob job(String id, long delivery) {
    return new LeasedJob(
        new RawJob(KEY, "q", id, new byte[0], 1, delivery, 30_000, Map.of(), 0, null), 0);
  }

  private static String encoded(CommandArgs<byte[], byte[]> arguments) {
    ByteBuf out = Unpooled.buffer();
    arguments.encode(out);
    return arguments.count() + out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void theEncodingMatchesLettucesEvenForNonAsciiIds() {
    CommandArgs<byte[], byte[]> expected =
        Request.arguments()
            .addKey(KEY)
            .add("7")
            .add(Utf8.bytes("größe"))
            .add("DELIVERY")
            .add(5)
            .add(Long.MAX_VALUE);
    assertThat(encoded(new AckArguments(List.of(job("7", 5), job("größe", Long.MAX_VALUE)))))
        .isEqualTo(encoded(expected));
  }
}
