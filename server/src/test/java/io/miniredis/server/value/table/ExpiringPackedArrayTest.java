package io.miniredis.server.value.table;

import static io.miniredis.server.value.table.ElementExpiries.NO_EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiringPackedArrayTest {
  private record Element(String name, long expiry) {
    boolean expiresBefore(long at) {
      return at == NO_EXPIRY || (expiry != NO_EXPIRY && expiry < at);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aNewExpiryMovesAnElementBeforeTheFirstThatIsNotEarlier(int width) {
    Random random = SeededRandom.random("ExpiringPackedArrayTest");
    PackedArray plain = new PackedArray();
    List<Element> model = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Slice name = Slice.of("x".repeat(random.nextInt(200)) + i);
      model.add(new Element(name.toString(), NO_EXPIRY));
      for (int entry = 0; entry < width; entry++) {
        plain.append(name.array(), 0, name.length());
      }
    }
    ExpiringPackedArray array = new ExpiringPackedArray(plain, width);
    for (int step = 0; step < 1000; step++) {
      String name = model.remove(random.nextInt(model.size())).name();
      long at = random.nextInt(4) == 0 ? NO_EXPIRY : random.nextInt(6);
      int place = (int) model.stream().takeWhile(other -> other.expiresBefore(at)).count();
      model.add(place, new Element(name, at));

      array.expire(array.find(Slice.of(name).array(), 0, name.length(), width + 1), at);

      List<Element> actual = new ArrayList<>();
      for (int i = 0; i < array.size(); i += width + 1) {
        int p = array.positionOf(i);
        actual.add(new Element(array.at(p, new Slice()).toString(), array.expiry(p)));
      }
      assertThat(actual).isEqualTo(model);
    }
  }
}
