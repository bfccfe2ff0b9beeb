/**
 * Access for the embedding program and for persistence: internal clients and replay. Uses all other
 * packages of the engine.
 */
@NullMarked
package io.miniredis.server.engine.host;

import org.jspecify.annotations.NullMarked;
