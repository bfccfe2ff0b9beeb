package io.miniredis.server.queue.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.persistence.rdb.ModuleDecoder;
import io.miniredis.server.persistence.rdb.RdbException;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.ValueReader;
import io.miniredis.server.persistence.rdb.ValueWriter;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Decoding restores encoded queues. */
class QueueCodingTest {
  private static final int MODULE = 7;

  private final RdbOutput out = new RdbOutput(true);

  private static @Nullable Value read(byte[] bytes, int length) throws IOException {
    return new ValueReader(new ValueLimits())
        .read(MODULE, new RdbInput(bytes, 0, length), new Slice());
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
  void theModuleIdContainsTheName() throws IOException {
    byte[] bytes = write(new QueueValue(QueueOptions.DEFAULT));
    RdbInput in = new RdbInput(bytes, 0, bytes.length);
    assertThat(new ModuleDecoder(in, in.readLength()).name()).isEqualTo("miniqueue");
    assertThat(ValueWriter.type(new QueueValue(QueueOptions.DEFAULT))).isEqualTo(MODULE);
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
  @Tag("slow")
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
