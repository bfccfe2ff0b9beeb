package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.queue.cron.InvalidCronException;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatingJob;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The commands for repeating jobs. */
final class QueueRepeats {
  private static final int FIRST_OPTION = 5;

  private QueueRepeats() {}

  static final CommandSpec Q_REPEAT =
      CommandSpec.queue(
              "Q.REPEAT",
              -6,
              "key name <EVERY ms | CRON expression [ZONE zone]> [MISSED <SKIP | RUN>]"
                  + " [GROUP name] [PRIORITY p] [NX] payload")
          .insertsInto(1)
          .denyOom()
          .docs("0.1.0", "O(1)", "Enqueues a job on a schedule.");

  /**
   * Schedules a repeating job: at a fixed interval, for the first time after one interval, or at
   * the times of a {@link CronExpression}, in UTC or another time zone. The queue is created if
   * absent. Replies OK. An existing name is replaced; if nothing about it is new, or only MISSED,
   * its time stays as it is.
   *
   * <p>While the job of the last time is neither done nor dead, none is put; if it waits for a
   * retry, it runs at once instead. A full queue gets its job all the same.
   *
   * <p>After downtime, MISSED RUN puts one job for all times that have passed. MISSED SKIP puts it
   * only if the latest of them is at most ten minutes ago. Without MISSED, a new schedule gets RUN,
   * and an existing one keeps its rule.
   *
   * <p>NX restores a repeating job that the server may have lost, and undoes no change: the reply
   * is nil if the name exists, or if Q.UNREPEAT or Q.SHUTDOWN has removed it.
   *
   * <p>Checked in this order: the right to put jobs (NOPERM), the name, the options in their order,
   * the feature version, the key's type, that new names are UTF-8, that the queue is not shut down
   * (QUEUESHUTDOWN), that it has priorities if one is given.
   */
  static void repeat(Call call) {
    call.permissions().require(Right.PUT_JOBS, call.arg(1));
    QueueArguments.id(call, 2);
    int end = call.argc() - 1;
    boolean ifMissing = (end - FIRST_OPTION) % 2 == 1 && call.argIs(end - 1, "NX");
    Request request = request(call, ifMissing ? end - 1 : end);
    RepeatSchedule schedule = request.schedule;
    QueueOperations.REPEAT.requireFeatures(call, schedule);
    QueueValue present = call.find(1, QueueValue.TYPE);
    NewNames.checkSchedule(present, call.arg(2));
    NewNames.checkGroup(present, schedule.groupName());
    QueueValue queue = call.findOrCreate(1, QueueValue.TYPE);
    Slice name = call.arg(2);
    RepeatingJob old = queue.repeats().find(name);
    if (ifMissing && (old != null || queue.repeats().wasRemoved(name) || queue.isShutDown())) {
      call.reply().nil();
      return;
    }
    if (queue.isShutDown()) {
      throw QueueErrors.SHUT_DOWN;
    }
    if (schedule.priority() != 0 && queue.options().order() != QueueOrder.PRIORITY) {
      throw QueueErrors.NO_PRIORITIES;
    }
    Slice payload = call.arg(call.argc() - 1);
    if (old != null && !request.hasMissed) {
      schedule = schedule.withRunsMissed(old.schedule().runsMissed());
    }
    if (old == null
        || !old.schedule().withRunsMissed(schedule.runsMissed()).equals(schedule)
        || !old.payload(call.scratch()).contentEquals(payload)) {
      RepeatScheduler.start(
          call, queue, name, payload, schedule, old == null ? null : old.pending());
      call.changed(1, QueueEvents.REPEAT);
    } else if (!old.schedule().equals(schedule)) {
      RepeatScheduler.replaceKeepingTime(call, queue, old, schedule);
      call.changed(1, QueueEvents.REPEAT);
    }
    call.reply().simple("OK");
  }

  /** The schedule that Q.REPEAT gives a new name, and whether the client has sent MISSED. */
  private record Request(RepeatSchedule schedule, boolean hasMissed) {}

  /**
   * Parses EVERY or CRON, and the options that follow it up to argument index {@code end},
   * exclusive.
   */
  private static Request request(Call call, int end) {
    long every = 0;
    String cron = "";
    if (call.argIs(3, "EVERY")) {
      every = QueueArguments.millis(call, 4, "EVERY", 1);
    } else if (call.argIs(3, "CRON")) {
      cron = call.arg(4).toString();
      try {
        CronExpression.of(cron);
      } catch (InvalidCronException e) {
        throw QueueErrors.cron(call.arg(2), e);
      }
    } else {
      throw QueueArguments.unexpected(call.arg(3));
    }
    boolean hasZone = false;
    boolean hasMissed = false;
    boolean runsMissed = true;
    String group = "";
    long priority = 0;
    for (int i = FIRST_OPTION; i < end; i += 2) {
      if (i + 1 == end) {
        throw QueueArguments.unexpected(call.arg(i));
      } else if (call.argIs(i, "ZONE") && every == 0 && !hasZone) {
        hasZone = true;
        cron = CronExpression.in(call.arg(i + 1).toString(), cron);
        if (CronExpression.parse(cron) == null) {
          throw QueueErrors.ZONE;
        }
      } else if (call.argIs(i, "GROUP")) {
        group = QueueArguments.id(call, i + 1).toString();
      } else if (call.argIs(i, "PRIORITY")) {
        priority = QueueArguments.integer(call, i + 1, "PRIORITY");
      } else if (call.argIs(i, "MISSED")) {
        hasMissed = true;
        runsMissed = call.argIs(i + 1, "RUN");
        if (!runsMissed && !call.argIs(i + 1, "SKIP")) {
          throw QueueErrors.MISSED;
        }
      } else {
        throw QueueArguments.unexpected(call.arg(i));
      }
    }
    return new Request(new RepeatSchedule(every, cron, runsMissed, group, priority), hasMissed);
  }

