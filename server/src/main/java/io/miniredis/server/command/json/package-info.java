/** The commands on JSON documents. */
@NullMarked
package io.miniredis.server.command.json;

import org.jspecify.annotations.NullMarked;
