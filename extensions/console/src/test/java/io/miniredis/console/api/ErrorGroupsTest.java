package io.miniredis.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors that differ only in ids are one group. */
class ErrorGroupsTest {
  @ParameterizedTest
  @CsvSource({
    "order 70012 is locked, order # is locked",
    "no user 3f2b8c1e-aaaa-4bcd-9e0f-0123456789ab, no user #",
    "blob 9fceb02d0ae5 is gone, blob # is gone",
    "HTTP 503 from Base64Decoder, HTTP 503 from Base64Decoder"
  })
  void idsAreMaskedAndStatusCodesAreNot(String line, String group) {
    assertThat(ErrorGroups.nameOf(line)).isEqualTo(group);
  }

  @Test
  void aFrequentErrorIsFoundAfterManyUniqueOnesInBoundedMemory() {
    ErrorGroups groups = new ErrorGroups();
    IntStream.range(0, 20_000).forEach(i -> groups.add(i > 9000 && i % 2 == 0 ? "full" : "e" + i));

    assertThat(groups.largest().get(0)).containsEntry("error", "full");
    assertThat(groups.total()).isEqualTo(20_000);
    assertThat(groups.heapBytes()).isLessThan(1 << 20);
  }
}
