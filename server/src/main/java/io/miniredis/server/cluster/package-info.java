/**
 * A node of a cluster: Redis Cluster's protocol over the replicated log of its group. {@link
 * io.miniredis.server.cluster.ClusterNode} puts the parts together.
 */
@NullMarked
package io.miniredis.server.cluster;

import org.jspecify.annotations.NullMarked;
