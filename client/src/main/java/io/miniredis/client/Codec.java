package io.miniredis.client;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Converts payloads, results and the values of steps to bytes and back. Must be thread-safe.
 *
 * <p>A result, the value of a step and a sent value may be null with any codec, which is not called
 * for it. A null payload is passed to the codec: {@link JsonCodec} accepts it, while {@link
 * #string} and {@link #bytes} refuse it.
 *
 * @param <T> the type of the values
 * @see JsonCodec
 */
public interface Codec<T> {
  /**
   * Returns the bytes of a payload.
   *
   * @throws Exception if it cannot be encoded; the call of put then throws a {@link
   *     QueueCodecException}
   */
  byte[] encode(T payload) throws Exception;

  /**
   * Returns the payload for {@code bytes}.
   *
   * @throws Exception if they are invalid. A {@link Worker} counts that as a failed attempt; {@link
   *     Queue#get()} fails the job on the server and throws a {@link QueueCodecException}
   */
  T decode(byte[] bytes) throws Exception;

  /** Returns a codec that passes byte arrays through, without copying them. */
  static Codec<byte[]> bytes() {
    return new Codec<>() {
      @Override
      public byte[] encode(byte[] payload) {
        return Objects.requireNonNull(payload, "it is null, which needs a JsonCodec");
      }

      @Override
      public byte[] decode(byte[] bytes) {
        return bytes;
      }
    };
  }

  /**
   * Returns a codec for text in UTF-8. It replaces nothing: it fails for bytes that are not UTF-8,
   * which need {@link #bytes}, and for a string with half of a surrogate pair.
   */
  static Codec<String> string() {
    return new Codec<>() {
      @Override
      public byte[] encode(String payload) throws CharacterCodingException {
        Objects.requireNonNull(payload, "it is null, which needs a JsonCodec");
        CharBuffer text = CharBuffer.wrap(payload.toCharArray());
        ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(text);
        byte[] encoded = new byte[bytes.remaining()];
        bytes.get(encoded);
        return encoded;
      }

      @Override
      public String decode(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      }
    };
  }
}
