/** The commands on vector sets. As in Redis, their changes publish no keyspace events. */
@NullMarked
package io.miniredis.server.command.vectorset;

import org.jspecify.annotations.NullMarked;
