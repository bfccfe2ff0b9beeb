/** Whether a member is fit to lead and to serve. */
@NullMarked
package io.miniredis.server.cluster.health;

import org.jspecify.annotations.NullMarked;
