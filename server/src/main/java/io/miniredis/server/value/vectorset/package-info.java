/** Vector sets: named vectors with attributes, searched by cosine similarity. */
@NullMarked
package io.miniredis.server.value.vectorset;

import org.jspecify.annotations.NullMarked;
