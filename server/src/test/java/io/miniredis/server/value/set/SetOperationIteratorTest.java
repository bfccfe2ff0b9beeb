package io.miniredis.server.value.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SetOperationIteratorTest {
  private final ValueLimits limits = new ValueLimits();

  private static final Slice VIEW = new Slice();

  private SetValue set(Iterable<String> members) {
    SetValue set = new SetValue(limits);
    members.forEach(m -> set.add(Slice.of(m)));
    return set;
  }

  private SetValue range(int from, int to, int step) {
    SetValue set = new SetValue(limits);
    for (int i = from; i < to; i += step) {
      set.add(Slice.of(Integer.toString(i)));
    }
    return set;
  }

  private static List<String> members(SetOperationIterator sieve) {
    List<String> members = new ArrayList<>();
    while (sieve.next()) {
      members.add(sieve.member().toString());
    }
    return members;
  }

  private static SetOperationIterator intersection(SetValue... sets) {
    return SetOperationIterator.intersection(sets.clone(), 0, new Slice());
  }

  private static SetOperationIterator difference(SetValue first, SetValue... others) {
    return SetOperationIterator.difference(first, others, 0, new Slice());
  }

  @Test
  void intersectionsOfIntegersAreSorted() {
    limits.setMaxIntsetEntries = 10_000;
    SetValue threes = range(-3000, 3000, 3);
    SetValue sevens = range(0, 7000, 7);
    assertThat(threes.encoding()).isEqualTo("intset");
    assertThat(members(intersection(threes, sevens)))
        .containsExactlyElementsOf(members(intersection(range(0, 3000, 21))));
  }

  @Test
  void disjointRangesHaveNoIntersection() {
    assertThat(members(intersection(range(0, 100, 1), range(100, 300, 1)))).isEmpty();
    assertThat(members(intersection(range(500, 600, 1), range(100, 300, 1)))).isEmpty();
    assertThat(members(difference(range(0, 4, 1), range(100, 300, 1))))
        .containsExactly("0", "1", "2", "3");
  }

  @Test
  void aSetIntersectsWithItself() {
    SetValue set = range(0, 1000, 1);
    assertThat(members(intersection(set, set, set))).hasSize(1000);
    assertThat(members(difference(set, set))).isEmpty();
    assertThat(members(intersection(set))).hasSize(1000);
    assertThat(members(difference(set))).hasSize(1000);
  }

  @Test
  void emptySets() {
    SetValue empty = new SetValue(limits);
    SetValue set = range(0, 1000, 1);
    assertThat(members(intersection(set, empty))).isEmpty();
    assertThat(members(difference(set, empty))).hasSize(1000);
    assertThat(members(difference(empty, set))).isEmpty();
  }

  @Test
  void expiredMembersAreInNoSet() {
    SetValue[] sets = {range(0, 10, 1), set(List.of("a", "3", "4")), range(0, 1000, 1)};
    for (SetValue set : sets) {
      set.expire(Slice.of("3"), 50);
      SetValue four = set(List.of("3", "4"));
      assertThat(members(SetOperationIterator.intersection(new SetValue[] {set, four}, 49, VIEW)))
          .containsExactlyInAnyOrder("3", "4");
      assertThat(members(SetOperationIterator.intersection(new SetValue[] {set, four}, 50, VIEW)))
          .containsExactly("4");
      assertThat(members(SetOperationIterator.difference(four, new SetValue[] {set}, 50, VIEW)))
          .containsExactly("3");
    }
  }

  @Test
  void theResultOfNumbersBeginsAsNumbers() {
    SetValue numbers = range(0, 10, 1);
    SetValue words = set(List.of("a", "b"));
    assertThat(intersection(numbers, words).emptyResult(limits).encoding()).isEqualTo("listpack");
    assertThat(intersection(numbers, range(0, 5, 1)).emptyResult(limits).encoding())
        .isEqualTo("intset");
  }

  @RepeatedTest(20)
  @Tag("slow")
  void allEncodingsAgreeWithAModel() {
    Random random = SeededRandom.random("sieve");
    for (int round = 0; round < 50; round++) {
      limits.setMaxIntsetEntries = random.nextBoolean() ? 512 : 5;
      int count = 1 + random.nextInt(4);
      List<Set<String>> models = new ArrayList<>();
      SetValue[] sets = new SetValue[count];
      for (int i = 0; i < count; i++) {
        models.add(someMembers(random));
        sets[i] = set(models.get(i));
      }
      Set<String> common = new HashSet<>(models.get(0));
      Set<String> rest = new HashSet<>(models.get(0));
      for (int i = 1; i < count; i++) {
        common.retainAll(models.get(i));
        rest.removeAll(models.get(i));
      }
      SetValue first = sets[0];
      SetValue[] others = Arrays.copyOfRange(sets, 1, count);
      assertThat(members(difference(first, others))).containsExactlyInAnyOrderElementsOf(rest);
      assertThat(members(intersection(sets))).containsExactlyInAnyOrderElementsOf(common);
    }
  }

  /** Numbers, words or both; few or many, dense or sparse. */
  private static Set<String> someMembers(Random random) {
    Set<String> members = new LinkedHashSet<>();
    int n = 1 << random.nextInt(11);
    int bound = n << random.nextInt(4);
    int words = random.nextInt(3);
    for (int i = 0; i < n; i++) {
      int number = random.nextInt(bound) - bound / 8;
      members.add(words == 0 || (words == 1 && i > 0) ? "" + number : "m" + Math.abs(number));
    }
    return members;
  }
}
