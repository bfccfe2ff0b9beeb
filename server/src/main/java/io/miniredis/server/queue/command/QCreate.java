package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import java.util.Locale;

/**
 * Creates a queue and replies OK. Options that are not named have the defaults of {@link
 * QueueOption}. A queue that a put has created gets these options; one that Q.CREATE has created
 * must have the named ones already, so that a program can create its queues at each start.
 *
 * <p>NX restores a queue that the server may have lost, and undoes no change: the reply is nil if
 * Q.CREATE has created the queue already, and one that a put has created keeps what Q.ALTER has
 * set.
 *
 * <p>Checked in this order: the options in their order, the key's type, that an existing queue is
 * not shut down with no job left to deliver (QUEUESHUTDOWN), that it has the options, or else the
 * rights for a new DEADLETTER or IDLE (NOPERM).
 */
final class QCreate implements Command {
  /** The options of Q.CREATE and Q.ALTER. */
  static final String OPTIONS =
      "[MAXSIZE n] [ORDER <FIFO | LIFO | PRIORITY>] [LEASE ms] [MAXDELIVERIES n] [DEADLETTER key]"
          + " [DEDUP ms] [BACKOFF ms] [FACTOR f] [MAX ms] [RESULTS ms] [TIMELIMIT ms] [MAXLEASED n] [DEADAGE ms] [MAXDEAD n] [IDLE ms]"
          + " [RATE n] [RATEWINDOW ms] [GROUPRATE n] [GROUPWINDOW ms]"
          + " [HISTORYBYTES n] [JITTER percent]"
          + " [GROUPLEASED n] [GROUPDEAD <SKIP | HOLD>] [GROUPSIZE n] [GROUPACTIVE n] [COSTRATE n]";

  static final CommandSpec Q_CREATE =
      CommandSpec.queue("Q.CREATE", -2, "key " + OPTIONS + " [NX]")
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.INSERT),
              KeySpec.readWrite(2, KeySpec.Use.INSERT).afterKeyword("DEADLETTER"))
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .docs("0.1.0", "O(1)", "Creates a queue.");

  @Override
  public void execute(Call call) {
    boolean ifMissing = call.argc() % 2 == 1 && call.argIs(call.argc() - 1, "NX");
    int end = ifMissing ? call.argc() - 1 : call.argc();
    QueueOptions options = QueueArguments.options(call, end, QueueOptions.DEFAULT);
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (ifMissing && queue != null && (!queue.isImplicit() || queue.isShutDown())) {
      call.reply().nil();
      return;
    }
    if (queue != null) {
      QueueArguments.checkNotClosed(queue);
    }
    if (queue == null) {
      CommandOperations.create(
          call, null, QueueArguments.permitted(call, QueueOptions.DEFAULT, options));
      call.changed(1, QueueEvents.CREATE);
    } else if (queue.isImplicit()) {
      QueueOptions wanted = ifMissing ? queue.options().withDefaultsFrom(options) : options;
      CommandOperations.create(
          call, queue, QueueArguments.permitted(call, queue.options(), wanted));
      call.changed(1, QueueEvents.CREATE);
    } else {
      checkEqual(queue.options(), QueueArguments.options(call, end, queue.options()));
    }
    call.reply().simple("OK");
  }

  /** Creates a queue with the default options, for a put to a key that does not exist. */
  static QueueValue implicitly(Call call) {
    return call.findOrCreate(1, QueueValue.TYPE);
  }

  private static void checkEqual(QueueOptions present, QueueOptions wanted) {
    QueueOption option = present.firstDifference(wanted);
    if (option != null) {
      throw CommandError.of(
          String.format(
              Locale.ROOT,
              "ERR the queue exists with %s %s, not %s: use Q.ALTER to change it",
              option,
              present.text(option),
              wanted.text(option)));
    }
  }
}
