package io.miniredis.server.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AofManifestTest {
  private static final String TEXT =
      """
      file a.aof.2.base.rdb seq 2 type b
      file a.aof.1.base.rdb seq 1 type h
      file a.aof.3.incr.aof seq 3 type i
      file a.aof.4.incr.aof seq 4 type i
      """;

  @Test
  void parsesItsOwnOutput() throws Exception {
    AofManifest manifest = AofManifest.parse(TEXT);
    assertThat(manifest.text())
        .matches(TEXT.replace("type b", "type b checksum crc64:[0-9a-f]{16}"));
    assertThat(AofManifest.parse(manifest.text())).isEqualTo(manifest);
    assertThat(manifest.lastBase()).isEqualTo(2);
    assertThat(manifest.lastChanges()).isEqualTo(4);
    assertThat(manifest.old()).hasSize(1);
  }

  @Test
  void aNewBaseReplacesEarlierFiles() throws Exception {
    AofManifest before = AofManifest.parse(TEXT).withChanges(new AofManifest.Entry("n", 5, true));
    AofManifest after = before.withBase(new AofManifest.Entry("m", 3, false), 5);
    assertThat(after.changes()).containsExactly(new AofManifest.Entry("n", 5, true));
    assertThat(after.old()).extracting(AofManifest.Entry::number).containsExactly(1L, 2L, 3L, 4L);
    assertThat(after.withoutOld().old()).isEmpty();
  }

  @Test
  void commentsAreIgnored() throws Exception {
    assertThat(AofManifest.parse("# x\n" + TEXT)).isEqualTo(AofManifest.parse(TEXT));
  }

  @Test
  void theRecordAddsNoLineSinceToolsTakeTheLastOneForTheCurrentFile() throws Exception {
    AofManifest recorded =
        AofManifest.parse(TEXT).with(new AofRecord(7, AofRecord.Offset.START, true, List.of()));

    assertThat(recorded.text()).hasLineCount((int) TEXT.lines().count());
    assertThat(AofManifest.parse(recorded.text())).isEqualTo(recorded);
  }

  @Test
  void damageIsDetectedByTheChecksum() throws Exception {
    AofManifest manifest = AofManifest.parse(TEXT);
    String text = manifest.text();
    for (int length = 0; length < text.length(); length++) {
      String cut = text.substring(0, length);
      assertThatThrownBy(() -> AofManifest.parse(cut))
          .isInstanceOf(AofManifest.ManifestException.class);
    }
    int unchanged = 0;
    for (int bit = 0; bit < text.length() * Byte.SIZE; bit++) {
      byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
      bytes[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      try {
        assertThat(AofManifest.parse(new String(bytes, StandardCharsets.UTF_8)))
            .isEqualTo(manifest);
        unchanged++; // the checksum was not recognized
      } catch (AofManifest.ManifestException e) {
        assertThat(e).hasMessageStartingWith("line ");
      }
    }
    assertThat(unchanged).isLessThanOrEqualTo(Byte.SIZE);
  }

  @Test
  void namesMayHaveBlanks() throws Exception {
    AofManifest manifest = AofManifest.parse("file \"a b\\\"c.1.incr.aof\" seq 1 type i\n");
    assertThat(manifest.changes().getFirst().name()).isEqualTo("a b\"c.1.incr.aof");
    assertThat(AofManifest.parse(manifest.text())).isEqualTo(manifest);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nonsense                                                    | line 1: Invalid AOF manifest file format
          file a seq x type b                                         | line 1: x is not a number
          file a seq 1 type q                                         | line 1: Unknown AOF file type q
          file ../a seq 1 type b                                      | another directory
          file a seq 1 type b%nfile b seq 2 type b                    | line 2: Found duplicate base file
          file a seq 2 type i%nfile b seq 1 type i                    | line 2: Found a non-monotonic sequence number
          file a seq 1 type h                                         | line 1: Found an empty AOF manifest
          file a seq 1 type b%n%nfile b seq 1 type i                  | line 2: Invalid AOF manifest file format
          """)
  void invalidManifestsAreRejected(String text, String message) {
    assertThatThrownBy(() -> AofManifest.parse(text.replace("%n", "\n")))
        .isInstanceOf(AofManifest.ManifestException.class)
        .hasMessageContaining(message);
  }
}
