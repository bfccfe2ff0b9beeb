/** The Java API for tests as commands, for tests in other languages. */
@NullMarked
package io.miniredis.server.command.testing;

import org.jspecify.annotations.NullMarked;
