package io.miniredis.monitoring;

import io.miniredis.server.http.HttpListener;
import io.miniredis.server.metrics.EndpointProvider;
import io.miniredis.server.metrics.MonitoredServer;
import java.io.IOException;

/** Offers {@link MetricsEndpoint} to every server that has this jar on its class path. */
public final class MetricsEndpointProvider implements EndpointProvider {
  @Override
  public Runnable start(MonitoredServer server, HttpListener.Factory ports, String bind, int port)
      throws IOException {
    return new MetricsEndpoint(server, ports, bind, port)::close;
  }
}
