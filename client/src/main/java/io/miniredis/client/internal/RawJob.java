package io.miniredis.client.internal;

import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.Steps;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A delivered job with its encoded payload.
 *
 * @param key the key of its queue
 * @param queue the name of its queue
 * @param deliveries number of deliveries, including this one
 * @param delivery the unique number of this delivery, for acknowledgements
 * @param leaseMillis the length of the lease, if a worker has asked for it
 * @param isolation 0, or after lost leases one of the levels of the worker's {@code Quarantine}
 */
public record RawJob(
    byte[] key,
    String queue,
    String id,
    byte[] payload,
    int deliveries,
    long delivery,
    long leaseMillis,
    Map<String, String> headers,
    int isolation,
    @Nullable String group) {
  /**
   * Whether the job has no lease. The server has then finished it on delivery, so it can be neither
   * failed nor released.
   */
  public boolean isAtMostOnce() {
    return delivery == 0;
  }

  public <T> Job<T> decode(Codec<T> codec) {
    return decode(codec, null);
  }

  public <T> Job<T> decode(Codec<T> codec, @Nullable Supplier<Steps> steps) {
    try {
      return ApiAccess.get().job(this, codec.decode(payload), steps);
    } catch (Exception e) {
      throw Codecs.cannotDecode("job " + id + " of queue " + queue, e);
    }
  }
}
