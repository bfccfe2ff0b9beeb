package io.miniredis.server.http;

import java.io.IOException;
import java.util.function.Consumer;

/** An HTTP port that listens. */
public interface HttpListener extends AutoCloseable {
  /** Opens HTTP ports. */
  interface Factory {
    /**
     * Listens, and passes on requests from now on.
     *
     * @param bind the address to listen on, or {@code *} for all
     * @param port 0 for a free one
     * @param handler runs on the port's only thread, so it must not block. It gets a request when
     *     the head and {@link HttpExchange#BUFFERED_BODY_BYTES} have arrived, and must close it
     * @throws IOException if it cannot listen there
     */
    HttpListener listen(String bind, int port, Consumer<HttpExchange> handler) throws IOException;
  }

  int port();

  /** Stops listening, and closes every connection. */
  @Override
  void close();
}
