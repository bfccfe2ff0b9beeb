package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/** The options of Q.RETRY. */
final class QRetryOptions {
  private static final CommandError NEEDS_ALL = CommandError.of("ERR GROUP and ORIGIN need ALL");
  private static final CommandError WAKE =
      CommandError.of("ERR WAKE needs ALL, and takes neither ORIGIN nor FROM");

  final boolean all;
  @Nullable Slice payload;
  @Nullable Slice step;
  @Nullable Slice group;
  @Nullable String origin; // one character per byte
  @Nullable String digest;
  boolean wakes;

  QRetryOptions(Call call) {
    all = call.argIs(2, "ALL");
    OptionReader options = call.options(3);
    while (options.hasNext()) {
      read(call, options);
    }
    if ((payload != null || digest != null) && all) {
      throw CommandError.SYNTAX;
    }
    if (wakes && (!all || origin != null || step != null)) {
      throw WAKE;
    }
    if (group != null || origin != null) {
      if (!all) {
        throw NEEDS_ALL;
      }
      call.requireFeatures(FeatureVersion.JOB_GROUP_LIMITS, group == null ? "ORIGIN" : "GROUP");
    }
  }

  /** Whether a job is of the GROUP and from the ORIGIN, as far as those are given. */
  boolean covers(QueueJob job) {
    JobOrigin its = job.origin();
    if (origin != null && (its == null || !its.queue().equals(origin))) {
      return false;
    }
    Slice name = group == null ? null : job.group(new Slice());
    return group == null || (name != null && name.compare(group) == 0);
  }

  private void read(Call call, OptionReader options) {
    if (payload == null && options.option("PAYLOAD")) {
      payload = call.arg(options.value(), new Slice());
    } else if (step == null && options.option("FROM")) {
      step = call.arg(options.value(), new Slice());
    } else if (group == null && options.option("GROUP")) {
      group = QueueArguments.groupName(call, options.value());
    } else if (origin == null && options.option("ORIGIN")) {
      origin = call.arg(options.value()).toString();
    } else if (digest == null && options.option("IFDEQ")) {
      digest = JobDigest.parse(call, options.value());
    } else if (!wakes && options.accept("WAKE")) {
      wakes = true;
    } else {
      throw CommandError.SYNTAX;
    }
  }
}
