package io.miniredis.server.command.sortedset;

import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.command.shared.UnionEstimate;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.sortedset.SortedSetBuilder;
import io.miniredis.server.value.sortedset.SortedSetValue;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.function.ObjDoubleConsumer;

/**
 * The union, intersection or difference of several inputs: what ZUNION, ZINTER, ZDIFF, their STORE
 * forms and ZINTERCARD share.
 *
 * <p>Checked in this order: that the number of keys is an integer, positive, and not more than
 * there are arguments; key by key the type of its value; then the options in their order.
 */
final class SortedSetOperation {
  /** The operation on the inputs. */
  enum Type {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  private static final CommandError NO_WEIGHT = CommandError.of("ERR weight value is not a float");
  private static final CommandError NEGATIVE_LIMIT = CommandError.of("ERR LIMIT can't be negative");

  private final Call call;
  private final Type operation;
  private final SortedSetInput[] inputs;
  private Aggregate aggregate = Aggregate.SUM;
  private boolean withScores;
  private long limit;

  private SortedSetOperation(Call call, int numkeys, Type operation) {
    this.call = call;
    this.operation = operation;
    long n = call.longArg(numkeys);
    if (n < 1) {
      throw CommandError.of(
          "ERR at least 1 input key is needed for '" + call.spec().fullName() + "' command");
    }
    if (n > call.argc() - numkeys - 1) {
      throw CommandError.SYNTAX;
    }
    inputs = new SortedSetInput[(int) n];
    for (int i = 0; i < inputs.length; i++) {
      inputs[i] = SortedSetInput.of(call, numkeys + 1 + i);
    }
  }

  /** Replies with the elements of the result. */
  static void reply(Call call, Type operation) {
    SortedSetOperation c = new SortedSetOperation(call, 1, operation);
    c.parseOptions(2 + c.inputs.length, false);
    SortedSetReply.write(call.reply(), c.build().elements(), c.withScores);
  }

  /** Stores the result under the key at argument 1, and replies with its size. */
  static void store(Call call, Type operation, KeyspaceEvent event) {
    SortedSetOperation c = new SortedSetOperation(call, 2, operation);
    c.parseOptions(3 + c.inputs.length, true);
    SortedSetValue result = c.build().build(call.limits());
    StoredResult.keep(call, result, result.size(), event);
  }

  /** Replies with the size of the intersection, counted up to a limit if asked. */
  static void replyCardinality(Call call) {
    SortedSetOperation c = new SortedSetOperation(call, 1, Type.INTERSECTION);
    c.parseLimit(2 + c.inputs.length);
    c.sortBySize();
    call.reply().integer(c.countIntersection());
  }

  private void parseOptions(int first, boolean store) {
    int argc = call.argc();
    boolean weighs = operation != Type.DIFFERENCE;
    for (int i = first; i < argc; i++) {
      Slice word = call.arg(i);
      if (weighs && argc - i > inputs.length && word.is("WEIGHTS")) {
        for (SortedSetInput input : inputs) {
          input.weight = call.doubleArg(++i, NO_WEIGHT);
        }
      } else if (weighs && argc - i > 1 && word.is("AGGREGATE")) {
        aggregate = Aggregate.parse(call.arg(++i));
      } else if (!store && word.is("WITHSCORES")) {
        withScores = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
  }

  private void parseLimit(int first) {
    int argc = call.argc();
    for (int i = first; i < argc; i += 2) {
      if (i + 1 == argc || !call.argIs(i, "LIMIT")) {
        throw CommandError.SYNTAX;
      }
      limit = call.longArg(i + 1, 0, Long.MAX_VALUE, NEGATIVE_LIMIT);
    }
  }

  private SortedSetBuilder build() {
    SortedSetBuilder result = new SortedSetBuilder(call.memory().newMeter(this::measure));
    forEach(
        operation == Type.UNION
            ? (member, score) -> result.merge(member, score, aggregate)
            : result::add);
    return result;
  }

  /** The memory that it takes to store the result. */
  private MemoryNeed measure() {
    UnionEstimate result = new UnionEstimate();
    Arrays.stream(inputs).forEach(SortedSetInput::rewind);
    forEach((member, score) -> result.add(member, SortedSetValue.memberBytes(member.length())));
    long working = result.size() * SortedSetBuilder.WORKING_BYTES;
    return StoredResult.need(call, 1, result.bytes(), working, 0);
  }

  /** Visits the elements of the result; those of a union once for each input that has them. */
  private void forEach(ObjDoubleConsumer<Slice> result) {
    switch (operation) {
      case UNION -> {
        sortBySize();
        for (SortedSetInput input : inputs) {
          while (input.next()) {
            result.accept(input.member(), input.weighed(aggregate));
          }
        }
      }
      case INTERSECTION -> {
        sortBySize();
        intersect(result);
      }
      case DIFFERENCE -> subtract(result);
    }
  }

  /** The smallest first: quickest, and the order in which Redis adds up scores. */
  private void sortBySize() {
    Arrays.sort(inputs, Comparator.comparingInt(SortedSetInput::size));
  }

  private void intersect(ObjDoubleConsumer<Slice> result) {
    SortedSetInput smallest = inputs[0];
    while (smallest.next()) {
      Slice member = smallest.member();
      double score = smallest.weighed(aggregate);
      boolean everywhere = true;
      for (int i = 1; i < inputs.length && everywhere; i++) {
        double other = inputs[i].find(member);
        everywhere = !Double.isNaN(other);
        score = aggregate.applyAsDouble(score, aggregate.weigh(inputs[i].weight, other));
      }
      if (everywhere) {
        result.accept(member, score);
      }
    }
  }

  private long countIntersection() {
    SortedSetInput smallest = inputs[0];
    long n = 0;
    while ((limit == 0 || n < limit) && smallest.next()) {
      if (!isMissing(smallest.member(), true)) {
        n++;
      }
    }
    return n;
  }

  /** Whether a member is missing in some (or, if not {@code some}, in each) input but the first. */
  private boolean isMissing(Slice member, boolean some) {
    for (int i = 1; i < inputs.length; i++) {
      if (Double.isNaN(inputs[i].find(member)) == some) {
        return some;
      }
    }
    return !some;
  }

  /**
   * Looks every element of the first input up in the others, or those of the others in the first:
   * whichever touches fewer.
   */
  private void subtract(ObjDoubleConsumer<Slice> result) {
    SortedSetInput from = inputs[0];
    long others = 0;
    for (int i = 1; i < inputs.length; i++) {
      others += inputs[i].size();
    }
    boolean lookUp = (long) from.size() * (inputs.length - 1) <= from.size() + others;
    BitSet removed = lookUp ? null : positionsOfOthers();
    while (from.next()) {
      if (removed == null ? isMissing(from.member(), false) : !removed.get(from.position())) {
        result.accept(from.member(), from.score());
      }
    }
  }

  /** The positions in the first input of the members that another input has. */
  private BitSet positionsOfOthers() {
    BitSet positions = new BitSet();
    for (int i = 1; i < inputs.length; i++) {
      while (inputs[i].next()) {
        int position = inputs[0].positionOf(inputs[i].member());
        if (position >= 0) {
          positions.set(position);
        }
      }
    }
    return positions;
  }
}
