package io.miniredis.console.http;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Converts between JSON and maps, lists, strings, whole numbers and booleans. No other class uses
 * Jackson, so it is loaded by the first request, and not when a server starts.
 */
final class Json {
  /** Each value, name and closing bracket is a token. */
  static final int MAX_TOKENS = 20_000;

  private static final int MAX_DEPTH = 16;
  private static final int MAX_DIGITS = 18; // such a number fits a long

  private static final String OVER_A_LIMIT =
      "The request's JSON is over a limit. It may have "
          + MAX_DEPTH
          + " levels, "
          + MAX_TOKENS
          + " tokens, and "
          + MAX_DIGITS
          + " digits in a number.";

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxTokenCount(MAX_TOKENS)
                  .maxNestingDepth(MAX_DEPTH)
                  .maxNumberLength(MAX_DIGITS)
                  .maxNameLength(Integer.MAX_VALUE) // a name can be data, such as a hash's field
                  .build())
          // Pooled buffers and names would outlive the request, which accounts for their memory.
          .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
          .disable(StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
          // A reply that has failed must not look complete.
          .disable(StreamWriteFeature.AUTO_CLOSE_CONTENT)
          .build();

  private Json() {}

  /**
   * Parses one value from UTF-8. The caller limits its size, and so that of strings and names.
   *
   * @throws Refusal if it is not JSON, has a fraction, or exceeds a limit. The message quotes
   *     nothing of the request, which may have a password.
   */
  static @Nullable Object read(byte[] json) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
      try {
        Object value = value(parser, parser.nextToken());
        if (parser.nextToken() != null) {
          throw invalid(parser);
        }
        return value;
      } catch (StreamConstraintsException _) { // whose message has the digits of the default locale
        throw new Refusal(400, OVER_A_LIMIT);
      } catch (JacksonException _) {
        throw invalid(parser);
      }
    }
  }

  private static @Nullable Object value(JsonParser parser, @Nullable JsonToken token) {
    return switch (token) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT -> parser.getLongValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      case null, default -> throw invalid(parser);
    };
  }

  private static Map<String, @Nullable Object> object(JsonParser parser) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      fields.put(parser.currentName(), value(parser, parser.nextToken()));
    }
    return fields;
  }

  private static List<@Nullable Object> array(JsonParser parser) {
    List<@Nullable Object> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(parser, parser.currentToken()));
    }
    return elements;
  }

  private static Refusal invalid(JsonParser parser) {
    long at = parser.currentLocation().getCharOffset();
    return new Refusal(400, "The request has invalid JSON at character " + at + ".");
  }

  /** The number of values in a result of {@link #read}, including itself. */
  static long countValues(@Nullable Object json) {
    Collection<?> parts =
        json instanceof Map<?, ?> map
            ? map.values()
            : json instanceof List<?> list ? list : List.of();
    long count = 1;
    for (Object part : parts) {
      count += countValues(part);
    }
    return count;
  }

  /** Writes a value on one line, in UTF-8. It neither flushes nor closes the stream. */
  static void write(Object value, OutputStream out) throws IOException {
    try (JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), out)) {
      write(value, generator);
    } catch (JacksonIOException e) {
      throw e.getCause(); // the browser has left
    }
  }

  private static void write(@Nullable Object value, JsonGenerator out) {
    if (value == null) {
      out.writeNull();
    } else if (value instanceof String text) {
      out.writeString(text);
    } else if (value instanceof Number number) {
      out.writeNumber(number.toString());
    } else if (value instanceof Boolean flag) {
      out.writeBoolean(flag);
    } else if (value instanceof Map<?, ?> map) {
      out.writeStartObject();
      map.forEach((name, field) -> write(field, out.writeName(String.valueOf(name))));
      out.writeEndObject();
    } else if (value instanceof Collection<?> elements) {
      out.writeStartArray();
      elements.forEach(element -> write(element, out));
      out.writeEndArray();
    } else {
      throw new IllegalArgumentException("JSON has no form for " + value.getClass());
    }
  }
}
