package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import org.junit.jupiter.api.Test;

/** Search does not fit a small container. IndexesInASmallContainerTest has indexes in files. */
class SmallContainerTest {
  private static String create(long containerMib) {
    LocalEngine local =
        new LocalEngine(HeapLimits.ofEmbedded(30 << 20).within(containerMib << 20, "the limit"));
    try {
      return local.client().send("FT.CREATE i SCHEMA t TEXT");
    } finally {
      local.close();
    }
  }

  @Test
  void anIndexIsRefusedWithTheSizeThatItNeeds() {
    assertThat(create(128))
        .contains("ERR search needs 192 MiB of memory or more", "container or machine has 128 MiB");
    assertThat(create(192)).isEqualTo("+OK");
  }
}
