/** CLUSTER, READONLY and their relatives, which reply that cluster support is disabled. */
@NullMarked
package io.miniredis.server.cluster.command;

import org.jspecify.annotations.NullMarked;
