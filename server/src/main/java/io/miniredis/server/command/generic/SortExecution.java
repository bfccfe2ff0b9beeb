package io.miniredis.server.command.generic;

import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ElementPicks;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.command.shared.StoredResult;
import io.miniredis.server.command.shared.TopCandidates;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.memory.MemoryNeed;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.list.ListCursor;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;
import io.miniredis.server.value.set.SetValue;
import io.miniredis.server.value.sortedset.SortedSetCursor;
import io.miniredis.server.value.sortedset.SortedSetValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the elements of the key at argument 1, and replies with them or stores them.
 *
 * <p>Checked in this order: the type; that all weights are numbers, unless they are sorted as
 * texts. A weight that is missing counts as 0, or comes before all texts.
 */
final class SortExecution {
  private static final KeyspaceEvent STORED = KeyspaceEvent.list("sortstore");
  private static final CommandError NO_NUMBER =
      CommandError.of("ERR One or more scores can't be converted into double");

  private static final int ELEMENTS_PER_COMMAND = 64;
  private static final int ELEMENT_BYTES = 64; // its places in the lists, and its weight

  private final Call call;
  private final SortQuery query;
  private final @Nullable Value source;
  private final int first; // the index of the outcome's first element in the sorted order
  private final int end;
  private final Slice view = new Slice();
  private final HeapMeter heap;
  private boolean hasInvalidWeight;

  private SortExecution(Call call, SortQuery query, @Nullable Value source) {
    this.call = call;
    this.query = query;
    this.source = source;
    int size = size(call, source);
    first = query.first(size);
    end = query.end(size);
    boolean isWorthEvicting = query.storeKey() != 0 || end - first >= size / 2;
    heap = call.memory().newMeter(isWorthEvicting ? this::measure : null);
  }

  static void run(Call call, SortQuery query) {
    Value value = call.exists(1) ? value(call) : null;
    boolean seen = query.storeKey() != 0 || call.isNested(); // by replicas or a script
    boolean settled = query.sorted() || !seen || !(value instanceof SetValue);
    SortExecution sort = new SortExecution(call, settled ? query : query.inOrderOfText(), value);
    try {
      List<byte[]> elements = sort.query.sorted() ? sort.sorted() : sort.unsorted();
      if (query.storeKey() == 0) {
        sort.reply(elements);
      } else {
        sort.store(elements);
      }
    } catch (CommandError e) {
      if (e == CommandError.OUT_OF_HEAP) {
        call.memory().spare(sort::forEachKeyOfPatterns);
      }
      throw e;
    }
  }

  private static @Nullable Value value(Call call) {
    Value value = call.peek(1);
    if (value instanceof ListValue) {
      return call.find(1, ListValue.TYPE);
    }
    if (value instanceof SetValue) {
      return call.find(1, SetValue.TYPE);
    }
    return call.find(1, SortedSetValue.TYPE);
  }

  // ---- elements

  private static int size(Call call, @Nullable Value source) {
    if (source instanceof ListValue list) {
      return Math.toIntExact(list.size());
    }
    if (source instanceof SetValue set) {
      return set.size(call.now());
    }
    return source instanceof SortedSetValue set ? set.size() : 0;
  }

  /** Visits the elements of the source from one index to before another, each in a reused view. */
  private void forEach(int from, int to, Consumer<Slice> visitor) {
    boolean backwards = !query.sorted() && query.descending();
    Slice element = new Slice();
    if (source instanceof ListValue list && from < to) {
      ListCursor c =
          backwards
              ? list.cursor(list.size() - 1 - from, ListEnd.LEFT)
              : list.cursor(from, ListEnd.RIGHT);
      for (int i = from; i < to && c.next(element); i++) {
        visitor.accept(element);
      }
    } else if (source instanceof SetValue set) {
      int[] order = seededOrder(set);
      for (int i = 0, at = SetValue.NONE; i < to; i++) {
        at = order == null ? set.next(at, call.now()) : order[i];
        if (i >= from) {
          visitor.accept(set.member(at, element));
        }
      }
    } else if (source instanceof SortedSetValue set) {
      SortedSetCursor c = set.ranks(0, set.size(), backwards);
      c.limit(from, to - from);
      while (c.next()) {
        visitor.accept(c.member());
      }
    }
  }

