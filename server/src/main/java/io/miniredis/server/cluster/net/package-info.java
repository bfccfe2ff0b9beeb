/** The ports that bring clients to the leader of a replication group, on Netty. */
@NullMarked
package io.miniredis.server.cluster.net;

import org.jspecify.annotations.NullMarked;
