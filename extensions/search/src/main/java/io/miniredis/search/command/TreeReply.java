package io.miniredis.search.command;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.execution.ScoreExplanation;
import io.miniredis.search.expression.JsonText;
import io.miniredis.search.expression.Values;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonParser;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Replies from nested maps and lists. A String is a simple string, and a byte[] a bulk string. */
final class TreeReply {
  private TreeReply() {}

  static void write(ReplyWriter reply, Object tree) {
    if (tree instanceof Map<?, ?> map) {
      reply.map(map.size());
      writePairs(reply, map);
    } else if (tree instanceof List<?> list) {
      reply.array(list.size());
      list.forEach(element -> write(reply, element));
    } else if (tree instanceof Double number) {
      reply.doubleValue(number);
    } else if (tree instanceof Number number) {
      reply.integer(number.longValue());
    } else if (tree instanceof byte[] bytes) {
      reply.bulk(bytes);
    } else if (tree instanceof Rows rows) {
      writeValue(reply, rows.value, rows.expands);
    } else {
      Utf8.simple(reply, tree.toString());
    }
  }

  static void writePairs(ReplyWriter reply, Map<?, ?> map) {
    map.forEach((name, value) -> {
      write(reply, name);
      write(reply, value);
    });
  }

  /** Returns an ordered map of names and values in turn. */
  static Map<Object, Object> map(Object... namesAndValues) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      map.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return map;
  }

  /**
   * A subtree with a row or rows of a pipeline, where names and numbers are bulk strings too.
   *
   * @param expands whether numbers and JSON values keep their types
   */
  record Rows(Object value, boolean expands) {}

  private static void writeJson(ReplyWriter reply, JsonNode node) {
    switch (node.kind()) {
      case OBJECT -> {
        reply.map(node.size());
        Iterator<JsonNode> values = node.values().iterator();
        for (JsonNode name : node.names()) {
          writeJson(reply, name);
          writeJson(reply, values.next());
        }
      }
      case ARRAY -> {
        reply.array(node.size());
        node.values().forEach(element -> writeJson(reply, element));
      }
      case STRING -> reply.bulk(node.asBytes().toBytes());
      case NUMBER ->
          write(reply, node.isLong() ? (Object) node.asLong() : (Object) node.asDouble());
      case BOOLEAN -> reply.integer(node.isTrue() ? 1 : 0);
      case NULL -> reply.nil();
    }
  }

  private static void writeValue(ReplyWriter reply, Object value, boolean expands) {
    if (expands && value instanceof JsonText json) {
      writeJson(reply, JsonParser.parse(Slice.of(Utf8.encode(json.text()))));
    } else if (expands && value instanceof Double number) {
      reply.doubleValue(number);
    } else if (value instanceof Map<?, ?> map) {
      reply.map(map.size());
      map.forEach((name, entry) -> {
        writeValue(reply, name, expands);
        writeValue(reply, entry, expands);
      });
    } else if (value instanceof List<?> list) {
      reply.array(list.size());
      list.forEach(element -> writeValue(reply, element, expands));
    } else if (value instanceof ScoreExplanation explanation) {
      explanation.write(reply);
    } else {
      if (value == Values.NULL) {
        reply.nil();
      } else {
        reply.bulk(Values.bytes(value));
      }
    }
  }
}