  /**
   * On a seeded server, the positions of a set in the order of text: for equal weights and nosort.
   */
  private int @Nullable [] seededOrder(SetValue set) {
    return call.randomness().isSeeded() ? ElementPicks.orderByName(call, set) : null;
  }

  /** The elements of the outcome, in the order of the source. */
  private List<byte[]> unsorted() {
    List<byte[]> elements = new ArrayList<>();
    forEach(first, end, element -> elements.add(copy(element)));
    return elements;
  }

  private byte[] copy(Slice element) {
    heap.add(bytesOfCopy(element.length()));
    return element.toBytes();
  }

  private static long bytesOfCopy(int length) {
    return HeapSize.ofBytes(length) + ELEMENT_BYTES;
  }

  /** The elements of the outcome, in the order of their weights. */
  private List<byte[]> sorted() {
    Comparator<Weighed> ascending = query.alpha() ? Weighed.BY_TEXT : Weighed.BY_NUMBER;
    Comparator<Weighed> order = query.descending() ? ascending.reversed() : ascending;
    TopCandidates<Weighed> candidates = new TopCandidates<>(end, order, Weighed::bytes, heap);
    forEach(
        0,
        size(call, source),
        element -> {
          Weighed weighed = weigh(element);
          hasInvalidWeight |= Double.isNaN(weighed.number);
          if (!hasInvalidWeight) {
            candidates.offer(weighed);
          }
        });
    if (hasInvalidWeight) {
      throw NO_NUMBER; // when all weights are looked up, as in Redis
    }
    int sign = query.descending() ? -1 : 1;
    return candidates.sorted(weighed -> sign * weighed.number).subList(first, end).stream()
        .map(Weighed::element)
        .toList();
  }

  private Weighed weigh(Slice member) {
    heap.borrow(member.length());
    byte[] element = member.toBytes();
    SortPattern by = query.by();
    boolean found = true;
    if (by == null) {
      view.wrap(element, 0, element.length);
    } else {
      found = by.find(call, element, view);
    }
    if (query.alpha()) {
      boolean own = by == null;
      heap.borrow(found && !own ? view.length() : 0);
      return new Weighed(element, 0, !found ? null : own ? element : view.toBytes());
    }
    double number = !found ? 0 : view.isDouble() ? view.asDouble() : Double.NaN;
    return new Weighed(element, number, null);
  }

  /**
   * An element with its sort key.
   *
   * @param text null if it is missing, or if the order is numeric
   */
  private record Weighed(byte[] element, double number, byte @Nullable [] text) {
    static final Comparator<Weighed> BY_NUMBER =
        (a, b) ->
            a.number < b.number
                ? -1
                : a.number > b.number ? 1 : Arrays.compareUnsigned(a.element, b.element);

    static final Comparator<Weighed> BY_TEXT =
        (a, b) -> Arrays.compareUnsigned(a.text, b.text); // null comes first

    @SuppressWarnings("ReferenceEquality") // an element may be its own weight
    long bytes() {
      long ofText = text == null || text == element ? 0 : HeapSize.ofBytes(text.length);
      return bytesOfCopy(element.length) + ofText;
    }
  }

  // ---- memory

  /** The memory of the whole command, if the elements of its outcome are of average size. */
  private MemoryNeed measure() {
    LongSummaryStatistics copies = new LongSummaryStatistics();
    LongSummaryStatistics values = new LongSummaryStatistics(); // of the outcome
    int size = size(call, source);
    forEach(
        query.sorted() ? 0 : first,
        query.sorted() ? size : end,
        member -> {
          byte[] element = member.toBytes();
          SortPattern by = query.sorted() && query.alpha() ? query.by() : null;
          copies.accept(bytesOfCopy(element.length) + (by == null ? 0 : bytesFound(by, element)));
          long found = query.gets().stream().mapToLong(get -> bytesFound(get, element)).sum();
          values.accept(query.gets().isEmpty() ? HeapSize.ofBytes(element.length) : found);
        });
    long kept = query.sorted() ? TopCandidates.mostKept(size, end) : end - first;
    long working = (long) (kept * copies.getAverage());
    long bytes = (long) ((end - first) * values.getAverage());
    if (query.storeKey() == 0) {
      return MemoryNeed.working(working + bytes); // with the reply
    }
    long found = (long) (end - first) * query.gets().size();
    working += found > 0 ? bytes + found * ELEMENT_BYTES : 0;
    return needToStore(Math.max(found, end - first), bytes, working);
  }

