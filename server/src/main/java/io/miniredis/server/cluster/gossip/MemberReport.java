package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.MemoryLimit;
import io.miniredis.server.engine.space.DiskSpace;
import java.util.List;

/**
 * What a node says about itself when it answers a heartbeat.
 *
 * @param release its {@code mini_redis_version}
 * @param features the versions of the log and message formats that it supports
 * @param memoryLimit the limits of its own heap
 * @param diskSpace the space on the disk of its log
 * @param timeMillis the clock of its machine, since the epoch
 * @param caughtUpMillis how much longer it counts as caught up with its group; 0 if it does not
 * @param alarms the names of its active alarms; a newer node may report some that this release does
 *     not know
 * @param isRestoring whether it receives or loads a snapshot
 * @param mustLoad whether it may have to load its data before it could serve
 * @param servesReads whether it answers the reads of clients
 * @param unreachable the members whose client port has failed its last probe
 * @param queueDiskLimit its {@code queue-disk-limit}; 0 if its release has no such setting
 */
public record MemberReport(
    String release,
    FeatureSupport features,
    MemoryLimit memoryLimit,
    DiskSpace diskSpace,
    long timeMillis,
    long caughtUpMillis,
    List<String> alarms,
    boolean isRestoring,
    boolean mustLoad,
    boolean servesReads,
    List<NodeAddress> unreachable,
    long queueDiskLimit) {
  /** Whether the node has no alarm that prevents it from serving. */
  public boolean isFit() {
    return alarms.stream().allMatch(Alarm::allowsServingByName);
  }

  public boolean has(Alarm alarm) {
    return alarms.contains(alarm.toString());
  }

  void write(WireWriter out) {
    out.text(release).value(features::write).value(memoryLimit::write);
    out.number(diskSpace.free()).number(diskSpace.reserve());
    out.number(diskSpace.log()).number(diskSpace.snapshots());
    out.number(timeMillis)
        .number(caughtUpMillis)
        .list(alarms, out::text)
        .flag(isRestoring)
        .flag(mustLoad)
        .flag(servesReads)
        .list(unreachable, out::text)
        .number(queueDiskLimit);
  }

  static MemberReport read(WireReader in) {
    return new MemberReport(
        in.text(),
        FeatureSupport.read(in),
        MemoryLimit.read(in),
        new DiskSpace(in.number(), in.number(), in.number(), in.number()),
        in.number(),
        in.number(),
        in.list(in::text),
        in.flag(),
        in.flag(),
        in.flag(),
        in.list(in::address),
        in.isAtEnd() ? 0 : in.number());
  }
}
