package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.steps.JobStep;

/** The options of Q.FAIL. */
final class QFailOptions {
  /** The delay before the retry in milliseconds; -1 to use the queue's backoff. */
  long delay = -1;

  /** The argument index of the error text; 0 if absent. */
  int error;

  /** The argument index of the failed step's name; 0 if absent. */
  int step;

  boolean dead;
  boolean release;

  /** The argument index of the delivery number; 0 if absent. */
  int delivery;

  private QFailOptions() {}

  static QFailOptions parse(Call call) {
    QFailOptions o = new QFailOptions();
    OptionReader options = call.options(3);
    while (options.hasNext()) {
      if (options.accept("DEAD")) {
        o.dead = true;
      } else if (options.accept("RELEASE")) {
        o.release = true;
      } else if (options.option("DELAY")) {
        o.delay = QueueArguments.millis(call, options.value(), "DELAY", 0);
      } else if (options.option("ERROR")) {
        o.error = options.value();
      } else if (options.option("STEP")) {
        o.step = options.value();
        if (call.length(o.step) == 0 || call.length(o.step) > JobStep.MAX_NAME_LENGTH) {
          throw CommandError.of(
              "ERR the name of a step must have from 1 to " + JobStep.MAX_NAME_LENGTH + " bytes");
        }
      } else if (options.option("DELIVERY")) {
        QueueArguments.integer(call, options.value(), "DELIVERY");
        o.delivery = options.value();
      } else {
        throw QueueArguments.unexpected(options.word());
      }
    }
    if (o.release && (o.dead || o.error > 0)) {
      throw QueueErrors.RELEASE;
    }
    if (o.release && o.step > 0) {
      throw QueueArguments.unexpected(call.arg(o.step - 1));
    }
    return o;
  }
}
