package io.miniredis.server.command.queue;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.queue.QueueJob;
import io.miniredis.server.value.queue.QueueValue;

/**
 * Puts several jobs into a queue, all or none, and replies with their ids. It blocks until there is
 * room for all, as Q.PUT does, and later producers wait after it. A batch larger than MAXSIZE is an
 * error at once (QUEUEFULL).
 *
 * <p>Checked in this order: the options in their order, the number of payloads, whether the queue
 * was deleted while the client waited (NOQUEUE), the key's type, that it is not shut down
 * (QUEUESHUTDOWN), that it has priorities if one is given, that the batch is not larger than
 * MAXSIZE, that there is room.
 */
final class QMPut implements Command {
  static final CommandError COUNT =
      CommandError.of("ERR VALUES must be followed by a count and exactly that many payloads");

  private final PersistenceWarning warning;

  QMPut(PersistenceWarning warning) {
    this.warning = warning;
  }

  static final CommandSpec Q_MPUT =
      CommandSpec.queue(
              "Q.MPUT",
              -5,
              "key [PRIORITY p] [DELAY ms] [GROUP name] [TTL ms]"
                  + " [HEADER name value [HEADER name value ...]] [TIMEOUT ms | NOWAIT] VALUES n"
                  + " payload [payload ...]")
          .insertsInto(1)
          .flags(CommandFlag.DENYOOM, CommandFlag.BLOCKING)
          .docs(
              "1.0.0",
              "O(N) for N jobs, O(N log M) in a queue of M jobs with priorities",
              "Enqueues several jobs atomically; blocks until there is room for all.");

  @Override
  public void execute(Call call) {
    QPutOptions options = QPutOptions.parse(call, 2, true);
    int first = options.values + 1;
    int n = call.argc() - first;
    if (call.longArg(options.values) != n || n == 0) {
      throw COUNT;
    }
    if (call.block().isValueLost()) {
      throw QueueErrors.GONE;
    }
    QueueValue queue = call.find(1, QueueValue.TYPE);
    options.check(queue);
    if (queue != null && queue.options().maxSize() > 0 && n > queue.options().maxSize()) {
      throw QueueErrors.BATCH_TOO_LARGE;
    }
    if (options.waits(call, queue, n)) {
      return;
    }
    options.reserveHeaders(call, n);
    QueueValue target = queue == null ? QCreate.implicitly(call, warning) : queue;
    long now = call.monotonicMillis().now();
    long due = options.due(call);
    call.reply().array(n);
    Slice id = call.scratch();
    for (int i = 0; i < n; i++) {
      QueueJob job = target.put(null, call.arg(first + i), options.priority, due, now, call.time());
      options.finish(call, target, job, due);
      job.id(id);
      call.reply(id);
    }
    call.changed(1, QueueEvents.PUT);
  }
}
