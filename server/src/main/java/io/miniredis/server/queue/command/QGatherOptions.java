package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.jobs.JobHeaders;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The children and the options of Q.GATHER. */
final class QGatherOptions {
  /** The argument index of the queue key in the first INTO clause. */
  static final int INTO = 7;

  static final KeySpec.Option[] WORDS = {
    new KeySpec.Option("GROUP", 1),
    new KeySpec.Option("PRIORITY", 1),
    new KeySpec.Option("COST", 1),
    new KeySpec.Option("COSTS", KeySpec.Option.COUNTED),
    new KeySpec.Option("HEADER", 2),
    new KeySpec.Option("VALUES", KeySpec.Option.COUNTED),
    new KeySpec.Option("DIGESTS", KeySpec.Option.COUNTED),
    new KeySpec.Option("TIMEOUT", 1)
  };

  private static final CommandError TOO_MANY =
      CommandError.of(
          "ERR a step can gather at most "
              + JobChildren.MAX_COUNT
              + " children: let each child gather a part of them");

  /**
   * One INTO clause of Q.GATHER: a queue and the children to put there. {@code key}, {@code group}
   * and {@code priority} are argument indexes, with 0 for an absent option.
   *
   * @param headers the argument index of each header's name
   * @param payloads the argument index of the first payload
   * @param first the position of the clause's first child among all children of the gather
   */
  record Section(
      int key,
      int group,
      int priority,
      List<Integer> headers,
      JobCosts costs,
      int payloads,
      int first,
      int count) {
    Slice payload(Call call, int position) {
      return call.arg(payloads + position - first);
    }

    int payloadLength(Call call, int position) {
      return call.length(payloads + position - first);
    }

    int end() {
      return first + count;
    }

    /**
     * Returns the packed headers for this section's children: those inherited from the parent,
     * overridden by the section's own.
     */
    byte @Nullable [] packHeaders(Call call, byte @Nullable [] inherited) {
      if (headers.isEmpty()) {
        return inherited;
      }
      Set<Slice> names = new TreeSet<>(Slice::compare);
      headers.forEach(name -> names.add(call.arg(name, new Slice())));
      List<Slice> ofParent = inherited == null ? List.of() : JobHeaders.unpack(inherited);
      List<Slice> texts = new ArrayList<>();
      for (int i = 0; i < ofParent.size(); i += 2) {
        if (!names.contains(ofParent.get(i))) {
          texts.addAll(ofParent.subList(i, i + 2));
        }
      }
      for (int name : headers) {
        texts.add(call.arg(name, new Slice()));
        texts.add(call.arg(name + 1, new Slice()));
      }
      long size = texts.stream().mapToLong(text -> JobHeaders.size(text.length())).sum();
      if (size > JobHeaders.MAX_BYTES) {
        throw QPutOptions.HEADERS;
      }
      ByteBuffer out = ByteBuffer.allocate((int) size);
      texts.forEach(text -> JobHeaders.pack(out, text));
      return out.array();
    }
  }

  /** The INTO sections that have at least one child. */
  final List<Section> sections = new ArrayList<>();

  /** The distinct keys of the children's queues. */
  final List<byte[]> queues = new ArrayList<>();

  /** For each child, the index of its queue in {@link #queues}. */
  final short[] queueIndexes;

  /** TIMEOUT in milliseconds; 0 if absent. */
  long timeout;

  int count;

  /** Whether the client has sent DIGESTS of the payloads instead of VALUES, as a replay may. */
  boolean hasDigests;

  QGatherOptions(Call call) {
    int next = INTO - 1;
    do {
      next = parseSection(call, next);
    } while (next < call.argc() && !(next + 2 == call.argc() && call.argIs(next, "TIMEOUT")));
    if (next < call.argc()) {
      timeout = QueueArguments.millis(call, next + 1, "TIMEOUT", 1);
    }
    queueIndexes = new short[count];
    Map<Slice, Integer> positions = new TreeMap<>(Slice::compare);
    for (Section section : sections) {
      Slice key = call.arg(section.key, new Slice());
      int position = positions.computeIfAbsent(key, absent -> queues.size());
      if (position == queues.size()) {
        queues.add(key.toBytes());
      }
      Arrays.fill(queueIndexes, section.first, section.end(), (short) position);
    }
  }

  /**
   * Parses one INTO clause, which starts at the argument {@code into}. Returns the index of the
   * argument after it.
   */
  private int parseSection(Call call, int into) {
    if (!call.argIs(into, "INTO") || into + 2 > call.argc()) {
      throw into < INTO ? QueueArguments.unexpected(call.arg(into)) : QMPut.COUNT;
    }
    int group = 0;
    int priority = 0;
    List<Integer> headers = new ArrayList<>();
    JobCosts costs = new JobCosts();
    OptionReader options = call.options(into + 2);
    while (options.hasNext()) {
      if (options.option("GROUP")) {
        group = options.value();
        QueueArguments.id(call, group);
      } else if (options.option("PRIORITY")) {
        priority = options.value();
        QueueArguments.integer(call, priority, "PRIORITY");
      } else if (options.option("HEADER", 2)) {
        headers.add(options.value());
      } else if (options.option("TIMEOUT")) {
        timeout = QueueArguments.millis(call, options.value(), "TIMEOUT", 1);
      } else if (options.option("VALUES") || options.option("DIGESTS")) {
        boolean areDigests = call.argIs(options.value() - 1, "DIGESTS");
        if (into > INTO && areDigests != hasDigests) {
          throw CommandError.SYNTAX;
        }
        hasDigests = areDigests;
        int payloads = options.value() + 1;
        int n = (int) call.longArg(payloads - 1, 0, call.argc() - payloads, QMPut.COUNT);
        if (n > JobChildren.MAX_COUNT - count) {
          throw TOO_MANY;
        }
        costs.checkCount(call, n);
        if (n > 0) {
          sections.add(new Section(into + 1, group, priority, headers, costs, payloads, count, n));
        }
        count += n;
        return payloads + n;
      } else if (!costs.accept(call, options, true)) {
        throw QueueArguments.unexpected(options.word());
      }
    }
    throw QMPut.COUNT;
  }
}
