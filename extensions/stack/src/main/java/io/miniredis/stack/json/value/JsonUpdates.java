package io.miniredis.stack.json.value;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Returns changed versions of arrays and objects. A few changes of a large container touch only
 * their chunks; many changes rebuild it in one pass.
 */
public final class JsonUpdates {
  private static final int FEW = 16;

  /**
   * A change of an element or member.
   *
   * @param value the new value; null removes it
   */
  public record Change(int position, @Nullable JsonNode value) {}

  private JsonUpdates() {}

  /** Replaces the elements of an array from an index up to another, which is excluded. */
  public static JsonNode splice(JsonNode array, int from, int to, List<JsonNode> elements) {
    if (array instanceof ChunkedJson large) {
      return ChunkedJson.array(large.values().splice(from, to, elements));
    }
    List<JsonNode> all = JsonNodes.toList(array.values());
    all.subList(from, to).clear();
    all.addAll(from, elements);
    return JsonNodes.array(all);
  }

  /**
   * Replaces and removes elements or members. As in Redis, the last member of an object takes the
   * place of a removed one.
   *
   * @param changes in ascending order of their positions
   */
  public static JsonNode apply(JsonNode container, List<Change> changes) {
    if (changes.size() > FEW) {
      return rebuild(container, changes);
    }
    JsonNode result = container;
    for (Change change : changes.reversed()) {
      result = apply(result, change);
    }
    return result;
  }

  private static JsonNode apply(JsonNode container, Change change) {
    JsonNode value = change.value();
    int position = change.position();
    JsonNode result;
    if (container instanceof ChunkedJson large) {
      result = value == null ? large.without(position) : large.with(position, value);
    } else {
      result = value == null ? null : ((PackedJson) container).with(position, value);
    }
    return result != null ? result : rebuild(container, List.of(change));
  }

  private static JsonNode rebuild(JsonNode container, List<Change> changes) {
    return container.kind() == JsonKind.ARRAY
        ? rebuildArray(container, changes)
        : rebuildObject(container, changes);
  }

  private static JsonNode rebuildArray(JsonNode array, List<Change> changes) {
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    int position = 0;
    int next = 0;
    for (JsonNode old : array.values()) {
      boolean isChanged = next < changes.size() && changes.get(next).position() == position;
      JsonNode element = isChanged ? changes.get(next++).value() : old;
      if (element != null) {
        elements.add(element);
      }
      position++;
    }
    return ChunkedJson.array(elements.build());
  }

  private static JsonNode rebuildObject(JsonNode object, List<Change> changes) {
    List<JsonNode> names = JsonNodes.toList(object.names());
    List<JsonNode> values = JsonNodes.toList(object.values());
    for (Change change : changes.reversed()) {
      JsonNode value = change.value();
      if (value != null) {
        values.set(change.position(), value);
      } else {
        names.set(change.position(), names.getLast());
        values.set(change.position(), values.getLast());
        names.removeLast();
        values.removeLast();
      }
    }
    return JsonNodes.object(names, values);
  }

  /** Adds members at the end of an object that has none of their names. */
  public static JsonNode addMembers(JsonNode object, Map<JsonNode, JsonNode> members) {
    if (members.isEmpty() || (object instanceof ChunkedJson && members.size() <= FEW)) {
      JsonNode result = object;
      for (Map.Entry<JsonNode, JsonNode> member : members.entrySet()) {
        result = ((ChunkedJson) result).withMember(member.getKey(), member.getValue());
      }
      return result;
    }
    List<JsonNode> names = JsonNodes.toList(object.names());
    List<JsonNode> values = JsonNodes.toList(object.values());
    names.addAll(members.keySet());
    values.addAll(members.values());
    return JsonNodes.object(names, values);
  }

  /** Applies a JSON merge patch (RFC 7396). */
  public static JsonNode merge(JsonNode target, JsonNode patch) {
    if (patch.kind() != JsonKind.OBJECT) {
      return patch;
    }
    JsonNode object = target.kind() == JsonKind.OBJECT ? target : JsonNodes.EMPTY_OBJECT;
    List<Change> changes = new ArrayList<>();
    Map<JsonNode, JsonNode> added = new LinkedHashMap<>();
    Iterator<JsonNode> values = patch.values().iterator();
    for (JsonNode name : patch.names()) {
      JsonNode value = values.next();
      boolean removes = value.kind() == JsonKind.NULL;
      int position = object.positionOf(name);
      if (position >= 0) {
        changes.add(new Change(position, removes ? null : merge(object.get(position), value)));
      } else if (!removes) {
        added.put(name, merge(JsonNodes.NULL, value));
      }
    }
    changes.sort(Comparator.comparingInt(Change::position));
    return addMembers(apply(object, changes), added);
  }
}
