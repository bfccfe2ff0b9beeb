package io.miniredis.spring.queue;

import static java.util.stream.Collectors.joining;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.miniredis.client.Batch;
import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.JobSuspension;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.LogText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Calls a {@link QueueListener} method for a job, or for a batch. */
final class ListenerMethod {
  private final Object bean;
  private final Method invocable;
  private final String name;
  private final ListenerSignature signature;
  private final @Nullable Codec<Object> payloadCodec;
  private final @Nullable Codec<Object> resultCodec;
  private final boolean takesSteps;
  private final boolean batches;
  private final ObservationRegistry observations;

  /**
   * @param bean the bean, or its proxy
   * @param type the class of the bean without the proxy
   * @throws IllegalArgumentException if the signature is not that of a listener
   */
  ListenerMethod(
      Object bean,
      Class<?> type,
      Method method,
      boolean batches,
      Payloads payloads,
      ObservationRegistry observations) {
    signature = ListenerSignature.of(type, method, batches);
    this.bean = bean;
    this.observations = observations;
    name = name(type, method);
    invocable = invocable(bean, method);
    payloadCodec = signature.payload() == null ? null : payloads.codec(signature.payload());
    resultCodec = signature.result() == null ? null : payloads.codec(signature.result());
    this.batches = batches;
    takesSteps = ListenerSignature.takesSteps(method);
    if (takesSteps) {
      ListenerSteps.checkMethod(type, method);
    }
  }

  boolean takesSteps() {
    return takesSteps;
  }

