package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntropyTest {
  @Test
  void eachCallGivesOtherBytes() {
    assertThat(Entropy.bytes(20)).hasSize(20).isNotEqualTo(Entropy.bytes(20));
  }

  @Test
  void withoutTheDeviceTheyAreStillRandom(@TempDir Path directory) {
    String missing = directory.resolve("missing").toString();
    assertThat(Entropy.bytes(20, missing)).hasSize(20).isNotEqualTo(Entropy.bytes(20, missing));
  }

  @Test
  void aDeviceThatEndsEarlyIsNotUsed(@TempDir Path directory) throws IOException {
    String empty = Files.createFile(directory.resolve("empty")).toString();
    assertThat(Entropy.bytes(20, empty)).hasSize(20).isNotEqualTo(Entropy.bytes(20, empty));
  }
}
