/** The server as an operator installs it: the archive, a daemon, a service. */
@NullMarked
package io.miniredis.it.install;

import org.jspecify.annotations.NullMarked;
