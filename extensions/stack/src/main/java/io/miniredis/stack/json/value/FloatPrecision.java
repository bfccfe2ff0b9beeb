package io.miniredis.stack.json.value;

import io.miniredis.server.value.HeapMeter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;

/** The precisions to which the option FPHA of JSON.SET rounds arrays of numbers. */
public enum FloatPrecision {
  BF16,
  FP16,
  FP32,
  FP64;

  /**
   * Rounds all arrays in a value that hold only numbers.
   *
   * @throws JsonException if a number is out of range
   */
  public JsonNode roundArrays(JsonNode value, HeapMeter heap) {
    if (!value.isContainer()) {
      return value;
    }
    long mark = heap.used();
    heap.add(2L * JsonNodes.LIST_ENTRY_BYTES * value.size());
    List<JsonNode> values = JsonNodes.toList(value.values());
    boolean isArray = value.kind() == JsonKind.ARRAY;
    boolean isRounded = isArray && values.stream().allMatch(v -> v.kind() == JsonKind.NUMBER);
    values.replaceAll(v -> isRounded ? number(v.asDouble()) : roundArrays(v, heap));
    heap.rewind(mark);
    return isArray
        ? JsonNodes.array(values)
        : JsonNodes.object(JsonNodes.toList(value.names()), values);
  }

  /**
   * The number with the fewest digits that is the same as a value in this precision.
   *
   * @throws JsonException if it is out of range
   */
  public JsonNode number(double value) {
    double rounded = round(value);
    if (!Double.isFinite(rounded)) {
      throw new JsonException("value out of range for " + name().replace("FP", "F"));
    }
    if (this == FP64 || rounded == 0) {
      return JsonNodes.of(rounded);
    }
    if (this == FP32) {
      return JsonNodes.of(Double.parseDouble(Float.toString((float) rounded)));
    }
    BigDecimal exact = new BigDecimal(rounded);
    for (int digits = 1; ; digits++) {
      double candidate = exact.round(new MathContext(digits)).doubleValue();
      if (round(candidate) == rounded) {
        return JsonNodes.of(candidate);
      }
    }
  }

  private double round(double value) {
    float single = (float) value;
    int bits = Float.floatToIntBits(single);
    return switch (this) {
      case BF16 -> Float.intBitsToFloat((bits + 0x7fff + ((bits >> 16) & 1)) & 0xffff0000);
      case FP16 -> Float.float16ToFloat(Float.floatToFloat16(single));
      case FP32 -> single;
      case FP64 -> value;
    };
  }
}
