package io.miniredis.server.testserver;

/** What a reset does with the connections of clients: see {@code MiniRedis.Connections}. */
public enum ConnectionPolicy {
  KEEP,
  RESET,
  CLOSE
}
