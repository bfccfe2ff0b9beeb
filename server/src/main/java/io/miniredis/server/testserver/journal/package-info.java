/** The journal of clients' commands, on which tests make assertions. */
@NullMarked
package io.miniredis.server.testserver.journal;

import org.jspecify.annotations.NullMarked;
