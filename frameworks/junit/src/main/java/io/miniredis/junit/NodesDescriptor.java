package io.miniredis.junit;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A {@link MiniRedisCluster} or a {@link MiniRedisReplicationGroup}. Equal ones can share their
 * nodes.
 */
sealed interface NodesDescriptor permits ClusterDescriptor, ReplicationGroupDescriptor {
  /** Returns the annotation of a class or of the nearest enclosing one; null if there is none. */
  static @Nullable NodesDescriptor of(Class<?> testClass) {
    for (Class<?> c = testClass; c != null; c = AnnotationDescriptor.enclosingClass(c)) {
      NodesDescriptor found = declaredBy(c);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns the annotation of a class, its enclosing ones aside; null if there is none. */
  static @Nullable NodesDescriptor declaredBy(Class<?> testClass) {
    Optional<MiniRedisCluster> cluster =
        AnnotationSupport.findAnnotation(testClass, MiniRedisCluster.class);
    Optional<MiniRedisReplicationGroup> group =
        AnnotationSupport.findAnnotation(testClass, MiniRedisReplicationGroup.class);
    if (cluster.isPresent() && group.isPresent()) {
      throw new IllegalStateException(
          testClass.getName()
              + ": a class takes @MiniRedisCluster or @MiniRedisReplicationGroup, not both");
    }
    return cluster.isPresent()
        ? new ClusterDescriptor(cluster.get(), PropertyTemplate.parse(cluster.get().properties()))
        : group
            .map(
                found ->
                    new ReplicationGroupDescriptor(
                        found, PropertyTemplate.parse(found.properties())))
            .orElse(null);
  }

  /**
   * {@code Cluster} or {@code ReplicationGroup}, as in the names of the annotation and of the bean.
   */
  String kind();

  /** The type of the parameter that gets the nodes. */
  Class<?> type();

  /** Whether the nodes are reset before each test. */
  boolean resets();

  RunningNodes start();
}