  static final CommandSpec Q_REPEATS =
      CommandSpec.queue("Q.REPEATS", 2, "key")
          .reads(1)
          .docs("0.1.0", "O(N) for N of them", "Lists the repeating jobs of a queue.");

  /**
   * Replies with the repeating jobs of a queue, in no defined order: an array of maps, each of
   * name, every (milliseconds, or nil), cron and zone (or nil), missed, payload, next (milliseconds
   * since the epoch), pending (the id of the job that was put last and is neither done nor dead, or
   * nil), skipped (the number of times at which no job was run), and group and priority if they are
   * set. Empty if the key does not exist.
   *
   * <p>Checked: the key's type.
   */
  static void list(Call call) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    List<RepeatingJob> repeats = new ArrayList<>();
    if (queue != null) {
      queue.repeats().forEach(repeats::add);
    }
    repeats.sort(Comparator.comparing(job -> job.name(new Slice()), Slice::compare));
    call.reply().array(repeats.size());
    repeats.forEach(repeat -> write(call, repeat));
  }

  private static void write(Call call, RepeatingJob repeat) {
    Slice text = call.scratch();
    RepeatSchedule schedule = repeat.schedule();
    boolean byCron = schedule.every() == 0;
    ReplyMap map = new ReplyMap(call.reply());
    map.put("name", repeat.name(text));
    if (byCron) {
      map.key("every").nil();
      map.put("cron", CronExpression.withoutZone(schedule.cron()));
      map.put("zone", CronExpression.zone(schedule.cron()));
    } else {
      map.put("every", schedule.every());
      map.key("cron").nil();
      map.key("zone").nil();
    }
    map.put("missed", schedule.runsMissed() ? "run" : "skip");
    map.put("payload", repeat.payload(text));
    map.put("next", byCron ? repeat.at() : call.monotonicMillis().toEpochMillis(repeat.at()));
    QueueJob pending = repeat.pending();
    map.put("pending", pending == null ? null : pending.id(text));
    map.put("skipped", repeat.skipped());
    if (!schedule.group().isEmpty()) {
      map.put("group", schedule.groupName());
    }
    if (schedule.priority() != 0) {
      map.put("priority", schedule.priority());
    }
    map.end();
  }

  static final CommandSpec Q_TRIGGER =
      CommandSpec.queue("Q.TRIGGER", 3, "key name")
          .updates(1)
          .denyOom()
          .fast()
          .docs("0.1.0", "O(1)", "Runs a repeating job now.");

  /**
   * Runs a repeating job now, and replies with the id of its job. The schedule stays as it is. As
   * at a scheduled time, runs never overlap: a previous job that waits for its retry becomes ready
   * instead, and while it is ready or running, the reply is 0 and nothing is put.
   *
   * <p>Checked in this order: the right to put jobs (NOPERM), that the queue exists (NOQUEUE) and
   * is one, the name, that there is room for the payload (OOM).
   */
  static void trigger(Call call) {
    call.permissions().require(Right.PUT_JOBS, call.arg(1));
    QueueValue queue = QueueArguments.existing(call);
    RepeatingJob repeat = queue.repeats().find(call.arg(2));
    if (repeat == null) {
      throw QueueErrors.NO_REPEAT;
    }
    QueueJob job = repeat.pending();
    if (job == null) {
      int bytes = repeat.payload(call.scratch()).length();
      call.memory().reserve(bytes, 0, bytes);
      job = RepeatScheduler.put(call, queue, repeat);

      RepeatScheduler.schedule(call, queue, repeat, repeat.at(), job);
      call.changed(1, QueueEvents.PUT);
    } else if (job.awaitsRetry()) {
      QueueTimedWork.endDelay(call, queue, job);
    } else {
      call.reply().integer(0);
      return;
    }
    JobReply.bulk(call.reply(), job.id(call.scratch()));
  }

  static final CommandSpec Q_UNREPEAT =
      CommandSpec.queue("Q.UNREPEAT", 3, "key name")
          .deletesFrom(1)
          .fast()
          .docs("0.1.0", "O(1)", "Deletes a repeating job.");

  /**
   * Deletes a repeating job, and replies with 1; 0 if there is none of that name. A job that was
   * already put stays in the queue.
   *
   * <p>Checked: the key's type.
   */
  static void end(Call call) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    RepeatingJob repeat = queue == null ? null : queue.repeats().find(call.arg(2));
    if (queue == null || repeat == null) {
      call.reply().integer(0);
      return;
    }
    CommandOperations.unrepeat(call, queue, repeat);
    call.reply().integer(1);
    call.changed(1, QueueEvents.UNREPEAT);
  }
}
