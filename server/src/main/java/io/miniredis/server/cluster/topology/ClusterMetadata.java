package io.miniredis.server.cluster.topology;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge that nodes exchange. Merging is commutative and idempotent, so all nodes converge
 * whatever the order of their messages.
 *
 * @param groups by id; committed versions only
 * @param forgotten ids of groups and nodes that CLUSTER FORGET has removed
 * @param users the last change of each ACL user, by name
 * @param settings the last change of each shared setting, by the id of its group, a blank and its
 *     name
 * @param featureVersion the highest that a leader has announced. It comes first in the encoding,
 *     which may depend on it
 */
public record ClusterMetadata(
    Map<String, GroupInfo> groups,
    Set<String> forgotten,
    Map<String, Change> users,
    Map<String, Change> settings,
    int featureVersion) {
  public static final ClusterMetadata EMPTY =
      new ClusterMetadata(Map.of(), Set.of(), Map.of(), Map.of());

  /**
   * A restored group records its lineage as a shared setting, under this name that no setting has.
   */
  public static final String LINEAGE = " restored-from";

  /** News that say nothing about the feature version. */
  public ClusterMetadata(
      Map<String, GroupInfo> groups,
      Set<String> forgotten,
      Map<String, Change> users,
      Map<String, Change> settings) {
    this(groups, forgotten, users, settings, FeatureVersion.NONE);
  }

  /** The value of a setting, or a user as a line of ACL LIST, which is empty after its deletion. */
  public record Change(long version, String line) {
    /** A change that overrides the last one, if there is any, also if clocks differ. */
    public static Change after(@Nullable Change last, long micros, String line) {
      return new Change(Math.max(last == null ? 0 : last.version + 1, micros), line);
    }

    Change newer(Change other) {
      int order =
          version == other.version
              ? line.compareTo(other.line)
              : Long.compare(version, other.version);
      return order >= 0 ? this : other;
    }
  }

  public static ClusterMetadata of(GroupInfo group) {
    return new ClusterMetadata(Map.of(group.id(), group), Set.of(), Map.of(), Map.of());
  }

  public static ClusterMetadata ofFeatureVersion(int version) {
    return new ClusterMetadata(Map.of(), Set.of(), Map.of(), Map.of(), version);
  }

  /** The id of the first group that a group descends from by restores; its own without any. */
  public String lineage(String group) {
    Change first = settings.get(group + LINEAGE);
    return first == null ? group : first.line;
  }

  /** Whether a later group has been restored from a backup of the same lineage. */
  public boolean isReplaced(String group) {
    String lineage = lineage(group);
    String own = group + LINEAGE;
    return settings.entrySet().stream()
        .filter(entry -> entry.getKey().endsWith(LINEAGE) && entry.getValue().line.equals(lineage))
        .anyMatch(entry -> lineage.equals(group) || entry.getKey().compareTo(own) > 0);
  }

  /** Returns this very object if the other has no news. */
  public ClusterMetadata merge(ClusterMetadata other) {
    ClusterMetadata sum =
        new ClusterMetadata(
            new HashMap<>(groups),
            new HashSet<>(forgotten),
            new HashMap<>(users),
            new HashMap<>(settings),
            Math.max(featureVersion, other.featureVersion));
    other.groups.forEach(
        (id, group) -> sum.groups.merge(id, group, (a, b) -> a.version() >= b.version() ? a : b));
    other.users.forEach((name, change) -> sum.users.merge(name, change, Change::newer));
    other.settings.forEach((name, change) -> sum.settings.merge(name, change, Change::newer));
    sum.forgotten.addAll(other.forgotten);
    sum.groups.keySet().removeAll(sum.forgotten);
    sum.groups.keySet().removeIf(sum::isReplaced);
    return sum.equals(this) ? this : sum;
  }

  public WireWriter write(WireWriter out) {
    return out.number(featureVersion)
        .map(groups, (id, group) -> group.write(out.text(id)))
        .list(forgotten, out::text)
        .map(users, (name, change) -> out.text(name).number(change.version).text(change.line))
        .map(settings, (name, change) -> out.text(name).number(change.version).text(change.line));
  }

  /**
   * Reads metadata.
   *
   * @throws IncompatibleVersionException if this build does not support its feature version
   */
  public static ClusterMetadata read(WireReader in) {
    long version = in.number();
    if (!FeatureVersion.isSupported(version)) {
      throw new IncompatibleVersionException(version);
    }
    return new ClusterMetadata(
        in.map(in::text, () -> GroupInfo.read(in)),
        Set.copyOf(in.list(in::text)),
        readChanges(in),
        readChanges(in),
        (int) version);
  }

  private static Map<String, Change> readChanges(WireReader in) {
    return in.map(in::text, () -> new Change(in.number(), in.text()));
  }
}
