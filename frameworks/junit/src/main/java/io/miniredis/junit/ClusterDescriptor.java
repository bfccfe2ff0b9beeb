package io.miniredis.junit;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A {@link MiniRedisCluster} with its parsed properties. */
record ClusterDescriptor(MiniRedisCluster annotation, List<PropertyTemplate> templates)
    implements NodesDescriptor {
  @Override
  public String kind() {
    return "Cluster";
  }

  @Override
  public Class<?> type() {
    return EmbeddedCluster.class;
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
    EmbeddedCluster.Builder builder =
        MiniRedis.cluster(annotation.masters()).replicas(annotation.replicas());
    ServerSettings.configure(builder, config, annotation.password());
    EmbeddedCluster cluster = builder.start();
    return new RunningNodes(
        cluster,
        Baselines.of(cluster),
        properties(cluster),
        () -> "the cluster after the failure\n" + cluster.report(),
        cluster::close);
  }

  private Map<String, String> properties(EmbeddedCluster cluster) {
    Map<String, String> properties = new LinkedHashMap<>();
    for (PropertyTemplate template : templates) {
      properties.put(
          template.name(),
          template.fill(cluster.node(0)).replace("{nodes}", String.join(",", cluster.addresses())));
    }
    return properties;
  }
}
