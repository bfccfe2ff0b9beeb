package io.miniredis.client.internal;

import io.miniredis.client.Batch;
import io.miniredis.client.Codec;
import io.miniredis.client.ConsumerInfo;
import io.miniredis.client.GroupInfo;
import io.miniredis.client.GroupOptions;
import io.miniredis.client.Job;
import io.miniredis.client.JobInfo;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.RepeatInfo;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.StepInfo;
import io.miniredis.client.Steps;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the implementation access to package-private members of the API's value classes, so that
 * they need not be public. The JDK's {@code SharedSecrets} work in the same way.
 */
public abstract class ApiAccess {
  /** What a {@link RetryLaterException} delays: only its job, its job group, or the whole queue. */
  public enum Scope {
    JOB,
    GROUP,
    QUEUE
  }

  private static volatile @Nullable ApiAccess instance;

  protected ApiAccess() {}

  /**
   * Installs the single implementation of this class. Called by the static initializer of {@link
   * Job}.
   */
  public static void register(ApiAccess access) {
    instance = access;
  }

  public static ApiAccess get() {
    if (instance == null) {
      try {
        MethodHandles.lookup().ensureInitialized(Job.class);
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    return Objects.requireNonNull(instance);
  }

  protected abstract <T> Job<T> job(RawJob raw, T payload, @Nullable Supplier<Steps> steps);

  public abstract <T> Batch<T> batch(List<Job<T>> jobs, Codecs codecs);

  public abstract List<Optional<byte[]>> close(Batch<?> batch);

  public abstract Map<String, String> values(QueueOptions options);

  public abstract Map<String, Integer> values(GroupOptions options);

  public abstract Scope scope(RetryLaterException later);

  public abstract QueueInfo queueInfo(Fields fields);

  public abstract GroupInfo groupInfo(Fields fields);

  public abstract ConsumerInfo consumerInfo(Fields fields);

  public abstract StepInfo stepInfo(Fields fields);

  public abstract <T> JobInfo<T> jobInfo(Fields fields, Codec<T> codec);

  public abstract <T> RepeatInfo<T> repeatInfo(Fields fields, Codec<T> codec);

  protected abstract Type type(JsonCodec<?> codec);
}
