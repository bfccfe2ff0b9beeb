package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TermFilterTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 7, 10_000})
  void aFilterHasAllItsTermsAndFewOthers(int terms) {
    Random random = new Random(Long.getLong("seed", 1));
    long[] hashes = random.longs(terms, 0, Long.MAX_VALUE).toArray();
    TermFilter filter = new TermFilter(terms);
    Arrays.stream(hashes).forEach(filter::add);

    assertThat(Arrays.stream(hashes).allMatch(filter::mayContain)).isTrue();
    assertThat(random.longs(10_000, 0, Long.MAX_VALUE).filter(filter::mayContain).count())
        .isLessThan(600);
  }
}
