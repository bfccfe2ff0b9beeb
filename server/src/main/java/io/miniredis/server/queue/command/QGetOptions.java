package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.TimeoutArgument;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;

/** The keys and options of Q.GET. */
final class QGetOptions {
  static final KeySpec.Option[] WORDS = {
    new KeySpec.Option("COUNT", 1),
    new KeySpec.Option("PREFETCH", 1),
    new KeySpec.Option("LEASE", 1),
    new KeySpec.Option("CONSUMER", 1),
    new KeySpec.Option("FULL", 0),
    new KeySpec.Option("TIMEOUT", 1),
    new KeySpec.Option("NOWAIT", 0)
  };

  /** The maximum size of the payloads and headers that one reply prefetches. */
  private static final int MAX_PREFETCH_BYTES = 1 << 20;

  /** The number of keys, from argument 1 on. */
  int keys;

  long count;

  /** How many jobs may follow those of COUNT. */
  long prefetch;

  /** How many more bytes the reply may prefetch. */
  long prefetchBytes;

  /** LEASE in milliseconds; -1 to use the queue's default. */
  long lease;

  long timeout;
  boolean noWait;
  boolean full;
  private boolean hasTimeout;
  int consumer; // its index, or 0
  private final ConsumerName ofSession = new ConsumerName();

  private QGetOptions() {}

  /** Parses the arguments. The object is shared by all commands of a {@link Call}. */
  static QGetOptions parse(Call call) {
    QGetOptions o = call.reusable(QGetOptions.class, QGetOptions::new);
    o.clear();
    int i = 2;
    while (i < call.argc() && !isOption(call, i)) {
      i++;
    }
    o.keys = i - 1;
    OptionReader options = call.options(i);
    while (options.hasNext()) {
      o.parse(call, options);
    }
    if (o.count == 0 && o.prefetch == 0) {
      throw QueueErrors.COUNT;
    }
    return o;
  }

  private void clear() {
    count = 1;
    prefetch = 0;
    prefetchBytes = MAX_PREFETCH_BYTES;
    lease = -1;
    consumer = 0;
    full = false;
    timeout = 0;
    noWait = false;
    hasTimeout = false;
  }

  private void parse(Call call, OptionReader options) {
    if (!hasTimeout && options.accept("NOWAIT")) {
      noWait = true;
    } else if (options.accept("FULL")) {
      full = true;
    } else if (options.option("CONSUMER")) {
      consumer = options.value();
      ConsumerName.checkLength(call, consumer);
    } else if (options.option("COUNT")) {
      count = call.longArg(options.value(), 0, Long.MAX_VALUE, QueueErrors.COUNT);
    } else if (options.option("PREFETCH")) {
      prefetch = call.longArg(options.value(), 0, Long.MAX_VALUE, QueueErrors.PREFETCH);
    } else if (options.option("LEASE")) {
      lease = QueueArguments.millis(call, options.value(), "LEASE", 0);
    } else if (!noWait && options.option("TIMEOUT")) {
      timeout = TimeoutArgument.millisArg(call, options.value());
      hasTimeout = true;
    } else {
      throw QueueArguments.unexpected(options.word());
    }
  }

  /** How many more jobs a reply that has {@code taken} may get, by COUNT and PREFETCH. */
  long remaining(int taken) {
    return Math.min(count, Integer.MAX_VALUE) + Math.min(prefetch, Integer.MAX_VALUE) - taken;
  }

  /** The lease of a job of this queue, in milliseconds. */
  long leaseIn(QueueValue queue) {
    return lease < 0 ? queue.options().lease() : lease;
  }

  boolean namesConsumer() {
    return consumer != 0;
  }

  /** The name of the consumer. */
  Slice consumer(Call call) {
    return consumer == 0 ? ofSession.of(call.session()) : call.arg(consumer);
  }

  private static boolean isOption(Call call, int arg) {
    for (KeySpec.Option word : WORDS) {
      if (call.argIs(arg, word.word())) {
        return true;
      }
    }
    return false;
  }
}
