/**
 * What makes a server a test server: resets, outages and its clock, behind {@code TestSupport}, and
 * in the subpackages the journal, injected faults and the {@code TEST.*} commands.
 */
@NullMarked
package io.miniredis.server.testserver;

import org.jspecify.annotations.NullMarked;
