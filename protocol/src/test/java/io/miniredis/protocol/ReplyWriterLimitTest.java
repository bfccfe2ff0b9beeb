package io.miniredis.protocol;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyWriterLimitTest {
  private static final int LENGTH = ReplyWriter.BORROWED_LENGTH;
  private static final byte[] STORED = ("<" + "e".repeat(LENGTH) + ">").getBytes(US_ASCII);
  private static final String ELEMENT = "$" + LENGTH + "\r\n" + "e".repeat(LENGTH) + "\r\n";

  private final ReplyWriter borrowing =
      new ReplyWriter(
          new ReplySizeLimit() {
            @Override
            public long grow(long size, boolean mayRefuse) {
              throw new AssertionError("borrowed bytes do not count, was " + size);
            }

            @Override
            public boolean borrow(byte[] array, int length, long size, boolean mayRefuse) {
              return true;
            }

            @Override
            public void cleared() {}
          });

  @Test
  void borrowedElementsStandBetweenTheOtherBytes() {
    long array = borrowing.beginArray();
    for (int i = 0; i < 100; i++) {
      borrowing.element(STORED, 1, LENGTH);
    }
    borrowing.endArray(array, 100);
    assertThat(new String(borrowing.toBytes(), US_ASCII))
        .isEqualTo("*100\r\n" + ELEMENT.repeat(100));
    List<ByteBuffer> chunks = borrowing.detach();
    assertThat(chunks).filteredOn(ByteBuffer::isReadOnly).hasSize(100);
    assertThat(borrowing.size()).isZero();
  }

  @Test
  void aBorrowedArrayNeverBecomesAChunk() {
    byte[] stored = STORED.clone();
    for (int i = 0; i < 3; i++) {
      borrowing.element(stored, 1, LENGTH);
    }
    borrowing.clear();
    for (int i = 0; i < 12_000; i++) {
      borrowing.integer(i);
    }
    assertThat(stored).isEqualTo(STORED);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 4000, 22_000, 33_000, 70_000, 300_000})
  void aReplyTakesLittleMoreHeapThanTheSizeThatItsLimitSees(int length) {
    ReplyWriter writer = new ReplyWriter();
    byte[] element = new byte[length];
    while (writer.size() < 2 << 20) {
      writer.bulk(element, 0, length);
    }

    long size = writer.size();
    assertThat(writer.detach().stream().mapToLong(ByteBuffer::capacity).sum())
        .isLessThan(size * 11 / 10);
  }

  @Test
  void aRewindDropsBorrowedElements() {
    borrowing.integer(1);
    long mark = borrowing.mark();
    borrowing.element(STORED, 1, LENGTH);
    borrowing.rewind(mark);
    borrowing.integer(2);
    assertThat(borrowing.hasBorrowed()).isFalse();
    assertThat(new String(borrowing.toBytes(), US_ASCII)).isEqualTo(":1\r\n:2\r\n");
  }

  @Test
  void anOverflowKeepsTheRepliesBeforeIt() {
    ReplyWriter writer = new ReplyWriter(ReplySizeLimit.DISCARDING);
    writer.integer(1);
    long mark = writer.mark();
    long array = writer.beginArray();
    for (int i = 0; i < 1000; i++) {
      writer.element(STORED, 1, LENGTH);
    }
    writer.endArray(array, 1000);
    assertThat(writer.hasOverflowed()).isTrue();
    assertThat(writer.size()).isLessThan(2 << 20);
    writer.rewind(mark);
    writer.integer(2);
    assertThat(writer.hasOverflowed()).isFalse();
    assertThat(new String(writer.toBytes(), US_ASCII)).isEqualTo(":1\r\n:2\r\n");
  }
}
