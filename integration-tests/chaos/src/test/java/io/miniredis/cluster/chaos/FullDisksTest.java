package io.miniredis.cluster.chaos;

import io.miniredis.testkit.SmallDisk;
import io.miniredis.testkit.TestRequirements;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@link FullDisks}. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs tmpfs")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("external")
class FullDisksTest {
  @Test
  void equalFullDisksEndNoMemberAndLoseNoWrite(@TempDir Path directory) throws IOException {
    TestRequirements.that(
        SmallDisk.isSupported(directory.resolve("trial")),
        "a tmpfs cannot be mounted: run as root, or allow sudo without a password");
    try (var group = new FullDisks(directory, 24, 1)) {
      try {
        group.restart();
        group.overwrite(1, 0);
        group.growUntilRefused();
        group.restartOnFilledDisks();
        group.stayFull(0);
        group.deleteAndResume();
        group.check();
      } catch (AssertionError e) {
        e.addSuppressed(new AssertionError(group.logs()));
        throw e;
      }
    }
  }
}
