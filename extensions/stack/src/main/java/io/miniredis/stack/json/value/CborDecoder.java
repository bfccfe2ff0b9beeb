package io.miniredis.stack.json.value;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.Map;

/** Decodes CBOR (RFC 8949) of definite lengths, with typed arrays (RFC 8746) in little-endian. */
final class CborDecoder {
  // major types
  private static final int UNSIGNED = 0;
  private static final int NEGATIVE = 1;
  private static final int BYTES = 2;
  private static final int TEXT = 3;
  private static final int ARRAY = 4;
  private static final int MAP = 5;
  private static final int TAG = 6;
  private static final int SIMPLE = 7;

  private static final int BFLOAT16_TAG = 0x10000; // Redis's own

  private final ByteBuffer in;

  private CborDecoder(byte[] data) {
    in = ByteBuffer.wrap(data);
  }

  static JsonNode decode(byte[] data) {
    CborDecoder decoder = new CborDecoder(data);
    try {
      JsonNode value = decoder.value(0);
      require(!decoder.in.hasRemaining());
      return value;
    } catch (BufferUnderflowException e) {
      throw malformed();
    }
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw malformed();
    }
  }

  private static JsonException malformed() {
    return new JsonException("invalid CBOR");
  }

  private JsonNode value(int depth) {
    int head = in.get() & 0xff;
    return switch (head >> 5) {
      case UNSIGNED -> JsonNodes.unsigned(argument(head));
      case NEGATIVE -> JsonNodes.of(-1 - bounded(head, Long.MAX_VALUE));
      case TEXT -> JsonStrings.quoteChecked(bytes(head));
      case ARRAY -> array(length(head), JsonNode.checkDepth(depth + 1));
      case MAP -> object(length(head), JsonNode.checkDepth(depth + 1));
      case TAG -> typedArray((int) bounded(head, BFLOAT16_TAG), depth);
      case SIMPLE -> simple(head);
      default -> throw malformed();
    };
  }

  private long argument(int head) {
    return switch (head & 31) {
      case 24 -> Byte.toUnsignedLong(in.get());
      case 25 -> in.getChar();
      case 26 -> Integer.toUnsignedLong(in.getInt());
      case 27 -> in.getLong();
      case 28, 29, 30, 31 -> throw malformed();
      default -> head & 31;
    };
  }

  private long bounded(int head, long max) {
    long value = argument(head);
    require(value >= 0 && value <= max);
    return value;
  }

  private int length(int head) {
    return (int) bounded(head, in.remaining());
  }

  private byte[] bytes(int head) {
    byte[] bytes = new byte[length(head)];
    in.get(bytes);
    return bytes;
  }

  private JsonNode simple(int head) {
    return switch (head & 31) {
      case 20 -> JsonNodes.FALSE;
      case 21 -> JsonNodes.TRUE;
      case 22 -> JsonNodes.NULL;
      case 25 -> JsonNodes.of(Float.float16ToFloat(in.getShort()));
      case 26 -> JsonNodes.of(in.getFloat());
      case 27 -> JsonNodes.of(in.getDouble());
      default -> throw malformed();
    };
  }

  private JsonNode array(int size, int depth) {
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    for (int i = 0; i < size; i++) {
      elements.add(value(depth));
    }
    return ChunkedJson.array(elements.build());
  }

  private JsonNode object(int size, int depth) {
    Map<JsonNode, JsonNode> members = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      JsonNode name = value(depth);
      require(name.kind() == JsonKind.STRING);
      members.put(name, value(depth));
    }
    return JsonNodes.object(members);
  }

  private JsonNode typedArray(int tag, int depth) {
    JsonNode.checkDepth(depth + 1);
    int head = in.get() & 0xff;
    require(head >> 5 == BYTES);
    ByteBuffer numbers = ByteBuffer.wrap(bytes(head)).order(ByteOrder.LITTLE_ENDIAN);
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    while (numbers.hasRemaining()) {
      elements.add(number(tag, numbers));
    }
    return ChunkedJson.array(elements.build());
  }

  private static JsonNode number(int tag, ByteBuffer numbers) {
    return switch (tag) {
      case 64 -> JsonNodes.of(Byte.toUnsignedLong(numbers.get()));
      case 69 -> JsonNodes.of(Short.toUnsignedLong(numbers.getShort()));
      case 70 -> JsonNodes.of(Integer.toUnsignedLong(numbers.getInt()));
      case 71 -> JsonNodes.unsigned(numbers.getLong());
      case 72 -> JsonNodes.of(numbers.get());
      case 77 -> JsonNodes.of(numbers.getShort());
      case 78 -> JsonNodes.of(numbers.getInt());
      case 79 -> JsonNodes.of(numbers.getLong());
      case 84 -> FloatPrecision.FP16.number(Float.float16ToFloat(numbers.getShort()));
      case 85 -> FloatPrecision.FP32.number(numbers.getFloat());
      case 86 -> JsonNodes.of(numbers.getDouble());
      case BFLOAT16_TAG ->
          FloatPrecision.BF16.number(Float.intBitsToFloat(numbers.getShort() << 16));
      default -> throw malformed();
    };
  }
}
