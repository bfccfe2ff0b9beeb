package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.OptionReader;

/** The option COST or COSTS of a put, or of one INTO clause of a gather. */
final class JobCosts {
  private static final CommandError COUNT =
      CommandError.of("ERR COSTS must be followed by a count and one cost for each payload");

  private int ofAll; // 0 if absent
  private int list; // the argument index of the count of COSTS; 0 if absent

  void clear() {
    ofAll = 0;
    list = 0;
  }

  /**
   * Reads the next option if it is one of these, and returns whether it was.
   *
   * @param batch whether COSTS is allowed
   */
  boolean accept(Call call, OptionReader options, boolean batch) {
    if (list == 0 && options.option("COST")) {
      ofAll = QueueArguments.positive(call, options.value(), "COST");
    } else if (batch && !isGiven() && options.option("COSTS")) {
      list = options.value();
      for (int i = QueueArguments.skipList(call, options, COUNT); i > 0; i--) {
        QueueArguments.positive(call, list + i, "COST");
      }
    } else {
      return false;
    }
    call.requireFeatures(FeatureVersion.GROUP_SHARES, "COST");
    return true;
  }

  boolean isGiven() {
    return ofAll != 0 || list != 0;
  }

  void checkCount(Call call, int jobs) {
    if (list != 0 && call.longArg(list) != jobs) {
      throw COUNT;
    }
  }

  /** The cost of the job at an index, from 0. */
  int of(Call call, int index) {
    return list == 0 ? Math.max(1, ofAll) : (int) call.longArg(list + 1 + index);
  }
}
