/** Detects a test whose application never reaches the test server. */
@NullMarked
package io.miniredis.server.testserver.usage;

import org.jspecify.annotations.NullMarked;
