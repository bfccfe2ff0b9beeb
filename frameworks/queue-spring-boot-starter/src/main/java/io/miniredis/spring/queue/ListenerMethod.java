package io.miniredis.spring.queue;

import static java.util.stream.Collectors.joining;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.miniredis.client.Codec;
import io.miniredis.client.DeadJobHandler;
import io.miniredis.client.Job;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueCodecException;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.MDC;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Calls a {@link QueueListener} method for a job. */
final class ListenerMethod {
  private final Object bean;
  private final Method invocable;
  private final String name;
  private final boolean takesJob;
  private final @Nullable Codec<Object> payloadCodec;
  private final @Nullable Codec<Object> resultCodec;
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
      Payloads payloads,
      ObservationRegistry observations) {
    checkSignature(type, method);
    this.bean = bean;
    this.observations = observations;
    name = name(type, method);
    invocable = invocable(bean, method);
    takesJob = method.getParameterCount() == 1 && method.getParameterTypes()[0] == Job.class;
    payloadCodec =
        method.getParameterCount() == 0
            ? null
            : payloads.codec(payloadType(type, method, takesJob));
    resultCodec =
        ClassUtils.isVoidType(method.getReturnType())
            ? null
            : payloads.codec(GenericTypeResolver.resolveType(method.getGenericReturnType(), type));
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

  private static void checkSignature(Class<?> type, Method method) {
    if (method.getParameterCount() > 1) {
      throw new IllegalArgumentException(
          "a listener has at most one parameter, the payload or a Job of it, was "
              + method.getParameterCount());
    }
    Class<?> result = method.getReturnType();
    if (Future.class.isAssignableFrom(result)
        || CompletionStage.class.isAssignableFrom(result)
        || Publisher.class.isAssignableFrom(result)
        || AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
      throw new IllegalArgumentException(
          "a listener must not be asynchronous, because its job is done when it returns");
    }
  }

  private static Type payloadType(Class<?> type, Method method, boolean takesJob) {
    Type declared = GenericTypeResolver.resolveType(method.getGenericParameterTypes()[0], type);
    ResolvableType payload =
        takesJob
            ? ResolvableType.forType(declared).getGeneric(0)
            : ResolvableType.forType(declared);
    if (takesJob && (declared == Job.class || payload.resolve() == null)) {
      throw new IllegalArgumentException("Job needs the type of its payload, as in Job<Email>");
    }
    return payload.getType();
  }

  WorkerBuilder worker(Queue<byte[]> queue) {
    return resultCodec == null
        ? Worker.builder(queue, this::handle)
        : Worker.builder(queue, this::handle, Codec.bytes());
  }

  /**
   * Returns the hook that calls another method of the bean for a dead job.
   *
   * @throws IllegalArgumentException if there is no such method
   */
  DeadJobHandler<byte[]> onDead(Class<?> type, String methodName) {
    Class<?>[] parameters =
        ObjectUtils.<Class<?>, Class<?>>addObjectToArray(
            invocable.getParameterTypes(), Throwable.class);
    Method method = ReflectionUtils.findMethod(type, methodName, parameters);
    if (method == null) {
      throw new IllegalArgumentException(
          "onDead needs the method "
              + methodName
              + Stream.of(parameters).map(Class::getSimpleName).collect(joining(", ", "(", ")")));
    }
    Method hook = invocable(bean, method);
    return (job, failure) -> invoke(hook, ObjectUtils.addObjectToArray(arguments(job), failure));
  }

  /** Throws if the method cannot take this payload. */
  void checkPayload(byte[] payload) {
    try {
      if (payloadCodec != null) {
        payloadCodec.decode(payload);
      }
    } catch (Exception e) {
      throw new IllegalArgumentException(
          "the payload does not fit the parameter: " + e.getMessage(), e);
    }
  }

  /** Returns the encoded result, which is empty for none. */
  private byte[] handle(Job<byte[]> job) throws Exception {
    ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get);
    context.setCarrier(job.headers());
    Observation observation =
        Observation.createNotStarted("miniredis.queue.process", () -> context, observations)
            .contextualName(job.queue() + " process")
            .lowCardinalityKeyValue("queue", job.queue())
            .highCardinalityKeyValue("job.id", job.id())
            .start();
    try (Observation.Scope scope = observation.openScope();
        MDC.MDCCloseable queue = MDC.putCloseable("jobQueue", job.queue());
        MDC.MDCCloseable id = MDC.putCloseable("jobId", job.id())) {
      Object result = invoke(invocable, arguments(job));
      return result == null || resultCodec == null ? new byte[0] : resultCodec.encode(result);
    } catch (RetryLaterException noFailure) {
      throw noFailure;
    } catch (Exception | Error e) {
      observation.error(e);
      throw e;
    } finally {
      observation.stop();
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
      throw new QueueCodecException(
          "cannot decode job "
              + job.id()
              + " of queue "
              + job.queue()
              + " for "
              + name
              + ": "
              + e.getMessage(),
          e);
    }
    return new Object[] {takesJob ? job.withPayload(payload) : payload};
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
