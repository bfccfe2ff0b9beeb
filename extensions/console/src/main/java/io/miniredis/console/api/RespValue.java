package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A reply of the server.
 *
 * @param type RESP's first byte; {@code _} for every kind of nil
 * @param text the content of a scalar
 * @param elements the content of an aggregate; a map's keys and values take turns
 * @param omitted the bytes or elements that the reader has dropped after those
 */
record RespValue(char type, String text, List<RespValue> elements, long omitted) {
  boolean isError() {
    return type == '-';
  }

  /** Whether it is an error about the state of the node, and not about the command. */
  boolean isUnavailable() {
    return isError() && text.matches("(LOADING|MASTERDOWN|CLUSTERDOWN|BUSY|TRYAGAIN) .*");
  }

  boolean isNil() {
    return type == '_';
  }

  private boolean isAggregate() {
    return "*%~>".indexOf(type) >= 0;
  }

  RespValue get(int index) {
    return elements.get(index);
  }

  /** The value of a map's field; nil if there is none. */
  RespValue field(String name) {
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      if (get(i).text.equals(name)) {
        return get(i + 1);
      }
    }
    return new RespValue('_', "", List.of(), 0);
  }

  /** The value of an integer; 0 for any other type. */
  long number() {
    return type == ':' ? Long.parseLong(text) : 0;
  }

  List<String> texts() {
    return elements.stream().map(RespValue::text).toList();
  }

  /** Returns this reply, or refuses the request with the server's error. */
  RespValue orRefuse() {
    if (isError()) {
      throw new Refusal(text.startsWith("NOPERM") ? 403 : 422, text);
    }
    return this;
  }

  /**
   * The form for views: JSON's own types. An error is {@code {$error}}, and the beginning of a long
   * string is {@code {$start, length}}.
   */
  @Nullable Object plain() {
    return switch (type) {
      case '_' -> null;
      case '-' -> Map.of("$error", text);
      case ':' -> number();
      case '#' -> text.equals("t");
      case '%' -> plainMap();
      case '*', '~', '>' -> plainList();
      default -> omitted == 0 ? text : Map.of("$start", text, "length", text.length() + omitted);
    };
  }

  private List<@Nullable Object> plainList() {
    List<@Nullable Object> list = new ArrayList<>();
    elements.forEach(element -> list.add(element.plain()));
    return list;
  }

  private Map<String, @Nullable Object> plainMap() {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      map.put(get(i).text, get(i + 1).plain());
    }
    return map;
  }

  /** The form for the command line, which shows RESP's types: {@code [type, content, omitted]}. */
  List<Object> typed() {
    Object content = isAggregate() ? elements.stream().map(RespValue::typed).toList() : text;
    return List.of(String.valueOf(type), content, omitted);
  }
}
