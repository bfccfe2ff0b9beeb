package io.miniredis.client.internal;

import java.util.Arrays;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code equals}, {@code hashCode} and {@code toString} for a public value class from a
 * list of its fields. Those classes are not records, since a record cannot gain a component without
 * breaking its callers. Arrays are compared by content, and a byte array is shown by its length.
 */
public final class Components {
  private final String type;
  private final @Nullable Object[] namesAndValues;

  public Components(String type, @Nullable Object... namesAndValues) {
    this.type = type;
    this.namesAndValues = namesAndValues;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Components that
        && Arrays.deepEquals(namesAndValues, that.namesAndValues);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(namesAndValues);
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", type + "[", "]");
    for (int i = 0; i < namesAndValues.length; i += 2) {
      Object value = namesAndValues[i + 1];
      text.add(namesAndValues[i] + "=" + (value instanceof byte[] bytes ? bytes.length : value));
    }
    return LogText.escape(text.toString());
  }
}
