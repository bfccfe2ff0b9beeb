package io.miniredis.server.metrics;

import io.miniredis.server.http.HttpListener;
import java.io.IOException;

/** The HTTP endpoint of {@code metrics-port}, which {@link java.util.ServiceLoader} finds. */
public interface EndpointProvider {
  /**
   * Starts an endpoint.
   *
   * @param bind the address to listen on, or {@code *} for all
   * @return the action that stops it
   * @throws IOException if it cannot listen there
   */
  Runnable start(MonitoredServer server, HttpListener.Factory ports, String bind, int port)
      throws IOException;
}
