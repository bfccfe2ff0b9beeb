package io.miniredis.junit;

import java.util.Map;
import java.util.function.Supplier;

/**
 * A cluster or a replication group that an annotation has started.
 *
 * @param nodes the {@code EmbeddedCluster} or {@code EmbeddedReplicationGroup}
 * @param properties those of the annotation, with the addresses filled in
 * @param report describes the nodes after a failure
 */
record RunningNodes(
    Object nodes,
    Baselines baselines,
    Map<String, String> properties,
    Supplier<String> report,
    Runnable stop) {}
