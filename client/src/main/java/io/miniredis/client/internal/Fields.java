package io.miniredis.client.internal;

import io.miniredis.client.WaitReason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives access by name to a reply of alternating names and values. It tolerates names and enum
 * values that a newer server has added.
 */
public final class Fields {
  private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

  public Fields(@Nullable Object reply) {
    List<@Nullable Object> pairs = Replies.list(reply);
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      values.put(Replies.text(pairs.get(i)), pairs.get(i + 1));
    }
  }

  /**
   * Converts a word from a server reply to the enum constant of that name, or to {@code unknown} if
   * there is none.
   */
  public static <E extends Enum<E>> E constant(String word, E unknown) {
    for (E constant : unknown.getDeclaringClass().getEnumConstants()) {
      if (constant.name().equalsIgnoreCase(word)) {
        return constant;
      }
    }
    return unknown;
  }

  public @Nullable Object get(String name) {
    return values.get(name);
  }

  public String text(String name) {
    return Replies.text(get(name));
  }

  /** Returns a text field, or empty if it is nil. */
  public Optional<String> optional(String name) {
    return Optional.ofNullable(get(name)).map(Replies::text);
  }

  public long number(String name) {
    return Replies.number(get(name));
  }

  /** Returns a counter, or 0 if the server has left it out. */
  public long count(String name) {
    return get(name) == null ? 0 : number(name);
  }

  public boolean flag(String name) {
    return number(name) != 0;
  }

  /** Returns a field in milliseconds as a duration, or empty if it is nil or negative. */
  public Optional<Duration> duration(String name) {
    return optional(name).map(Long::valueOf).filter(millis -> millis >= 0).map(Duration::ofMillis);
  }

  public Optional<Instant> instant(String name) {
    return duration(name).map(Instant.EPOCH::plus);
  }

  public byte[] bytes(String name) {
    return get(name) == null ? new byte[0] : Replies.bytes(get(name)).clone();
  }

  public List<String> texts(String name) {
    return elements(name).map(Replies::text).toList();
  }

  public List<Fields> maps(String name) {
    return elements(name).map(Fields::new).toList();
  }

  private Stream<@Nullable Object> elements(String name) {
    return get(name) == null ? Stream.empty() : Replies.list(get(name)).stream();
  }

  public Optional<WaitReason> waitReason() {
    return optional("waits-for").map(word -> constant(word, WaitReason.UNKNOWN));
  }

  /** The fields whose names have a prefix. */
  public Fields startingWith(String prefix) {
    Fields part = new Fields(List.of());
    part.values.putAll(values);
    part.values.keySet().removeIf(name -> !name.startsWith(prefix));
    return part;
  }

  /**
   * Returns all fields for equals, hashCode and toString. Application data stays in byte arrays,
   * which toString does not print.
   */
  public Components components(String type) {
    List<@Nullable Object> all = new ArrayList<>();
    values.forEach((name, value) -> {
      all.add(name);
      all.add(
          switch (name) {
            case "payload", "value", "result" -> value;
            case "headers" -> Utf8.bytes(readable(value));
            default -> readable(value);
          });
    });
    return new Components(type, all.toArray());
  }

  private static String readable(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(Fields::readable).toList().toString();
    }
    return value == null ? "null" : Replies.text(value);
  }
}
