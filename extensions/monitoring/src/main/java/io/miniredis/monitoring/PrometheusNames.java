package io.miniredis.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.config.MeterFilterReply;
import java.time.Duration;

/**
 * Replaces the metrics of Micrometer that break Prometheus's naming rules: the suffix {@code
 * _count} belongs to histograms and summaries, and times are in seconds.
 */
final class PrometheusNames implements MeterFilter {
  private PrometheusNames() {}

  /** Must be called before other meters are registered. */
  static void applyTo(MeterRegistry registry) {
    registry.config().meterFilter(new PrometheusNames());
    FunctionCounter.builder("process.cpu", ProcessHandle.current(), PrometheusNames::cpuSeconds)
        .baseUnit("seconds")
        .description("User and system CPU time of the process.")
        .register(registry);
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1000.0;
  }

  @Override
  public Meter.Id map(Meter.Id id) {
    return id.getName().equals("system.cpu.count") ? id.withName("system.cpus") : id;
  }

  @Override
  public MeterFilterReply accept(Meter.Id id) {
    return id.getName().equals("process.cpu.time")
        ? MeterFilterReply.DENY
        : MeterFilterReply.NEUTRAL;
  }
}
