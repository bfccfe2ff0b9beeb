package io.miniredis.client;

import io.miniredis.client.internal.Components;
import io.miniredis.client.internal.Fields;
import org.jspecify.annotations.Nullable;

/** The base of the classes whose accessors read a reply of the server. */
abstract class Reply {
  final Fields fields;

  Reply(Fields fields) {
    this.fields = fields;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Reply that && components().equals(that.components());
  }

  @Override
  public int hashCode() {
    return components().hashCode();
  }

  @Override
  public String toString() {
    return components().toString();
  }

  private Components components() {
    return fields.components(getClass().getSimpleName());
  }
}
