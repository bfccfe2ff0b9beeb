package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MemoryPurposeTest {
  private static final long MIB = 1 << 20;

  private final LocalEngine local = new LocalEngine(HeapLimits.ofEmbedded(64 * MIB));
  private final MemoryBudget budget = local.engine.memory();
  private long held;

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void allSharesTogetherFitAFullServerOfAnySize() {
    LongStream.iterate(4 * MIB, size -> size < 100_000 * MIB, size -> size * 5 / 4 + 1)
        .boxed()
        .flatMap(size -> Stream.of(HeapLimits.ofCapacity(size), HeapLimits.ofEmbedded(size)))
        .forEach(limits -> {
          budget.limits(limits);
          long shares = Stream.of(MemoryPurpose.values()).mapToLong(budget::share).sum();

          assertThat(limits.data() + shares).isBetween(limits.hard() - 32, limits.hard());
          assertThat(limits.ceiling(MemoryPurpose.GROWTH) - limits.data())
              .isLessThan(budget.share(MemoryPurpose.GROWTH) + 32);
        });
  }

  static Stream<MemoryPurpose> ownersOfWorkingMemory() {
    return Stream.of(MemoryPurpose.values())
        .filter(purpose -> purpose.share > 0 && purpose != MemoryPurpose.GROWTH);
  }

  @ParameterizedTest
  @MethodSource("ownersOfWorkingMemory")
  void anOwnerKeepsItsShareHoweverFullTheHeapIs(MemoryPurpose share) {
    budget.includeWorking(() -> 2 * budget.hardLimit());

    assertThat(budget.surplus(share, budget.share(share))).isZero();
    assertThat(budget.surplus(share, budget.share(share) + 100)).isEqualTo(100);
  }

  @ParameterizedTest
  @MethodSource("ownersOfWorkingMemory")
  void anOwnerBorrowsOnlyUpToItsCeiling(MemoryPurpose share) {
    budget.includeWorking(() -> held);
    held = Math.max(budget.share(share), budget.room(share));
    assertThat(budget.surplus(share, held)).isZero();

    held += 100;

    assertThat(budget.surplus(share, held)).isEqualTo(100);
  }
}
