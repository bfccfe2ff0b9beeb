package io.miniredis.server.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.persistence.disk.ByteBufferChannel;
import io.miniredis.server.persistence.rdb.Crc64;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AofReaderTest {
  /** The units of a file as text, and its end. */
  private record Contents(List<String> units, AofReader.Next end, long offset) {}

  private static Contents read(byte[] file) throws IOException {
    return read(file, Long.MAX_VALUE);
  }

  private static Contents read(byte[] file, long until) throws IOException {
    int smallBuffer = 8; // grows often
    AofReader reader = new AofReader(new ByteBufferChannel(ByteBuffer.wrap(file)), smallBuffer);
    reader.until(until);
    List<String> units = new ArrayList<>();
    AofReader.Next next = reader.next();
    while (next == AofReader.Next.UNIT) {
      units.add(text(reader));
      next = reader.next();
    }
    return new Contents(units, next, reader.offset());
  }

  private static String text(AofReader reader) {
    StringBuilder text = new StringBuilder();
    for (int c = 0; c < reader.commands(); c++) {
      text.append(c == 0 ? "" : "; ");
      for (int i = 0; i < reader.argc(c); i++) {
        text.append(i == 0 ? "" : " ");
        text.append(
            new String(
                reader.buffer(),
                reader.offsets(c)[i],
                reader.lengths(c)[i],
                StandardCharsets.ISO_8859_1));
      }
    }
    return text.toString();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String command(String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    return text.toString();
  }

  private static String withSum(String text) {
    String batch = "#B" + HexFormat.of().toHexDigits(text.length()) + "\r\n" + text;
    byte[] bytes = bytes(batch);
    return batch + AofLines.checksum(Crc64.of(bytes, 0, bytes.length));
  }

  private static final String FILE =
      withSum(command("SELECT", "0") + command("SET", "k", ""))
          + "#TS:1700000000\r\n"
          + command("SET", "long", "x".repeat(100))
          + command("MULTI")
          + command("LPUSH", "l", "a", "b\r\n$1\r\n")
          + command("LPOP", "l")
          + command("EXEC")
          + command("DEL", "k");

  @Test
  void readsCommandsAndTransactionsAsUnits() throws Exception {
    assertThat(read(bytes(FILE)))
        .isEqualTo(
            new Contents(
                List.of(
                    "SELECT 0",
                    "SET k ",
                    "SET long " + "x".repeat(100),
                    "LPUSH l a b\r\n$1\r\n; LPOP l",
                    "DEL k"),
                AofReader.Next.END,
                FILE.length()));
    assertThat(read(new byte[0]).end()).isEqualTo(AofReader.Next.END);
  }

  @Test
  void aTruncatedFileIsReadUpToTheLastCompleteUnit() throws Exception {
    List<String> whole = read(bytes(FILE)).units();
    for (int length = 0; length < FILE.length(); length++) {
      Contents contents = read(bytes(FILE.substring(0, length)));
      assertThat(contents.units())
          .as("%d bytes", length)
          .isEqualTo(whole.subList(0, contents.units().size()));
      boolean isInBatch = length > 0 && length < FILE.indexOf("#TS:");
      boolean complete = contents.offset() == length && !isInBatch;
      assertThat(contents.end())
          .as("%d bytes", length)
          .isEqualTo(complete ? AofReader.Next.END : AofReader.Next.CUT_OFF);
      assertThat(read(bytes(FILE.substring(0, (int) contents.offset()))).units())
          .isEqualTo(contents.units());
    }
  }

  @Test
  void theBufferFitsALargeUnitAndShrinksAfterwards() throws Exception {
    int large = 1 << 20;
    String file = command("SET", "k", "x".repeat(large), "PXAT", "1") + FILE.repeat(10_000);
    AofReader reader = new AofReader(new ByteBufferChannel(ByteBuffer.wrap(bytes(file))), 1024);

    assertThat(reader.next()).isEqualTo(AofReader.Next.UNIT);
    assertThat(reader.buffer().length).isBetween(large, large + 2048);
    assertThat(reader.next()).isEqualTo(AofReader.Next.UNIT);
    assertThat(reader.buffer()).hasSize(1024);
  }

  @Test
  void aLengthBeyondTheFileAllocatesNothing() throws Exception {
    String file = "*1\r\n$2000000000\r\n" + withSum("x".repeat(100_000) + "\r\n");
    AofReader reader = new AofReader(new ByteBufferChannel(ByteBuffer.wrap(bytes(file))), 1024);

    assertThatThrownBy(reader::next).hasMessage("a length is corrupt");
    assertThat(reader.buffer()).hasSize(1024);
  }

  @Test
  void changedBytesAreDetected() throws Exception {
    String file =
        withSum(command("SET", "a", "1") + command("SET", "b", "22"))
            + withSum(command("DEL", "a"));
    int lastSum = file.indexOf(AofLines.CHECKSUM) + AofLines.CHECKSUM_LINE;
    List<String> whole = read(bytes(file)).units();
    long seed = Long.getLong("seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    for (int i = 0; i < 10_000; i++) {
      byte[] damaged = bytes(file);
      int at = random.nextInt(damaged.length);
      damaged[at] ^= (byte) (1 << random.nextInt(8));
      try {
        Contents contents = read(damaged);
        boolean cutOff = contents.end() == AofReader.Next.CUT_OFF; // within the end mark
        assertThat(contents.units().equals(whole) || (cutOff && at > lastSum))
            .as("byte %d", at)
            .isTrue();
      } catch (AofReader.FormatException e) {
        assertThat(e.offset()).isBetween(0L, (long) file.length());
      }
    }
  }

  @Test
  void stopsBeforeALaterTimestamp() throws Exception {
    String first = AofLines.timestamp(100) + command("SET", "a", "1");
    String second = AofLines.timestamp(200) + withSum(command("SET", "b", "2"));
    byte[] file = bytes(first + second);
    assertThat(read(file, 99)).isEqualTo(new Contents(List.of(), AofReader.Next.LATER, 0));
    Contents one = new Contents(List.of("SET a 1"), AofReader.Next.LATER, first.length());
    assertThat(read(file, 100)).isEqualTo(one);
    assertThat(read(file, 199)).isEqualTo(one);
    assertThat(read(file, 200).units()).containsExactly("SET a 1", "SET b 2");
  }

  @Test
  void commentsMayAppearWithinATransaction() throws Exception {
    String start = command("SET", "x", "1");
    String head = start + command("MULTI") + command("SET", "a", "1");
    String file =
        head
            + AofLines.timestamp(200)
            + "# whatever\r\n"
            + command("SET", "b", "2")
            + command("EXEC");
    assertThat(read(bytes(file)).units()).containsExactly("SET x 1", "SET a 1; SET b 2");
    assertThat(read(bytes(file), 199))
        .isEqualTo(new Contents(List.of("SET x 1"), AofReader.Next.LATER, start.length()));
    assertThat(read(bytes(file.substring(0, file.length() - 3))))
        .isEqualTo(new Contents(List.of("SET x 1"), AofReader.Next.CUT_OFF, start.length()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING\r\n",
        "*0\r\n",
        "*-1\r\n",
        "*1\r\n:1\r\n",
        "*1\r\n$-1\r\n",
        "*1\r\n$4\r\nPINGxx",
        "*99999999999\r\n",
        "*1\r\n$9999999999\r\n",
        "*01\r\n$4\r\nPING\r\n",
        "*2x",
        "*1\n$4\nPING\n",
        "\0\0\0\0"
      })
  void invalidCommandsAreReportedWithTheirOffset(String text) {
    String good = command("SET", "k", "v");
    assertThatThrownBy(() -> read(bytes(good + text)))
        .isInstanceOfSatisfying(
            AofReader.FormatException.class,
            e -> assertThat(e.offset()).isBetween((long) good.length(), (long) good.length() + 20));
  }

  @Test
  void transactionsDoNotNest() {
    assertThatThrownBy(() -> read(bytes(command("MULTI") + command("MULTI"))))
        .hasMessageContaining("within a transaction");
  }

  @Test
  void aCorruptLengthAllocatesNoMemory() throws Exception {
    assertThat(read(bytes("*1000000\r\n$2000000000\r\nabc")).end())
        .isEqualTo(AofReader.Next.CUT_OFF);
  }
}
