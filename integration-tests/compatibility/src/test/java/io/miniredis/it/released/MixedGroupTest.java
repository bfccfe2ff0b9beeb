package io.miniredis.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.conformance.EveryWrite;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rolling upgrade from the released commit to this build, with {@link EveryWrite} under a leader
 * of each. The bus has TLS, unless {@code -Dupgrade.tls=false}.
 */
@Tag("external")
class MixedGroupTest {
  private static final boolean HAS_TLS = !"false".equals(System.getProperty("upgrade.tls"));

  private final Checkout released = Checkout.released();
  private final Checkout candidate = Checkout.candidate();
  private MixedGroup group;
  private int heldVersion;

  @Test
  void membersOfBothVersionsAgreeAndCanRollBack(@TempDir Path directory) throws Exception {
    try (MixedGroup started = new MixedGroup(directory, HAS_TLS)) {
      group = started;
      try {
        upgrade();
      } catch (AssertionError | IOException | UncheckedIOException e) {
        throw new AssertionError(e.getMessage() + "\nThe members have logged:" + group.logs(), e);
      }
    }
  }

  private void upgrade() throws IOException {
    UpgradableServer old = group.members().get(0);
    UpgradableServer otherOld = group.members().get(1);
    UpgradableServer upgraded = group.members().get(2);
    group.start(released);
    group.lead(old);
    heldVersion = (int) old.clusterInfo("cluster_feature_version");
    limitFeatureVersion(old, heldVersion);

    // A released leader: its log, and its snapshot
    group.restart(upgraded, candidate);
    writeEverything(old);
    group.restartFromASnapshot(upgraded, candidate, old);
    group.assertEqualData(old);

    // The same under an upgraded leader
    group.lead(upgraded);
    List<String> data = writeEverything(upgraded);
    group.restartFromASnapshot(otherOld, released, upgraded);
    group.assertEqualData(upgraded);

    // The rollback: the released version opens the snapshot and the log that this one has written
    group.restart(upgraded, released);
    group.lead(upgraded);
    assertAllMembersHave(data, upgraded);

    group.members().forEach(member -> group.restart(member, candidate));
    group.lead(old);
    finalizeUpgrade(old);
    assertAllMembersHave(data, old);
  }

  /** Leaves the group with the {@link StoredData}, and returns that. */
  private List<String> writeEverything(UpgradableServer leader) throws IOException {
    try (EveryWrite writes =
        new EveryWrite(leader.port(), heldVersion, () -> group.assertEqualData(leader))) {
      writes.run();
    }
    assertThat(leader.send("FLUSHALL")).isEqualTo("+OK");
    assertThat(leader.send("FUNCTION", "FLUSH")).isEqualTo("+OK");
    StoredData.fill(leader, released);
    group.assertEqualData(leader);
    assertThat(leader.clusterInfo("cluster_feature_version")).isEqualTo(heldVersion);
    return StoredData.of(leader);
  }

  private void assertAllMembersHave(List<String> data, UpgradableServer leader) {
    group.assertEqualData(leader);
    for (UpgradableServer member : group.members()) {
      assertThat(StoredData.of(member)).as("the data of %s", member).isEqualTo(data);
    }
  }

  private void finalizeUpgrade(UpgradableServer leader) {
    long newest = leader.clusterInfo("cluster_feature_version_max_supported");
    limitFeatureVersion(leader, newest);
    for (UpgradableServer member : group.members()) {
      Await.patiently(
          member + " is at feature version " + newest,
          () -> member.clusterInfo("cluster_feature_version") == newest);
    }
  }

  private static void limitFeatureVersion(UpgradableServer leader, long version) {
    assertThat(leader.send("CONFIG", "SET", "cluster-max-feature-version", "" + version))
        .isEqualTo("+OK");
  }
}
