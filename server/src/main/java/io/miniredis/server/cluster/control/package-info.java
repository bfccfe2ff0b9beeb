/** The thread on which the control logic of a node runs, and the futures that it works with. */
@NullMarked
package io.miniredis.server.cluster.control;

import org.jspecify.annotations.NullMarked;
