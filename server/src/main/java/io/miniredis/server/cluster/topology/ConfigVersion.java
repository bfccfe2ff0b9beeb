package io.miniredis.server.cluster.topology;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import java.util.Comparator;

/**
 * Orders the copies of the users, or of the shared settings. The greater one is the newer one.
 *
 * @param origin the id of the group that has ordered the first change. It is empty while the users
 *     are <em>provisional</em>: those of a shard that has not had the users of a cluster yet. The
 *     earlier origin wins, so that a cluster keeps its users when a shard is restored
 * @param epoch of the shard that has ordered the last change, which grows when slot 0 moves
 * @param changes their number
 */
public record ConfigVersion(String origin, long epoch, long changes)
    implements Comparable<ConfigVersion> {
  /** The version before the bootstrap of a group. */
  public static final ConfigVersion NONE = new ConfigVersion("", 0, 0);

  private static final Comparator<ConfigVersion> ORDER =
      Comparator.comparing((ConfigVersion version) -> !version.isProvisional())
          .thenComparing(ConfigVersion::origin, Comparator.reverseOrder())
          .thenComparingLong(ConfigVersion::epoch)
          .thenComparingLong(ConfigVersion::changes);

  public boolean isProvisional() {
    return origin.isEmpty();
  }

  public boolean isNewerThan(ConfigVersion other) {
    return !equals(other) && compareTo(other) > 0;
  }

  /**
   * The version after a change.
   *
   * @param group which orders the change
   * @param isAuthority whether that group ends the provisional state
   */
  public ConfigVersion next(GroupInfo group, boolean isAuthority) {
    return new ConfigVersion(
        isProvisional() && isAuthority ? group.id() : origin,
        Math.max(epoch, group.epoch()),
        changes + 1);
  }

  @Override
  public int compareTo(ConfigVersion other) {
    return ORDER.compare(this, other);
  }

  public void write(WireWriter out) {
    out.text(origin).number(epoch).number(changes);
  }

  public static ConfigVersion read(WireReader in) {
    return new ConfigVersion(in.text(), in.number(), in.number());
  }
}
