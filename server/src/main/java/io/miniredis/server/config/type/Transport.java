package io.miniredis.server.config.type;

/** The Netty transport for sockets. */
public enum Transport {
  AUTO,
  EPOLL,
  NIO
}
