/**
 * The leader's changes to the replicated state of its group: members, memory limits, the feature
 * version.
 */
@NullMarked
package io.miniredis.server.cluster.state;

import org.jspecify.annotations.NullMarked;
