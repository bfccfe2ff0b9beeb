package io.miniredis.stack.probabilistic;

import io.miniredis.server.config.type.SettingType;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.value.bytes.Slice;
import java.math.BigDecimal;
import java.util.List;

/** The error rate of Bloom filters: a number between 0 and 1, both excluded. */
public final class ProbabilityType extends SettingType<Double> {
  @Override
  public Double parse(List<String> args, Double current) {
    Slice text = Slice.of(args.get(0));
    if (!text.isDouble() || text.asDouble() <= 0 || text.asDouble() >= 1) {
      throw new ConfigException(
          "Value for `bf-error-rate` must be in the range (0.000000, 1.000000)");
    }
    return text.asDouble();
  }

  @Override
  public String print(Double value) {
    return new BigDecimal(Double.toString(value)).stripTrailingZeros().toPlainString();
  }

  @Override
  public String describe() {
    return "above 0 and below 1";
  }
}
