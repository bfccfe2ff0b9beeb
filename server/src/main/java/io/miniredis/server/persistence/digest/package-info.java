/**
 * Hashes the logical content of a snapshot, so that the members of a group can compare their data.
 */
@NullMarked
package io.miniredis.server.persistence.digest;

import org.jspecify.annotations.NullMarked;
