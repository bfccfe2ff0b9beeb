package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.net.OutputLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The page on the memory policy has the numbers of the code. */
class MemoryPageTest {
  @Test
  void listsEveryPurposeAndLimit() throws IOException {
    String page = Files.readString(Path.of("../../docs/internals/memory.md")).replace("`", "");

    for (MemoryPurpose purpose : MemoryPurpose.values()) {
      Object ceiling = purpose.measure == MemoryPurpose.Measure.NONE ? "" : purpose.ceiling + " ";
      Object share = purpose.share == 0 ? "" : purpose.share + " ";
      assertThat(page).contains("| " + purpose + " | " + ceiling + "| " + share + "|");
    }
    for (OutputLimit limit : OutputLimit.values()) {
      assertThat(page).contains("| " + limit + " | " + limit.parts + " |");
    }
  }

  @Test
  void itsExampleHasTheLimitsOfAHeapOfOneGibibyte() throws IOException {
    HeapLimits limits = HeapLimits.ofCapacity(HeapCapacity.of(1 << 30, Map.of("G1 Old Gen", -1L)));

    assertThat(Files.readString(Path.of("../../docs/internals/memory.md")))
        .contains(
            "| Data limit | " + mebibytes(limits.data()),
            "| Growth limit | " + mebibytes(limits.ceiling(MemoryPurpose.GROWTH)),
            "| Hard limit | " + mebibytes(limits.hard()),
            "the working memory is " + mebibytes(limits.hard() - limits.data()));
  }

  private static String mebibytes(long bytes) {
    return Math.round(bytes / (double) (1 << 20)) + " MiB";
  }
}
