package io.miniredis.client.internal;

/** The shared parts of a client that a {@link BlockingCommand} needs. */
record ClientContext(
    SharedConnection link, BlockingConnectionPool pool, DelayedExecutor timer, Topology topology) {}
