package io.miniredis.server.http;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * One HTTP request with its response, for one thread at a time. The connection counts as
 * unauthenticated unless {@link #authenticated} is called. An interrupt of a thread that reads or
 * writes closes the connection.
 */
public interface HttpExchange extends AutoCloseable {
  /** The bytes of a body that can be read without blocking, if it is that long. */
  int BUFFERED_BODY_BYTES = 16 * 1024;

  String method();

  /** The path of the URI, not decoded. */
  String path();

  /** The values of a request header, whose name may have any case. */
  List<String> headers(String name);

  InetSocketAddress peer();

  InputStream body();

  /** Lifts the limits for unauthenticated connections, until the end of this exchange. */
  void authenticated();

  /** Sets a response header. {@code Connection: close} ends the connection after the response. */
  void setHeader(String name, String value);

  /** Sends the whole response, without blocking. The array must not change afterwards. */
  void send(int status, byte[] content);

  /**
   * Begins a response with the status 200 and an unknown length. Each write is sent at once, and
   * blocks if the peer is far behind.
   */
  OutputStream stream();

  /** Runs an action on the port's thread if the connection closes before the exchange does. */
  void onDisconnect(Runnable action);

  /** Ends the response. Without one, it closes the connection. */
  @Override
  void close();
}
