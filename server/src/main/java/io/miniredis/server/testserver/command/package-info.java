/** The Java API for tests as commands, for tests in other languages. */
@NullMarked
package io.miniredis.server.testserver.command;

import org.jspecify.annotations.NullMarked;
