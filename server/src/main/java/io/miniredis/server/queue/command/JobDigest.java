package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.bytes.Xxh3;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The digest of a job, for optimistic locking: a command with IFDEQ changes the job only if its
 * digest is still the one that the client has read. WATCH cannot do that, since it covers the whole
 * queue, and so always fails beside a busy producer.
 *
 * <p>It covers the time of the put, which tells a job from a later one with its id, and all that a
 * search looks at. It leaves out what changes while the job only waits or runs: its position, its
 * lease and its progress. It is the same on all replicas.
 */
final class JobDigest {
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
  private static final CommandError INVALID =
      CommandError.of("ERR IFDEQ needs the 16 hexadecimal digits of Q.JOB ... WITHDIGEST");

  private JobDigest() {}

  static String of(QueueJob job) {
    return Xxh3.text(hash(job, new Slice()));
  }

  /** Parses the argument at index {@code arg} as a digest. */
  static String parse(Call call, int arg) {
    String digest = call.arg(arg).toString();
    if (digest.length() != 2 * Long.BYTES || !digest.chars().allMatch(HexFormat::isHexDigit)) {
      throw INVALID;
    }
    return digest;
  }

  /**
   * Finds the job whose id is the argument at index {@code id}; null if there is none, or it has
   * another digest.
   *
   * @param digest null for any
   */
  static @Nullable QueueJob find(Call call, QueueValue queue, int id, @Nullable String digest) {
    QueueJob job = queue.find(call.arg(id));
    return job == null || digest == null || digest.equalsIgnoreCase(of(job)) ? job : null;
  }

  private static long hash(QueueJob job, Slice text) {
    JobOrigin origin = job.origin();
    QueueJob successor = job.successor();
    long hash = job.putAt() * MULTIPLIER + job.priority();
    hash = add(hash, Slice.of(job.state().label()));
    hash = add(hash, job.id(text));
    hash = add(hash, job.payload(text));
    hash = add(hash, job.group(text));
    hash = add(hash, sliceOf(job.error()));
    hash = add(hash, sliceOf(job.headers()));
    hash = add(hash, origin == null ? null : Slice.of(origin.key()));
    return hash * MULTIPLIER + (successor == null ? 0 : hash(successor, text));
  }

  private static long add(long hash, @Nullable Slice field) {
    return hash * MULTIPLIER + (field == null ? 0 : Xxh3.hash(field));
  }

  private static @Nullable Slice sliceOf(byte @Nullable [] bytes) {
    return bytes == null ? null : Slice.of(bytes);
  }
}
