package io.miniredis.junit;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A {@link MiniRedisReplicationGroup} with its parsed properties. */
record ReplicationGroupDescriptor(
    MiniRedisReplicationGroup annotation, List<PropertyTemplate> templates)
    implements NodesDescriptor {
  @Override
  public String kind() {
    return "ReplicationGroup";
  }

  @Override
  public Class<?> type() {
    return EmbeddedReplicationGroup.class;
  }

  @Override
  public boolean resets() {
    return annotation.reset();
  }

  @Override
  public RunningNodes start() {
    List<String> config =
        ServerSettings.config(
            annotation.journal(),
            annotation.version(),
            annotation.stack(),
            annotation.seed(),
            annotation.config());
    EmbeddedReplicationGroup.Builder builder = MiniRedis.replicationGroup(annotation.nodes());
    ServerSettings.configure(builder, config, annotation.password());
    EmbeddedReplicationGroup group = builder.start();
    return new RunningNodes(
        group,
        Baselines.of(group),
        properties(group),
        () -> "the replication group after the failure\n" + group.report(),
        group::close);
  }

  private Map<String, String> properties(EmbeddedReplicationGroup group) {
    Map<String, String> properties = new LinkedHashMap<>();
    for (PropertyTemplate template : templates) {
      properties.put(
          template.name(),
          template
              .value()
              .replace("{uri}", group.uri())
              .replace("{host}", group.node(0).host())
              .replace("{port}", Integer.toString(URI.create(group.uri()).getPort()))
              .replace("{sentinelUri}", group.sentinelUri())
              .replace("{sentinels}", String.join(",", group.sentinels()))
              .replace("{masterName}", group.masterName()));
    }
    return properties;
  }
}
