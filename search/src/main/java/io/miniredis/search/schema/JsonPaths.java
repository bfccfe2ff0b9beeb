package io.miniredis.search.schema;

import io.miniredis.server.value.json.JsonException;
import io.miniredis.server.value.json.path.JsonPath;
import org.jspecify.annotations.Nullable;

/** Parses the paths of fields. */
public final class JsonPaths {
  private JsonPaths() {}

  /** Returns null for a malformed path. */
  public static @Nullable JsonPath parse(String text) {
    try {
      return JsonPath.parse(text);
    } catch (JsonException malformed) {
      return null;
    }
  }
}
