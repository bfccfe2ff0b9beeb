package io.miniredis.stack.json.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random changes beside plain lists, while containers grow into chunks and shrink again. */
class JsonUpdatesTest {
  private final Random random = new Random(Long.getLong("seed", 1));
  private final List<JsonNode> names = new ArrayList<>();
  private final List<JsonNode> values = new ArrayList<>();

  private JsonNode anyValue() {
    return switch (random.nextInt(40)) {
      case 0 -> JsonNodes.of("x".repeat(random.nextInt(1500)));
      case 1, 2, 3 -> JsonNodes.of("],\"}\\");
      case 4, 5, 6 -> JsonNodes.array(List.of(anyValue(), JsonNodes.EMPTY_OBJECT));
      default -> JsonNodes.of(random.nextInt());
    };
  }

  private List<JsonUpdates.Change> anyChanges(int removedPercent) {
    int count = values.isEmpty() ? 0 : random.nextInt(20) == 0 ? 25 : 2;
    return random
        .ints(count, 0, Math.max(1, values.size()))
        .distinct()
        .sorted()
        .mapToObj(i ->
            new JsonUpdates.Change(i, random.nextInt(100) < removedPercent ? null : anyValue()))
        .toList();
  }

  @Test
  @Tag("slow")
  void anArrayBehavesAsAList() {
    JsonNode array = JsonNodes.EMPTY_ARRAY;
    for (int step = 0; step < 1000; step++) {
      int from = random.nextInt(values.size() + 1);
      int to = Math.min(values.size(), from + random.nextInt(step < 700 ? 2 : 200));
      List<JsonNode> added = Stream.generate(this::anyValue).limit(random.nextInt(4)).toList();
      array = JsonUpdates.splice(array, from, to, added);
      values.subList(from, to).clear();
      values.addAll(from, added);
      List<JsonUpdates.Change> changes = anyChanges(10);
      array = JsonUpdates.apply(array, changes);
      changes.forEach(change -> values.set(change.position(), change.value()));
      values.removeIf(Objects::isNull);
      assertThat(array).hasToString(values.toString().replace(" ", ""));
      if (from < values.size()) {
        assertThat(array.get(from)).hasToString(values.get(from).toString());
      }
    }
  }

  @Test
  @Tag("slow")
  void anObjectFindsItsMembersAndMovesTheLastIntoAGap() {
    JsonNode object = JsonNodes.EMPTY_OBJECT;
    for (int step = 0; step < 900; step++) {
      names.add(JsonNodes.of("n" + step));
      values.add(anyValue());
      object = JsonUpdates.addMembers(object, Map.of(names.getLast(), values.getLast()));
      List<JsonUpdates.Change> changes = step < 300 ? List.of() : anyChanges(70);
      object = JsonUpdates.apply(object, changes);
      changes.reversed().forEach(this::applyToModel);
      JsonNode name = JsonNodes.of("n" + random.nextInt(step + 1));
      assertThat(object.positionOf(name)).isEqualTo(names.indexOf(name));
      assertThat(object)
          .hasToString(
              IntStream.range(0, names.size())
                  .mapToObj(i -> names.get(i) + ":" + values.get(i))
                  .collect(Collectors.joining(",", "{", "}")));
    }
  }

  private void applyToModel(JsonUpdates.Change change) {
    values.set(change.position(), change.value());
    if (change.value() == null) {
      for (List<JsonNode> list : List.of(names, values)) {
        Collections.swap(list, change.position(), list.size() - 1);
        list.removeLast();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.5, 1})
  @Tag("slow")
  void anArrayStaysCompactWhereverItGrows(double place) {
    JsonNode array = JsonNodes.EMPTY_ARRAY;
    for (int i = 0; i < 3000; i++) {
      int at = (int) (i * place);
      array = JsonUpdates.splice(array, at, at, List.of(JsonNodes.of(1_000_000 + i)));
    }
    assertThat(array.heapBytes()).isBetween((long) array.length(), array.length() * 12L / 10);
  }
}
