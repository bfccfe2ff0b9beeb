/** Applies the budget for unauthenticated connections to Netty's channels. */
@NullMarked
package io.miniredis.server.net.preauth;

import org.jspecify.annotations.NullMarked;
