/** The queue commands, Q.*: asyncio.Queue over the wire, with leases and retries. */
@NullMarked
package io.miniredis.server.queue.command;

import org.jspecify.annotations.NullMarked;
