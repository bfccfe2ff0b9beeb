package io.miniredis.client.internal.queue;

import io.miniredis.client.PutOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The server's limits for the options of a put, for puts that reach it only after a commit. */
final class PutLimits {
  private static final int MAX_ID_BYTES = 512;
  private static final int MAX_HEADER_BYTES = 16 << 10;
  private static final Duration MAX_TIME = Duration.ofDays(36_525);

  private static final Pattern REFUSED_ID =
      Pattern.compile("|0|-?[1-9][0-9]{0,18}|ALL|DELIVERY|RESULT", Pattern.CASE_INSENSITIVE);

  private PutLimits() {}

  /** Throws for options that the server would refuse after the commit, too late for a rollback. */
  static void check(PutOptions options) {
    String id = options.id();
    if (id != null && REFUSED_ID.matcher(id).matches()) {
      throw new IllegalArgumentException(
          "the ID of a job must not be empty, a number, ALL, DELIVERY or RESULT, was \""
              + id
              + "\": give it a prefix, as in order-17");
    }
    if ("".equals(options.group())) {
      throw new IllegalArgumentException("the job group must not be empty");
    }
    checkLength("ID", id);
    checkLength("job group", options.group());
    checkHeaders(options.headers());
    checkTimes(options);
  }

  private static void checkTimes(PutOptions options) {
    Instant readyAt = options.readyAt();
    Instant now = Instant.now();
    Duration delay = Objects.requireNonNullElse(options.delay(), Duration.ZERO);
    if (readyAt != null && readyAt.isAfter(now)) {
      delay = Duration.between(now, readyAt);
    }
    checkRange(readyAt == null ? "delay" : "time until readyAt", delay, 0);
    checkRange("ttl", options.ttl(), 1 + delay.toMillis());
    checkRange("time limit", options.timeLimit(), 1);
    if (options.maxDelay() != null) {
      checkRange("delay of a debounce", delay, 1);
      checkRange("maximum delay", options.maxDelay(), delay.toMillis());
    }
  }

  private static void checkLength(String name, @Nullable String text) {
    int bytes = text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_ID_BYTES) {
      throw new IllegalArgumentException(
          "the " + name + " must have at most " + MAX_ID_BYTES + " bytes, was " + bytes);
    }
  }

  private static void checkHeaders(Map<String, String> headers) {
    long bytes =
        headers.entrySet().stream()
            .mapToLong(header -> packedSize(header.getKey()) + packedSize(header.getValue()))
            .sum();
    if (bytes > MAX_HEADER_BYTES) {
      throw new IllegalArgumentException(
          "the headers of a job must have at most " + MAX_HEADER_BYTES + " bytes, was " + bytes);
    }
  }

  private static long packedSize(String text) {
    return (long) Short.BYTES + text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static void checkRange(String name, @Nullable Duration time, long minMillis) {
    if (time != null
        && (time.compareTo(Duration.ofMillis(minMillis)) < 0 || time.compareTo(MAX_TIME) > 0)) {
      throw new IllegalArgumentException(
          "the " + name + " must be from " + minMillis + " ms to 100 years, was " + time);
    }
  }
}
