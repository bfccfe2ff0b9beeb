package io.miniredis.server.persistence.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.queue.QueueSamples;
import io.miniredis.server.value.queue.QueueText;
import io.miniredis.server.value.queue.QueueValue;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Decoding restores encoded queues. */
class QueueCodingTest {
  private final RdbOutput out = new RdbOutput(true);

  private static @Nullable Value read(byte[] bytes, int length) throws IOException {
    return new ValueReader(new ValueLimits())
        .read(RdbType.MODULE, new RdbInput(bytes, 0, length), new Slice());
  }

  private byte[] write(QueueValue queue) {
    out.clear();
    new ValueWriter().write(queue, new Slice(), out);
    return out.toBytes();
  }

  @Test
  void randomQueuesAreDecodedUnchanged() throws IOException {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 100; i++) {
      QueueValue queue = QueueSamples.random(random, random.nextInt(60));
      byte[] bytes = write(queue);
      Value again = read(bytes, bytes.length);
      assertThat(again).as("seed %s", seed).isInstanceOf(QueueValue.class);
      assertThat(QueueText.of((QueueValue) again))
          .as("seed %s", seed)
          .isEqualTo(QueueText.of(queue));
      assertThat(write((QueueValue) again)).as("seed %s", seed).isEqualTo(bytes);
    }
  }

  @Test
  void queuesWithoutDeliveryNumbersAreRead() throws IOException {
    String written =
        "819a29e2aae7ae780102010200020002800000ea6002000500020002000281400000000000000002"
            + "8005265c0002800036ee8002010200020202010200020002000200020205c0010501720200020002"
            + "0002000281000001a28a0f52bd020002020501780501680202020102000281000001a28a103d2002"
            + "81000001a28a0f52ba020000";
    byte[] bytes = HexFormat.of().parseHex(written);
    Value queue = read(bytes, bytes.length);
    assertThat(queue).isInstanceOf(QueueValue.class);
    assertThat(QueueText.of((QueueValue) queue))
        .anyMatch(line -> line.startsWith("job 1 r ready 0 0 "))
        .anyMatch(line -> line.startsWith("job x h leased 1 0 "));
  }

  @Test
  void theModuleIdContainsTheName() {
    assertThat(ModuleData.name(QueueFormat.ID)).isEqualTo("miniqueue");
    assertThat(
            ValueWriter.type(new QueueValue(io.miniredis.server.value.queue.QueueOptions.DEFAULT)))
        .isEqualTo(7);
  }

  @Test
  void truncatedQueuesAreRejected() {
    byte[] bytes = write(QueueSamples.random(new Random(1), 10));
    for (int length = 0; length < bytes.length; length++) {
      int cut = length;
      assertThatThrownBy(() -> read(bytes, cut)).isInstanceOf(RdbException.class);
    }
  }

  @Test
  void damagedQueuesCauseNoOtherException() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    byte[] bytes = write(QueueSamples.random(random, 20));
    for (int i = 0; i < 20_000; i++) {
      byte[] damaged = bytes.clone();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        read(damaged, damaged.length);
      } catch (IOException e) {
        assertThat(e).as("seed %s", seed).isInstanceOf(RdbException.class);
      }
    }
  }
}
