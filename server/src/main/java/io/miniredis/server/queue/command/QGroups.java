package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.command.shared.ScanArguments;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.queue.value.options.GroupOption;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists the job groups of a queue in steps, as SCAN lists keys: replies with the cursor of the next
 * step, and a {@linkplain #describe map} for each group that this one has found. MATCH is a glob
 * pattern for the name, and WAITSFOR selects the groups that wait for that reason. ALTERED selects
 * those with settings. COUNT (100) is the number of groups that a step looks at.
 *
 * <p>Checked in this order: the cursor, the options in their order, the key's type.
 */
final class QGroups implements Command {
  private static final int COUNT = 100;
  private static final WaitReason[] REASONS = WaitReason.ofGroups().toArray(WaitReason[]::new);
  private static final String CHOICE =
      Arrays.stream(REASONS).map(WaitReason::name).collect(Collectors.joining(" | ", "<", ">"));
  private static final CommandError REASON =
      CommandError.of("ERR WAITSFOR must be one of " + WaitReason.ofGroups());

  static final CommandSpec Q_GROUPS =
      CommandSpec.queue(
              "Q.GROUPS",
              -3,
              "key cursor [MATCH pattern] [WAITSFOR " + CHOICE + "] [ALTERED] [COUNT count]")
          .reads(1)
          .followsLinks()
          .docs(
              "0.1.0",
              "O(1) for a step, O(N) for all of N groups",
              "Lists the job groups of a queue, and why they wait.");

  @Override
  public void execute(Call call) {
    long cursor = ScanArguments.cursor(call, 2);
    Step step = new Step(call);
    QueueValue queue = call.find(1, QueueValue.TYPE);
    long next = queue == null ? 0 : step.take(queue, cursor);
    call.reply().array(2);
    call.reply().bulk(ScanArguments.text(next));
    call.reply().array(step.found.size());
    if (queue != null) {
      step.found.forEach(group -> describe(call, queue, group.name(new Slice()), group));
    }
  }

  /**
   * Writes a group as a map: name, the number of jobs in each state, paused, and next-age, the
   * milliseconds since the put of its next ready job or -1. {@link #describeLimits} and {@link
   * #describeWait} add to that, and a pause with an end adds resumes-in.
   *
   * @param group null if there is none of that name
   */
  static void describe(Call call, QueueValue queue, Slice name, @Nullable JobGroup group) {
    ReplyMap map = new ReplyMap(call.reply());
    map.put("name", name);
    for (JobState state : JobState.values()) {
      map.put(state.label(), group == null ? 0 : group.count(state));
    }
    map.put("paused", group != null && group.isPaused() ? 1 : 0);
    QueueJob first = group == null ? null : group.firstReady();
    map.put("next-age", first == null ? -1 : QueueArguments.age(call, first));
    map.put("retrying", group == null ? 0 : group.retrying());
    map.put("full", queue.fitsGroup(name, 1) ? 0 : 1);
    if (group != null) {
      describeLimits(map, group);
      describeWait(map, queue, group, waitsFor(call, queue, group));
      if (group.pauseEnd() != 0) {
        map.put("resumes-in", Math.max(0, group.pauseEnd() - call.monotonicMillis().now()));
      }
    }
    map.end();
  }

  /** Writes the number of active jobs if GROUPACTIVE applies, and the group's own settings. */
  private static void describeLimits(ReplyMap map, JobGroup group) {
    if (group.limitsActive()) {
      map.put("active", group.activeJobs());
    }
    for (GroupOption option : GroupOption.values()) {
      if (group.settings().has(option)) {
        map.put(option.name().toLowerCase(Locale.ROOT), group.settings().own(option));
      }
    }
  }

  private static @Nullable WaitReason waitsFor(Call call, QueueValue queue, JobGroup group) {
    QueueJob next = group.offered();
    return next != null && FlowAdmission.holdsBack(call, queue, next)
        ? WaitReason.MEMORY
        : group.waitsFor(queue.options());
  }

  /**
   * Writes why a group or its job waits ({@code waits-for}), and the id of the job that blocks it
   * ({@code blocked-by}). Each field is omitted if it does not apply.
   */
  static void describeWait(
      ReplyMap map, QueueValue queue, @Nullable JobGroup group, @Nullable WaitReason reason) {
    if (reason != null) {
      map.put("waits-for", reason.label());
    }
    QueueJob blocker = group == null ? null : group.blocker(queue.options());
    if (blocker != null) {
      map.put("blocked-by", blocker.id(new Slice()));
    }
  }

  /** One iteration of the scan: its filters, and the groups that have matched. */
  private static final class Step {
    private final Call call;
    private final List<JobGroup> found = new ArrayList<>();
    private final Slice text = new Slice();
    private @Nullable Slice pattern;
    private @Nullable WaitReason reason;
    private boolean onlyAltered;
    private long workLeft = COUNT;

    Step(Call call) {
      this.call = call;
      OptionReader options = call.options(3);
      while (options.hasNext()) {
        if (options.option("MATCH")) {
          pattern = Slice.of(call.arg(options.value()).toBytes());
        } else if (options.option("WAITSFOR")) {
          reason = call.arg(options.value()).oneOf(REASONS);
          if (reason == null) {
            throw REASON;
          }
        } else if (options.accept("ALTERED")) {
          onlyAltered = true;
        } else if (options.option("COUNT")) {
          workLeft = QueueArguments.within(call, options.value(), 1, Integer.MAX_VALUE);
        } else {
          throw QueueArguments.unexpected(options.word());
        }
      }
    }

    long take(QueueValue queue, long cursor) {
      long next = cursor;
      do {
        next = queue.scanGroups(next, group -> visit(queue, group));
      } while (next != 0 && --workLeft > 0);
      return next;
    }

    private void visit(QueueValue queue, JobGroup group) {
      workLeft--;
      if (!(onlyAltered && group.settings().isEmpty())
          && (reason == null || waitsFor(call, queue, group) == reason)
          && (pattern == null || GlobPattern.matches(pattern, group.name(text)))) {
        found.add(group);
      }
    }
  }
}
