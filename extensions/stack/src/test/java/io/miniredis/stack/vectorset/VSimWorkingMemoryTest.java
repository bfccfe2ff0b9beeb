package io.miniredis.stack.vectorset;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Filters of VSIM in a heap with 4 MB of room. */
class VSimWorkingMemoryTest {
  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  private String search(int elements, int values, String filter) {
    StringBuilder attributes = new StringBuilder("{\"n\":1");
    for (int i = 0; i < values; i++) {
      attributes.append(",\"").append(i).append("\":1");
    }
    for (int i = 0; i < elements; i++) {
      client.send("VADD v VALUES 2 1 " + i + " e" + i + " SETATTR " + attributes + "}");
    }
    MemoryBudget memory = local.engine.memory();
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - 4_000_000);
    return client.send("VSIM v ELE e0 COUNT 1 TRUTH FILTER " + filter);
  }

  @Test
  void attributesThatDoNotFitAreRefused() {
    assertThat(search(1, 100_000, ".n==1")).startsWith("-OOM");
  }

  @Test
  void aFilterThatDoesNotFitIsRefused() {
    assertThat(search(1, 0, "1+".repeat(100_000) + "1")).startsWith("-OOM");
  }

  @Test
  void theAttributesOfManyElementsDoNotAddUp() {
    assertThat(search(50, 5_000, ".n==1")).contains("e0");
  }
}
