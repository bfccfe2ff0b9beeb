package io.miniredis.server.persistence.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrewriterTest {
  @TempDir Path directory;
  private final Prewriter prewriter = new Prewriter();
  private final StringBuilder data = new StringBuilder();

  /** Appends batches as a log does, but without the fsyncs. */
  private void append(Disk.Appender out, int batches, int bytes) throws IOException {
    for (int i = 0; i < batches; i++) {
      String batch = String.valueOf((char) ('a' + i % 26)).repeat(bytes);
      out.write(ByteBuffer.wrap(batch.getBytes(StandardCharsets.US_ASCII)));
      data.append(batch);
      if (prewriter.isDue(data.length())) {
        prewriter.prewrite(out, data.length());
      }
    }
  }

  @Test
  void smallBatchesOverwriteZerosThatAreRemovedAtTheEnd() throws IOException {
    Path file = directory.resolve("log");
    try (Disk.Appender out = Disk.real().append(file)) {
      append(out, 40, 1000);
      int growths = 0;
      for (int i = 0; i < 1000; i++) {
        long before = Files.size(file);
        append(out, 1, 1000);
        growths += Files.size(file) > before ? 1 : 0;
      }

      assertThat(growths).isBetween(1, 5);
      try (SeekableByteChannel in = Disk.real().read(file)) {
        assertThat(Prewriter.sizeWithoutZeros(in)).isEqualTo(data.length()).isLessThan(in.size());
      }
      assertThat(prewriter.removeZeros(out, data.length())).isTrue();
    }
    assertThat(Files.readString(file)).isEqualTo(data.toString());
  }

  @Test
  void fewOrLargeBatchesGetNoZeros() throws IOException {
    Path file = directory.resolve("log");
    try (Disk.Appender out = Disk.real().append(file)) {
      append(out, 10, 100);
      append(out, 40, 200_000);

      assertThat(prewriter.removeZeros(out, data.length())).isFalse();
    }
    assertThat(Files.size(file)).isEqualTo(data.length());
  }

  @Test
  void aFullDiskIsNoError() throws IOException {
    Disk.Appender full =
        new DiscardingAppender() {
          @Override
          public void writeZeros(long from, long to) throws IOException {
            throw new IOException("No space left on device");
          }
        };

    append(full, 40, 100);

    assertThat(prewriter.removeZeros(full, data.length())).as("some may be written").isTrue();
  }
}
