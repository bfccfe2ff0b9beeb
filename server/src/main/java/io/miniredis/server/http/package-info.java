/** The interfaces between the server's HTTP ports and the extensions that serve them. */
@NullMarked
package io.miniredis.server.http;

import org.jspecify.annotations.NullMarked;
