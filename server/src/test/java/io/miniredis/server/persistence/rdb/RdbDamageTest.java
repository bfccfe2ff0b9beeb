package io.miniredis.server.persistence.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.testkit.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A file with every type in every encoding, truncated at every byte and with flipped bits. Reading
 * it yields the exact data or an {@link RdbException}, never another exception, and with the
 * checksum never other data.
 */
@Tag("slow")
class RdbDamageTest {
  private static final Slice TEXT = Slice.of("text that is repeated, text that is repeated");
  private static final int FLIPS = Integer.getInteger("damage.flips", 3000);

  private static byte[] file(boolean compressed) {
    RdbWriter writer = new RdbWriter(new RdbOutput(compressed));
    writer.writeHead(RdbOpcodes.VERSION_OF_FIELD_EXPIRY);
    writer.writeAux("redis-ver", "7.4.0");
    writer.writeFunction(Slice.of("#!lua name=lib"));
    writer.writeDatabase(0, 13, 1);
    for (Map.Entry<String, Value> e : SampleValues.all().entrySet()) {
      boolean expires = e.getKey().equals("string");
      writer.writeKey(
          Slice.of(e.getKey()),
          e.getValue(),
          TEXT,
          expires ? 4_000_000_000_000L : PackedRecord.NO_EXPIRY,
          expires ? 70 : RdbVisitor.UNKNOWN,
          RdbVisitor.UNKNOWN);
    }
    writer.writeEnd();
    byte[] content = writer.output().toBytes();
    writer.output().writeLongLe(Crc64.of(content, 0, content.length));
    return writer.output().toBytes();
  }

  /** Files in the newest formats, of which a real Redis 8.8 and Valkey 9.1 wrote the first two. */
  private static List<byte[]> filesOfOthers() throws IOException {
    byte[] withTemplate =
        RdbBytes.file(15)
            .bytes(0xf2, 7)
            .length(2)
            .string("field")
            .string("second")
            .key(30, "packed")
            .string(RdbBytes.listpack("7", "value", "2"))
            .key(31, "own template")
            .length(1)
            .length(1)
            .string("field")
            .string("value")
            .end();
    return List.of(resource("redis-8.8.rdb"), resource("valkey-9.1.rdb"), withTemplate);
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in =
        RdbDamageTest.class.getResourceAsStream("/io/miniredis/server/persistence/" + name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }

  private static List<byte[]> allFiles() throws IOException {
    List<byte[]> all = new ArrayList<>(filesOfOthers());
    all.add(file(false));
    all.add(file(true));
    return all;
  }

  @Test
  void allTypesAreDecodedUnchanged() throws IOException {
    for (boolean compressed : new boolean[] {false, true}) {
      List<String> lines = RdbText.of(file(compressed));
      for (Map.Entry<String, Value> e : SampleValues.all().entrySet()) {
        String shown = e.getValue() == null ? TEXT.toString() : RdbText.show(e.getValue());
        assertThat(lines).anyMatch(l -> l.startsWith(e.getKey()) && l.endsWith(shown));
      }
      assertThat(lines).contains("aux redis-ver=7.4.0", "function #!lua name=lib");
    }
  }

  @Test
  void truncationAtAnyByteIsDetected() throws IOException {
    for (byte[] whole : allFiles()) {
      truncate(whole);
    }
  }

  private static void truncate(byte[] whole) {
    for (int length : sampleBelow(whole.length)) {
      byte[] cut = Arrays.copyOf(whole, length);
      try {
        RdbText.of(cut);
        fail("cut off at byte %d it is read", length);
      } catch (RdbException e) {
        assertThat(e.offset()).isBetween(0L, (long) length);
      } catch (IOException | RuntimeException e) {
        throw new AssertionError("cut off at byte " + length, e);
      }
    }
  }

  @Test
  void flippedBitsAreDetectedByTheChecksum() throws IOException {
    turnBits(true);
  }

  @Test
  void flippedBitsAreHandledWithoutTheChecksum() throws IOException {
    turnBits(false);
  }

  private static void turnBits(boolean checksChecksum) throws IOException {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (byte[] right : allFiles()) {
      List<String> data = RdbText.of(right);
      for (int i : sampleBelow(FLIPS)) {
        byte[] wrong = right.clone();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          wrong[random.nextInt(wrong.length)] ^= (byte) (1 << random.nextInt(8));
        }
        try {
          List<String> read = RdbText.of(wrong, checksChecksum);
          if (checksChecksum && !isChecksumOff(wrong)) {
            assertThat(read).as("seed %d, flip %d", seed, i).isEqualTo(data);
          }
        } catch (RdbException e) {
          assertThat(e.offset()).isBetween(0L, (long) wrong.length);
        } catch (IOException | RuntimeException | Error e) {
          throw new AssertionError("seed " + seed + ", flip " + i, e);
        }
      }
    }
  }

  /** Whether a flipped bit produced a version without a checksum. */
  private static boolean isChecksumOff(byte[] file) {
    return file[8] < '5' && file[7] == '0' && file[6] == '0' && file[5] == '0';
  }

  @Test
  void payloadsWithFlippedBitsAreReadOrRejected() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    ValueWriter writer = new ValueWriter();
    for (Map.Entry<String, Value> each : SampleValues.all().entrySet()) {
      RdbOutput out = new RdbOutput(true);
      out.writeByte(ValueWriter.type(each.getValue()));
      writer.write(each.getValue(), TEXT, out);
      byte[] right = out.toBytes();
      for (int i : sampleBelow(FLIPS)) {
        RdbOutput wrong = new RdbOutput(true);
        byte[] bytes = right.clone();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
        }
        wrong.writeBytes(bytes, 0, bytes.length);
        byte[] payload = DumpPayload.seal(wrong, RdbOpcodes.VERSION_OF_FIELD_EXPIRY);
        try {
          RdbInput in = Objects.requireNonNull(DumpPayload.open(Slice.of(payload)));
          Value value = new ValueReader(new ValueLimits()).read(in.readByte(), in, new Slice());
          if (value != null && !value.isEmpty()) {
            RdbText.show(value);
          }
        } catch (RdbException refused) {
          assertThat(refused.getMessage()).isNotEmpty();
        } catch (IOException | RuntimeException | Error e) {
          throw new AssertionError("seed " + seed + ", flip " + i + " of " + each.getKey(), e);
        }
      }
    }
  }

  private static List<Integer> sampleBelow(int end) {
    return Sample.of(IntStream.range(0, end).boxed()).toList();
  }
}
