/** The first start of a group: its members agree on the data and the users to begin with. */
@NullMarked
package io.miniredis.server.cluster.bootstrap;

import org.jspecify.annotations.NullMarked;
