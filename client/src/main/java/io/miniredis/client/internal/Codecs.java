package io.miniredis.client.internal;

import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.QueueCodecException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes results and step values with the application's codecs, which need not handle
 * null. Also creates the exception for any failure of a codec, so that none quotes the data.
 */
public final class Codecs {
  /**
   * The marker that encodes null in step results and Q.SEND values. An empty array cannot serve,
   * since it encodes the empty string.
   */
  private static final byte[] NULL = "\0null".getBytes(StandardCharsets.US_ASCII);

  private final Map<Type, Codec<?>> ofFramework = new ConcurrentHashMap<>();
  private volatile @Nullable Supplier<@Nullable Object> frameworkMapper;

  /** Registers a framework, which supplies its Jackson mapper, or null for the default one. */
  public void useMapperOf(Supplier<@Nullable Object> framework) {
    frameworkMapper = framework;
  }

  /**
   * Returns the codec to use in place of {@code codec}. If a framework is registered, a {@link
   * JsonCodec} is replaced by one with the framework's Jackson mapper; any other codec is returned
   * unchanged.
   */
  @SuppressWarnings("unchecked") // each codec is kept under its type
  public <V> Codec<V> bind(Codec<V> codec) {
    Supplier<@Nullable Object> framework = frameworkMapper;
    if (framework == null || !(codec instanceof JsonCodec<V> json)) {
      return Objects.requireNonNull(codec, "codec");
    }
    Object mapper = framework.get();
    return (Codec<V>)
        ofFramework.computeIfAbsent(ApiAccess.get().type(json), type -> Json.codec(mapper, type));
  }

  /**
   * Encodes a handler's result, or returns null if there is none. An encoding error makes the job
   * dead, since a retry would repeat finished work.
   */
  public <R> byte @Nullable [] encodeResult(Codec<R> codec, @Nullable R result) {
    try {
      return result == null ? null : bind(codec).encode(result);
    } catch (Exception e) {
      throw withoutRetry(cannotEncode("the result", result, e));
    }
  }

  public <R> R decodeResult(Codec<R> codec, byte[] bytes, String queue, String id) {
    try {
      return bind(codec).decode(bytes);
    } catch (Exception e) {
      throw cannotDecode("the result of job " + id + " of queue " + queue, e);
    }
  }

  /**
   * Encodes the value of a step or of Q.SEND. A value that looks like the {@link #NULL} marker is
   * escaped with an extra zero byte.
   */
  public <V> byte[] encodeValue(Codec<V> codec, @Nullable V value) throws Exception {
    if (value == null) {
      return NULL;
    }
    byte[] bytes = bind(codec).encode(value);
    return looksLikeNull(bytes) ? Arrays.copyOf(bytes, bytes.length + 1) : bytes;
  }

  public <V> @Nullable V decodeValue(Codec<V> codec, byte[] bytes) throws Exception {
    return Arrays.equals(bytes, NULL)
        ? null
        : bind(codec).decode(looksLikeNull(bytes) ? Arrays.copyOf(bytes, bytes.length - 1) : bytes);
  }

  /**
   * Returns the exception for a codec that has failed to decode.
   *
   * @param what names the data, such as {@code job 17}
   */
  public static QueueCodecException cannotDecode(String what, Exception failure) {
    return withoutData("cannot decode " + what, failure);
  }

  /**
   * Like {@link #cannotDecode}. The codec's message stays if it cannot be about the content of the
   * value: that is null, or its class is unsuitable for JSON.
   */
  public static QueueCodecException cannotEncode(
      String what, @Nullable Object value, Exception failure) {
    String reason = value == null ? failure.getMessage() : Json.whyUnsuitable(failure);
    return withoutData("cannot encode " + what + (reason == null ? "" : ": " + reason), failure);
  }

  /** Converts the failure to store finished work, which a retry would repeat. */
  public static DoNotRetryException withoutRetry(QueueCodecException failure) {
    return new DoNotRetryException(String.valueOf(failure.getMessage()), failure.getCause());
  }

  /** Removes the codec's messages. If it has thrown a verdict about the job, that still applies. */
  private static QueueCodecException withoutData(String message, Exception failure) {
    Throwable copy =
        LogText.withMessages(failure, each -> each.getClass().getName() + Json.position(each));
    Throwable verdict = ErrorText.verdict(failure);
    Throwable cause =
        verdict instanceof DoNotRetryException
            ? new DoNotRetryException("the codec has ruled out a retry", copy)
            : Objects.requireNonNullElse(verdict, copy);
    return new QueueCodecException(message + ": " + copy.getMessage(), cause);
  }

  private static boolean looksLikeNull(byte[] bytes) {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return Arrays.equals(bytes, 0, end, NULL, 0, NULL.length);
  }
}
