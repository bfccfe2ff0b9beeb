package io.miniredis.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SampleTest {
  private static final List<Integer> CASES = List.of(1, 2, 3, 4, 5, 6, 7);

  @Test
  void aStepOfOneKeepsAllCases() {
    assertThat(Sample.of(CASES, 1, 42)).containsExactlyElementsOf(CASES);
  }

  @Test
  void successiveSeedsRunEveryCaseOnce() {
    assertThat(LongStream.of(-1, 0, 1).boxed().flatMap(seed -> Sample.of(CASES, 3, seed)))
        .containsExactlyInAnyOrderElementsOf(CASES);
  }

  @Test
  void roundsAreDividedAndRoundedUp() {
    assertThat(Sample.count(600, 1)).isEqualTo(600);
    assertThat(Sample.count(600, 6)).isEqualTo(100);
    assertThat(Sample.count(2, 6)).isOne();
  }

  @Test
  void aShortTableKeepsOneCase() {
    assertThat(Sample.of(List.of("only"), 3, 2)).containsExactly("only");
  }
}
