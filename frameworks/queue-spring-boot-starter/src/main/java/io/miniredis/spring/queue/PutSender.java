package io.miniredis.spring.queue;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.SenderContext;
import io.miniredis.client.Put;
import io.miniredis.client.PutOptions;
import io.miniredis.client.internal.Framework;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * The last interceptor of every put. It gives the jobs their IDs and their trace, and sends them
 * now or after the commit of the caller's transaction. The children of a gather get only the trace.
 */
final class PutSender implements Framework {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

  private final ObservationRegistry observations;
  private final Payloads payloads;
  private final Duration timeout;
  private final boolean joinsTransactions;

  PutSender(Environment environment, ObservationRegistry observations, Payloads payloads) {
    this.payloads = payloads;
    this.observations = observations;
    timeout = QueueSettings.get(environment, "put-timeout", Duration.class, DEFAULT_TIMEOUT);
    if (timeout.toMillis() < 1 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalStateException(
          QueueSettings.PREFIX + ".put-timeout must be from 1ms to 1m, was " + timeout);
    }
    joinsTransactions = joinsTransactions(environment);
  }

  static boolean joinsTransactions(Environment environment) {
    return !QueueSettings.get(environment, "immediate", Boolean.class, false)
        && ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronization",
            PutSender.class.getClassLoader());
  }

  @Override
  public void beforeStep(String name) {
    ListenerSteps.beforeStep(name);
  }

  @Override
  public @Nullable Object jsonMapper() {
    return payloads.mapper();
  }

  @Override
  public CompletableFuture<List<String>> intercept(Put original) {
    Put put = Framework.withIds(original);
    Duration limit = Objects.requireNonNullElse(put.options().retryFor(), timeout);
    Observation parent = observations.getCurrentObservation();
    Supplier<CompletableFuture<List<String>>> send = () -> send(put, limit, parent);
    return joinsTransactions
            && !put.options().isImmediate()
            && TransactionPuts.defer(put, limit, send)
        ? CompletableFuture.completedFuture(put.ids())
        : send(Framework.withDefaultWait(put, limit), limit, parent);
  }

  private CompletableFuture<List<String>> send(
      Put put, Duration limit, @Nullable Observation parent) {
    Map<String, String> headers = new LinkedHashMap<>();
    SenderContext<Map<String, String>> context =
        new SenderContext<>((carrier, name, value) -> headers.put(name, value));
    context.setCarrier(headers);
    Observation observation =
        Observation.createNotStarted("miniredis.queue.put", () -> context, observations)
            .parentObservation(parent)
            .contextualName(put.queue() + " put")
            .lowCardinalityKeyValue("queue", put.queue());
    if (!put.isGather()) {
      observation.highCardinalityKeyValue("job.id", put.ids().get(0));
    }
    observation.start();
    CompletableFuture<List<String>> sent;
    try {
      PutOptions options = put.options().withRetryFor(limit);
      for (Map.Entry<String, String> header : headers.entrySet()) {
        options = options.withHeader(header.getKey(), header.getValue());
      }
      sent = put.withOptions(options).send();
    } catch (RuntimeException e) {
      sent = CompletableFuture.failedFuture(e);
    }
    sent.whenComplete(
        (ids, failure) -> {
          if (failure != null) {
            observation.error(failure);
          }
          observation.stop();
        });
    return sent;
  }
}
