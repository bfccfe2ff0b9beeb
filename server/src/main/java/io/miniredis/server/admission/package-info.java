/** The budget for connections that have not authenticated, which all ports share. */
@NullMarked
package io.miniredis.server.admission;

import org.jspecify.annotations.NullMarked;
