package io.miniredis.monitoring;

import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmInfoMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.miniredis.monitoring.HttpEndpoint.Reply;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.metrics.MonitoredServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /health}, {@code /live}, {@code /ready} and {@code /metrics} of one server, over HTTP. It
 * runs in threads of its own; an event loop runs only the task that measures its lag.
 */
public final class MetricsEndpoint implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsEndpoint.class);
  private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
  private static final long PROBE_MILLIS = 100;
  private static final long HEALTHY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final JvmGcMetrics collector = new JvmGcMetrics();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("mini-redis-probe").factory());
  private final HttpEndpoint http;

  /**
   * Starts the endpoint.
   *
   * @param bind the address to listen on, or {@code *} for all
   * @param port 0 for a free one
   * @throws IOException if it cannot listen there
   */
  public MetricsEndpoint(MonitoredServer server, HttpListener.Factory ports, String bind, int port)
      throws IOException {
    PrometheusNames.applyTo(registry);
    Stream.of(
            collector,
            new JvmInfoMetrics(),
            new JvmMemoryMetrics(),
            new JvmThreadMetrics(),
            new ClassLoaderMetrics(),
            new ProcessorMetrics(),
            new FileDescriptorMetrics(),
            new UptimeMetrics())
        .forEach(metrics -> metrics.bindTo(registry));
    List<Executor> loops = server.eventLoops();
    List<EventLoopLag> lags =
        IntStream.range(0, loops.size()).mapToObj(i -> lag(loops.get(i), i)).toList();
    Health health = new Health(server, lags, HEALTHY_NANOS);
    try {
      http =
          new HttpEndpoint(
              ports,
              bind,
              port,
              Map.of("/health", health::health, "/live", health::live, "/ready", health::ready),
              () -> scrape(server));
    } catch (IOException e) {
      release();
      throw e;
    }
    timer.scheduleAtFixedRate(
        () -> lags.forEach(EventLoopLag::send), 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
    LOG.info("Serving health checks and metrics over HTTP on port {}", http.port());
  }

  private EventLoopLag lag(Executor loop, int index) {
    Timer lag =
        Timer.builder("miniredis.event.loop.lag")
            .description("Time that a task submitted to the event loop waited before it ran.")
            .tag("loop", Integer.toString(index))
            .register(registry);
    EventLoopLag probe =
        new EventLoopLag(loop, System::nanoTime, nanos -> lag.record(nanos, TimeUnit.NANOSECONDS));
    TimeGauge.builder(
            "miniredis.event.loop.blocked", probe, TimeUnit.NANOSECONDS, EventLoopLag::waiting)
        .description("Time for which the event loop has been keeping a task waiting.")
        .tag("loop", Integer.toString(index))
        .register(registry);
    return probe;
  }

  private Reply scrape(MonitoredServer server) {
    String ofInfo = InfoMetrics.of(server.info(), server.showsJobGroupNames());
    return new Reply(200, PROMETHEUS_TEXT, registry.scrape() + ofInfo);
  }

  @Override
  public void close() {
    http.close();
    release();
  }

  private void release() {
    timer.shutdownNow();
    collector.close();
    registry.close();
  }
}
