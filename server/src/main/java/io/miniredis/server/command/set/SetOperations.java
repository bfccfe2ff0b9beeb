package io.miniredis.server.command.set;

import io.miniredis.server.command.shared.UnionEstimate;
import io.miniredis.server.engine.Call;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetOperationIterator;
import io.miniredis.server.value.set.SetValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Finds sets and combines them, for SUNION, SINTER, SDIFF and their relatives. */
final class SetOperations {
  private static final int TABLE_BYTES = 18; // for each member of the largest set of a union

  private SetOperations() {}

  /**
   * Iterates over the intersection of sets; null if one of them is absent, and the result empty.
   */
  static @Nullable SetOperationIterator intersection(Call call, @Nullable SetValue[] inputs) {
    SetValue[] sets = existing(inputs, 0);
    return sets.length < inputs.length
        ? null
        : SetOperationIterator.intersection(sets, call.now(), call.scratch());
  }

  /** Iterates over the members that only the first set has; null if it is absent. */
  static @Nullable SetOperationIterator difference(Call call, @Nullable SetValue[] inputs) {
    SetValue first = inputs[0];
    return first == null
        ? null
        : SetOperationIterator.difference(first, existing(inputs, 1), call.now(), call.scratch());
  }

  /** Replies with a set of the remaining members; an empty one for null. */
  static void reply(Call call, @Nullable SetOperationIterator members) {
    if (members == null) {
      call.reply().set(0);
      return;
    }
    long reply = call.reply().beginSet();
    long n = 0;
    while (members.next()) {
      SetReply.write(call.reply(), members.member());
      n++;
    }
    call.reply().endSet(reply, n);
  }

  private static SetValue[] existing(@Nullable SetValue[] inputs, int from) {
    SetValue[] sets = new SetValue[inputs.length - from];
    int n = 0;
    for (int i = from; i < inputs.length; i++) {
      SetValue set = inputs[i];
      if (set != null) {
        sets[n++] = set;
      }
    }
    return n == sets.length ? sets : Arrays.copyOf(sets, n);
  }

  /**
   * The sets of {@code count} keys from an argument on.
   *
   * @throws CommandError if any of the keys holds another type
   */
  static @Nullable SetValue[] find(Call call, int first, int count) {
    @Nullable SetValue[] sets = new SetValue[count];
    for (int i = 0; i < count; i++) {
      sets[i] = call.find(first + i, SetValue.TYPE);
    }
    return sets;
  }

  /** As {@link #find}, of all keys from an argument to the last one. */
  static @Nullable SetValue[] find(Call call, int first) {
    return find(call, first, call.argc() - first);
  }

  /** Builds the union of sets, and counts its memory as it grows. */
  static SetValue union(Call call, @Nullable SetValue[] inputs, HeapMeter heap) {
    SetValue[] sets = existing(inputs, 0);
    long now = call.now();
    for (SetValue set : sets) { // the union's table is allocated at once
      heap.borrow((long) TABLE_BYTES * set.size(now));
    }
    SetValue union = SetValue.forUnion(call.limits(), sets, now);
    Slice view = call.scratch();
    for (SetValue set : sets) {
      boolean allNew = union.isEmpty();
      for (int p = set.next(SetValue.NONE, now); p != SetValue.NONE; p = set.next(p, now)) {
        heap.resize(union.bytes() + set.member(p, view).length());
        if (allNew) {
          union.addNew(view);
        } else {
          union.add(view);
        }
      }
    }
    return union;
  }

  /** Estimates the union of sets without building it. */
  static UnionEstimate estimateUnion(Call call, @Nullable SetValue[] inputs) {
    UnionEstimate estimate = new UnionEstimate();
    Slice member = call.scratch();
    long now = call.now();
    for (SetValue set : existing(inputs, 0)) {
      for (int p = set.next(SetValue.NONE, now); p != SetValue.NONE; p = set.next(p, now)) {
        estimate.add(set.member(p, member), SetValue.memberBytes(member.length()));
      }
    }
    return estimate;
  }
}
