package io.miniredis.client;

import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.RawJob;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the implementation what the value classes of this package keep from users. */
final class Access extends ApiAccess {
  @Override
  protected <T> Job<T> job(RawJob raw, T payload, @Nullable Supplier<Steps> steps) {
    return new Job<>(
        raw.queue(),
        raw.id(),
        payload,
        raw.deliveries(),
        raw.delivery(),
        raw.headers(),
        raw.group(),
        steps);
  }

  @Override
  public <T> Batch<T> batch(List<Job<T>> jobs, Codecs codecs) {
    return new Batch<>(jobs, codecs);
  }

  @Override
  public List<Optional<byte[]>> close(Batch<?> batch) {
    return batch.close();
  }

  @Override
  public Map<String, String> values(QueueOptions options) {
    return options.values();
  }

  @Override
  public Map<String, Integer> values(GroupOptions options) {
    return options.values();
  }

  @Override
  public Scope scope(RetryLaterException later) {
    return later.scope;
  }

  @Override
  public QueueInfo queueInfo(Fields fields) {
    return new QueueInfo(fields);
  }

  @Override
  public GroupInfo groupInfo(Fields fields) {
    return new GroupInfo(fields);
  }

  @Override
  public ConsumerInfo consumerInfo(Fields fields) {
    return new ConsumerInfo(fields);
  }

  @Override
  public StepInfo stepInfo(Fields fields) {
    return new StepInfo(fields);
  }

  @Override
  public <T> JobInfo<T> jobInfo(Fields fields, Codec<T> codec) {
    return new JobInfo<>(fields, codec);
  }

  @Override
  public <T> RepeatInfo<T> repeatInfo(Fields fields, Codec<T> codec) {
    return new RepeatInfo<>(fields, codec);
  }

  @Override
  protected Type type(JsonCodec<?> codec) {
    return codec.type;
  }
}
