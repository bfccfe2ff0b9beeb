package io.miniredis.server.value.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ListCursorTest {
  private static final List<String> TEXTS =
      List.of("", "0", "-0", "7", "07", "-300", "70000", "a", "ab", "element:1", "x".repeat(200));

  @ParameterizedTest
  @EnumSource(ListEnd.class)
  void findsWhatIndexOfFinds(ListEnd towards) {
    Random random = SeededRandom.random("ListCursorTest");
    ValueLimits limits = new ValueLimits();
    limits.listMaxListpackSize = 5;
    ListValue list = new ListValue(limits);
    List<String> model = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      model.add(TEXTS.get(random.nextInt(TEXTS.size())));
      list.push(ListEnd.RIGHT, Slice.of(model.get(i)));
    }
    if (towards == ListEnd.LEFT) {
      Collections.reverse(model);
    }
    for (int round = 0; round < 300; round++) {
      ListCursor cursor = list.cursor(towards == ListEnd.LEFT ? model.size() - 1 : 0, towards);
      int from = 0;
      int expected;
      do {
        String text = TEXTS.get(random.nextInt(TEXTS.size()));
        int max = random.nextInt(100);
        expected = model.subList(from, Math.min(model.size(), from + max)).indexOf(text);
        assertThat(cursor.find(new Listpack.Matcher(Slice.of(text)), max)).isEqualTo(expected);
        from += expected + 1;
      } while (expected >= 0);
    }
  }
}
