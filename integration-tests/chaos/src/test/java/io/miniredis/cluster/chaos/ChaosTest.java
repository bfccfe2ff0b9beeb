package io.miniredis.cluster.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short run of the chaos program. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGSTOP")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("external")
class ChaosTest {
  private static final long SEED = 21;

  @TempDir Path directory;

  @ParameterizedTest(name = "slots: {0}")
  @CsvSource({
    "true, PAUSE LARGE_PACKETS_DROPPED ROTATE_SECRET EMPTY_DISK",
    "false, DIVERGE FOLLOWER_RESETS ENDLESS_SCRIPT FORCED_FAILOVER CUT DNS_DOWN HAND_OVER REPLACE_MEMBER"
  })
  void faultsLoseNothingUnlessRepliesLeaveBeforeTheCommit(boolean hasSlots, String faults)
      throws IOException {
    try (var cluster =
        new ChaosCluster(directory, 3, hasSlots, List.of("--cluster-progress-timeout", "5000"))) {
      Nemesis nemesis = new Nemesis(cluster, new Random(SEED));
      try {
        cluster.start();
        for (String fault : faults.split(" ")) {
          nemesis.inject(Fault.valueOf(fault));
        }
        assertThat(cluster.check()).isEqualTo(new KeyHistory.Verdict());
        assertThat(losesWritesWithEarlyReplies(cluster, nemesis)).isTrue();
      } catch (AssertionError e) {
        for (NodeProcess node : cluster.machines) {
          e.addSuppressed(new AssertionError("The log of " + node.address + ":\n" + node.log()));
        }
        throw e;
      }
    }
  }

  /** An election on a busy machine may spoil an attempt. */
  private static boolean losesWritesWithEarlyReplies(ChaosCluster cluster, Nemesis nemesis)
      throws IOException {
    for (int attempt = 0; attempt < 5; attempt++) {
      nemesis.inject(Fault.EARLY_REPLIES);
      if (!cluster.check().lost().isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
