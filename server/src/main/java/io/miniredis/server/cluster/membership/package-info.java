/** Who belongs to a group or a cluster: CLUSTER MEET, FORGET and MEMBERS. */
@NullMarked
package io.miniredis.server.cluster.membership;

import org.jspecify.annotations.NullMarked;
