/** What a node knows of the others, from its log and from heartbeats: groups, failures, clocks. */
@NullMarked
package io.miniredis.server.cluster.gossip;

import org.jspecify.annotations.NullMarked;