  private static Method invocable(Object bean, Method method) {
    Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
    if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(method.getModifiers())) {
      throw new IllegalArgumentException("the bean has a proxy, so the method must not be final");
    }
    return invocable;
  }

  static String name(Class<?> type, Method method) {
    return ClassUtils.getUserClass(type).getName() + "." + method.getName();
  }

  WorkerBuilder<?> worker(MiniRedisQueues queues, String queueName) {
    Queue<byte[]> queue = queues.queue(queueName, Codec.bytes());
    return Worker.builder(queue, Codec.bytes(), this::handle);
  }

  WorkerBuilder<?> batchWorker(MiniRedisQueues queues, String queueName, int size, Duration wait) {
    Queue<Object> queue = queues.queue(queueName, Objects.requireNonNull(payloadCodec));
    return Worker.batchBuilder(queue, size, wait, this::handleBatch);
  }

  /**
   * Returns the hook that calls another method of the bean for a dead job.
   *
   * @throws IllegalArgumentException if there is no such method
   */
  BiConsumer<Job<?>, Throwable> onDead(Class<?> type, String methodName) {
    Class<?>[] parameters =
        signature.element() == null
            ? new Class<?>[] {Throwable.class}
            : new Class<?>[] {signature.element(), Throwable.class};
    Method method = ReflectionUtils.findMethod(type, methodName, parameters);
    if (method == null) {
      throw new IllegalArgumentException(
          "onDead needs the method "
              + methodName
              + Stream.of(parameters).map(Class::getSimpleName).collect(joining(", ", "(", ")")));
    }
    Method hook = invocable(bean, method);
    return (job, failure) -> { // The worker has decoded the jobs of batches.
      Object[] arguments =
          batches
              ? new Object[] {signature.takesJob() ? job : job.payload()}
              : arguments(job.withPayload((byte[]) job.payload()));
      ReflectionUtils.invokeMethod(hook, bean, ObjectUtils.addObjectToArray(arguments, failure));
    };
  }

  /** Throws if the method cannot take this payload. */
  void checkPayload(byte[] payload) {
    try {
      if (payloadCodec != null) {
        payloadCodec.decode(payload);
      }
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "the payload does not fit the parameter",
          Codecs.cannotDecode("the payload of @RepeatingJob", e));
    }
  }

  /** Returns the encoded result, or null for none. */
  private byte @Nullable [] handle(Job<byte[]> job) throws Exception {
    Observation observation = observe(job);
    try (Observation.Scope scope = observation.openScope();
        MDC.MDCCloseable queue = MDC.putCloseable("jobQueue", job.queue());
        MDC.MDCCloseable id = MDC.putCloseable("jobId", LogText.escape(job.id()))) {
      Object[] arguments = arguments(job);
      if (takesSteps) {
        arguments = ObjectUtils.addObjectToArray(arguments, job.steps());
      }
      Object result = invoke(invocable, arguments);
      return result == null || resultCodec == null ? null : encode(resultCodec, result);
    } catch (Exception | Error e) {
      recordError(observation, e);
      throw e;
    } finally {
      observation.stop();
    }
  }

  /** The work is done, so a failure must not make it run again. */
  private byte[] encode(Codec<Object> codec, Object result) {
    try {
      return codec.encode(result);
    } catch (Exception e) {
      throw Codecs.withoutRetry(Codecs.cannotEncode("the result of " + name, result, e));
    }
  }

  /** Each job continues the trace of its put. The method runs in a trace of the batch. */
  private void handleBatch(Batch<Object> batch) throws Exception {
    List<Job<Object>> jobs = batch.jobs();
    List<Observation> ofJobs = jobs.stream().map(this::observe).toList();
    String queueName = jobs.get(0).queue();
    Observation observation =
        Observation.createNotStarted("miniredis.queue.batch", observations)
            .contextualName(queueName + " process batch")
            .lowCardinalityKeyValue("queue", queueName)
            .highCardinalityKeyValue("batch.size", Integer.toString(jobs.size()))
            .start();
    Throwable thrown = null;
    try (Observation.Scope scope = observation.openScope();
        MDC.MDCCloseable queue = MDC.putCloseable("jobQueue", queueName)) {
      Object argument =
          signature.takesBatch() ? batch : signature.takesJob() ? jobs : batch.payloads();
      if (invoke(invocable, new Object[] {argument}) instanceof List<?> results) {
        setResults(batch, results);
      }
    } catch (Exception | Error e) {
      thrown = e;
      throw e;
    } finally {
      recordError(observation, thrown);
      observation.stop();
      for (int i = 0; i < jobs.size(); i++) {
        recordError(ofJobs.get(i), batch.failure(jobs.get(i)).orElse(thrown));
        ofJobs.get(i).stop();
      }
    }
  }

  private void setResults(Batch<Object> batch, List<?> results) {
    List<Job<Object>> jobs = batch.jobs();
    if (results.size() != jobs.size()) {
      Throwable mismatch =
          new DoNotRetryException(
              name + " returned " + results.size() + " results for " + jobs.size() + " jobs");
      jobs.forEach(job -> batch.fail(job, batch.failure(job).orElse(mismatch)));
      return;
    }
    Iterator<Job<Object>> owners = jobs.iterator();
    for (Object result : results) {
      Job<Object> job = owners.next();
      if (result != null) {
        batch.setResult(job, result, Objects.requireNonNull(resultCodec));
      }
    }
  }

  private Observation observe(Job<?> job) {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get);
    context.setCarrier(job.headers());
    return Observation.createNotStarted("miniredis.queue.process", () -> context, observations)
        .contextualName(job.queue() + " process")
        .lowCardinalityKeyValue("queue", job.queue())
        .highCardinalityKeyValue("job.id", LogText.escape(job.id()))
        .start();
  }

  /** Records a failure, or the original exception of a failed step. Waiting is no error. */
  private static void recordError(Observation observation, @Nullable Throwable thrown) {
    Throwable failure = thrown instanceof JobSuspension ? thrown.getCause() : thrown;
    if (failure != null && !(failure instanceof RetryLaterException)) {
      observation.error(failure);
    }
  }

  private Object[] arguments(Job<byte[]> job) {
    if (payloadCodec == null) {
      return new Object[0];
    }
    Object payload;
    try {
      payload = payloadCodec.decode(job.payload());
    } catch (Exception e) {
      throw Codecs.cannotDecode("job " + job.id() + " of queue " + job.queue() + " for " + name, e);
    }
    return new Object[] {signature.takesJob() ? job.withPayload(payload) : payload};
  }

  private @Nullable Object invoke(Method method, Object[] arguments) throws Exception {
    try {
      return method.invoke(bean, arguments);
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
      throw e;
    }
  }
}
