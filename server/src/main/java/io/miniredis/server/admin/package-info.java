/** The server's side of the console and the metrics endpoint, which extensions serve over HTTP. */
@NullMarked
package io.miniredis.server.admin;

import org.jspecify.annotations.NullMarked;
