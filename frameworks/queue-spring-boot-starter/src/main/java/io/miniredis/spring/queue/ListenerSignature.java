package io.miniredis.spring.queue;

import io.miniredis.client.Batch;
import io.miniredis.client.Job;
import io.miniredis.client.Steps;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;

/**
 * What a {@link QueueListener} method takes and returns for each job.
 *
 * @param element the class that stands for one job: that of the payload, or {@link Job}; null if
 *     the method has no parameter
 * @param payload null if the method has no parameter
 * @param result null if the method returns nothing
 */
record ListenerSignature(
    boolean takesBatch, @Nullable Class<?> element, @Nullable Type payload, @Nullable Type result) {

  /**
   * @param type the class of the bean without the proxy
   * @param batches whether the listener has a batch size
   * @throws IllegalArgumentException if the signature is not that of a listener
   */
  static ListenerSignature of(Class<?> type, Method method, boolean batches) {
    refuseAsynchronous(type, method);
    int count = method.getParameterCount() - (takesSteps(method) ? 1 : 0);
    if (count > 1) {
      throw new IllegalArgumentException(
          "a listener has at most one parameter, the payload or a Job of it, and then perhaps Steps; had "
              + method.getParameterCount());
    }
    if (batches && takesSteps(method)) {
      throw new IllegalArgumentException(
          "a listener with a batchSize cannot take Steps, since a job that waits would end the call for all");
    }

    ResolvableType parameter =
        count == 0 ? ResolvableType.NONE : resolve(method.getGenericParameterTypes()[0], type);
    ResolvableType result =
        ClassUtils.isVoidType(method.getReturnType())
            ? null
            : resolve(method.getGenericReturnType(), type);
    return batches ? ofBatches(parameter, result) : ofSingleJobs(method, parameter, result);
  }

  static boolean takesSteps(Method method) {
    int count = method.getParameterCount();
    return count > 0 && method.getParameterTypes()[count - 1] == Steps.class;
  }

  boolean takesJob() {
    return element == Job.class;
  }

  private static ListenerSignature ofSingleJobs(
      Method method, ResolvableType parameter, @Nullable ResolvableType result) {
    if (is(parameter, Batch.class)
        || (is(parameter, List.class) && is(parameter.getGeneric(0), Job.class))) {
      throw new IllegalArgumentException("a Batch or a List of Jobs needs a batchSize");
    }
    Type resultType = result == null ? null : result.getType();
    return parameter == ResolvableType.NONE
        ? new ListenerSignature(false, null, null, resultType)
        : new ListenerSignature(
            false, method.getParameterTypes()[0], payloadOf(parameter), resultType);
  }

  private static ListenerSignature ofBatches(
      ResolvableType parameter, @Nullable ResolvableType result) {
    boolean takesBatch = is(parameter, Batch.class);
    if (!takesBatch && !is(parameter, List.class)) {
      throw new IllegalArgumentException(
          "with a batchSize, the parameter must be like List<Email>, List<Job<Email>> or Batch<Email>");
    }
    if (result != null && !is(result, List.class)) {
      throw new IllegalArgumentException(
          "with a batchSize, a listener returns nothing, or a List with the result of each job");
    }
    ResolvableType element = argumentOf(parameter);
    return new ListenerSignature(
        takesBatch,
        takesBatch ? Job.class : element.toClass(),
        takesBatch ? element.getType() : payloadOf(element),
        result == null ? null : argumentOf(result).getType());
  }

  private static void refuseAsynchronous(Class<?> type, Method method) {
    if (Arrays.stream(method.getParameterTypes())
        .anyMatch(parameter -> parameter.getName().equals("kotlin.coroutines.Continuation"))) {
      throw new IllegalArgumentException(
          "a listener must not be a suspend function, because its job is done when it returns:"
              + " remove suspend, and call suspending code in runBlocking { }");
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

  private static ResolvableType resolve(Type declared, Class<?> bean) {
    return ResolvableType.forType(GenericTypeResolver.resolveType(declared, bean));
  }

  private static boolean is(ResolvableType type, Class<?> raw) {
    return type.resolve() == raw;
  }

  private static Type payloadOf(ResolvableType element) {
    return (is(element, Job.class) ? argumentOf(element) : element).getType();
  }

  private static ResolvableType argumentOf(ResolvableType container) {
    ResolvableType argument = container.getGeneric(0);
    if (container.getType() instanceof Class || argument.resolve() == null) {
      String name = container.toClass().getSimpleName();
      throw new IllegalArgumentException(
          name + " needs the type of its payload, as in " + name + "<Email>");
    }
    return argument;
  }
}
