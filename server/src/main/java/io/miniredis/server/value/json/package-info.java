/** JSON documents: their representation, parser and printer. */
@NullMarked
package io.miniredis.server.value.json;

import org.jspecify.annotations.NullMarked;