  /** Visits the names of the keys that BY and GET may read. */
  private void forEachKeyOfPatterns(Consumer<Slice> visitor) {
    Stream.concat(Stream.ofNullable(query.by()), query.gets().stream())
        .filter(SortPattern::isPattern)
        .forEach(pattern ->
            forEach(
                0,
                size(call, source),
                member -> visitor.accept(requireNonNull(pattern.keyOf(member.toBytes())))));
  }

  private long bytesFound(SortPattern pattern, byte[] element) {
    return HeapSize.ofBytes(pattern.find(call, element, view) ? view.length() : 0);
  }

  private MemoryNeed needToStore(long size, long bytes, long working) {
    int key = query.storeKey();
    long logged = bytes + (size / ELEMENTS_PER_COMMAND + 2) * call.length(key);
    return StoredResult.need(call, key, bytes, working, logged);
  }

  // ---- the outcome

  private void reply(List<byte[]> elements) {
    List<SortPattern> gets = query.gets();
    call.memory().replyBeforeChange();
    ReplyWriter reply = call.reply();
    reply.array((long) elements.size() * Math.max(1, gets.size()));
    for (byte[] element : elements) {
      if (gets.isEmpty()) {
        reply.bulk(element);
      }
      for (SortPattern get : gets) {
        if (get.find(call, element, view)) {
          reply.element(view.array(), view.offset(), view.length());
        } else {
          reply.nil();
        }
      }
    }
  }

  private void store(List<byte[]> elements) {
    List<byte[]> outcome = elements;
    List<SortPattern> gets = query.gets();
    if (!gets.isEmpty()) {
      outcome = new ArrayList<>();
      for (byte[] element : elements) {
        for (SortPattern get : gets) {
          outcome.add(get.find(call, element, view) ? copy(view) : copy(view.wrap(element, 0, 0)));
        }
      }
    }
    int key = query.storeKey();
    long bytes = 0;
    for (byte[] element : outcome) {
      bytes += HeapSize.ofBytes(element.length);
    }
    call.memory().reserve(needToStore(outcome.size(), bytes, 0));
    if (!outcome.isEmpty()) {
      call.put(key, list(outcome));
      call.changed(key, STORED);
    } else if (call.delete(key)) {
      call.changed(key, KeyspaceEvent.DEL);
    }
    propagate(key, outcome);
    call.reply().integer(outcome.size());
  }

  /** Another server may sort in another order, and GET reads other keys. */
  private void propagate(int key, List<byte[]> elements) {
    if (!call.propagation().isPropagated()) {
      return;
    }
    call.propagation().effect("DEL").add(call.arg(key)).end();
    for (int from = 0; from < elements.size(); from += ELEMENTS_PER_COMMAND) {
      Effects effect = call.propagation().effect("RPUSH").add(call.arg(key));
      for (byte[] e :
          elements.subList(from, Math.min(elements.size(), from + ELEMENTS_PER_COMMAND))) {
        effect.add(e, 0, e.length);
      }
      effect.end();
    }
    StatePropagation.ofProtection(call, key);
  }

  private ListValue list(List<byte[]> elements) {
    long bytes = 0;
    for (byte[] element : elements) {
      bytes += element.length;
    }
    ListValue list = new ListValue(call.limits());
    list.announce(bytes, elements.size());
    for (byte[] element : elements) {
      list.add(ListEnd.RIGHT, view.wrap(element, 0, element.length));
    }
    return list;
  }
}
