package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.queue.value.steps.ChildOutcome;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Random;

/** Random queues for tests. */
public final class QueueSamples {
  static final RepeatSchedule EVERY = new RepeatSchedule(70, "", false, "", 0);

  private QueueSamples() {}

  /** Creates a queue with approximately this many jobs and arbitrary contents. */
  public static QueueValue random(Random random, int jobs) {
    QueueOrder order = QueueOrder.values()[random.nextInt(3)];
    QueueValue queue = new QueueValue(options(random).with(QueueOption.ORDER, order.ordinal()));
    long now = 1_700_000_000_000L;
    for (int i = 0; i < jobs; i++) {
      now += random.nextInt(3);
      change(queue, "" + i, random, now);
    }
    if (random.nextBoolean()) {
      queue.pauseUntil(0);
      queue.pauseGroup(Slice.of("group0"), now + 90);
      queue.pauseGroup(Slice.of("group3"), 0);
      queue.throttleGroup(Slice.of("group1"), now + 80);
      RepeatingJob repeat = queue.repeats().put(Slice.of("r"), Slice.of("p"), EVERY);
      queue.repeats().next(repeat, now + 70, queue.first(), now + 70, now);
      repeat =
          queue
              .repeats()
              .put(
                  Slice.of("c"),
                  Slice.of("q"),
                  new RepeatSchedule(0, "@daily", true, "reports", -3));
      queue.repeats().next(repeat, now + 7000, null, now + 70, now);
      queue.skip(repeat, 3);
      queue.repeats().end(queue.repeats().put(Slice.of("gone"), Slice.of("p"), EVERY));
    }
    return queue;
  }

  private static QueueOptions options(Random random) {
    QueueOptions options = QueueOptions.DEFAULT;
    for (QueueOption option : QueueOption.values()) {
      if (random.nextBoolean()) {
        options =
            switch (option) {
              case ORDER -> options;
              case DEADLETTER -> options.with(option, Slice.of("letters"));
              case FACTOR -> options.with(option, Double.doubleToRawLongBits(1.5));
              case GROUPLEASED -> options.with(option, random.nextInt(4));
              case GROUPDEAD -> options.with(option, 1);
              case JITTER -> options.with(option, random.nextInt(101));
              default -> options.with(option, 1 + random.nextInt(50_000));
            };
      }
    }
    return options;
  }

  /** Puts a job, and perhaps takes another one and ends, fails or releases it. */
  static void change(QueueValue queue, String name, Random random, long now) {
    long delay = Math.max(0, random.nextInt(300) - 150);
    Slice id = random.nextInt(3) == 0 ? Slice.of("id" + name) : null;
    long priority = queue.options().order() == QueueOrder.PRIORITY ? random.nextInt(5) - 2 : 0;
    long due = delay == 0 ? 0 : now + delay;
    QueueJob job = queue.put(id, Slice.of("payload" + name), priority, due, now, now);
    if (random.nextInt(5) == 0) {
      queue.attribute(job, JobAttribute.EXPIRY, Slice.of("" + (now + 400)));
    }
    if (random.nextInt(4) == 0) {
      queue.attribute(job, JobAttribute.GROUP, Slice.of("group" + random.nextInt(3)));
    }
    if (name.endsWith("7")) {
      queue.history().token(Slice.of("token" + name), Slice.of("receipt"), now + 500);
    }
    if (name.endsWith("5") && id == null) {
      Slice parents = Slice.of("parents");
      queue
          .flows()
          .adopt(
              job,
              new JobParent(
                  parents, Slice.of("p"), 7, parents, 9, Slice.of("g"), 2, random.nextBoolean()),
              1);
    }
    if (name.endsWith("3")) {
      queue.attribute(job, JobAttribute.HEADERS, Slice.of("\0\1a\0\1b"));
    }
    QueueJob first = queue.first();
    if (first != null && random.nextInt(2) == 0) {
      change(queue, first, random, now);
    }
  }

  private static void change(QueueValue queue, QueueJob job, Random random, long now) {
    Slice id = Slice.of(job.id(new Slice()).toBytes());
    queue.deliver(job, queue.consumer(Slice.of("c" + random.nextInt(3)), now), now);
    queue.lease(job, queue.nextDelivery(now), now + 1 + random.nextInt(9999), now);
    switch (random.nextInt(17)) {
      case 0 -> {
        queue.finish(job, JobOutcome.DONE, now);
        queue.done(job, null);
        queue.result(id, Slice.of("result"), now + queue.options().results());
      }
      case 1 -> queue.bury(job);
      case 2 -> queue.release(job);
      case 3 -> queue.delay(job, now + 1 + random.nextInt(99), now);
      case 7 -> queue.progress(job, 50, Slice.of("half of it"));
      case 8 -> queue.failedAttempt(job, now + 3, Slice.of("no"));
      case 4 -> queue.error(job, new byte[] {1, 2, 3});
      case 5 -> queue.extend(job, now + 5, now);
      case 6 -> {
        QueueJob next = queue.put(id, Slice.of("successor"), 0, now + 50, now, now);
        queue.attribute(next, JobAttribute.EXPIRY, Slice.of("" + (now + 900)));
      }
      case 9 -> {
        queue.fail(job, true);
        queue.delay(job, 0, now);
      }
      case 10 ->
          queue
              .flows()
              .store(job, Slice.of("step"), Slice.of("value"), JobStep.Content.RESULT, now);
      case 11 -> queue.flows().sleep(job, Slice.of("sleep"), 60, now + 60, now);
      case 12 -> gather(queue, job, random, now);
      case 13 -> queue.flows().await(job, Slice.of("answer"), now, now + 70, now);
      case 14 -> queue.flows().send(job, Slice.of("early"), Slice.of("yes"), now);
      case 15 ->
          queue
              .flows()
              .defer(
                  job,
                  new DeferredGather(
                      Slice.of("all"),
                      Slice.of("full"),
                      2,
                      5,
                      900,
                      0,
                      new DeferredGather.Timeout(80, List.of(new byte[] {'c'}), 80, 4)),
                  now);
      default -> {}
    }
  }

  /** Lets a job gather two children, of which one ends. It may be cancelled, leaving an orphan. */
  private static void gather(QueueValue queue, QueueJob job, Random random, long now) {
    List<byte[]> queues = List.of(new byte[] {'a'}, new byte[] {'b'});
    JobChildren children =
        new JobChildren(
            queues,
            new short[] {0, 1},
            new long[] {1, 2},
            i -> ChildOutcome.UNFINISHED,
            job.delivery(),
            new long[] {3, 4},
            400);
    queue
        .flows()
        .gather(job, new JobStep(Slice.of("all"), JobStep.Type.GATHER, 0, 80, children), now, now);
    queue.flows().settle(job, 1, ChildOutcome.DONE, new byte[] {4, 2}, now);
    if (random.nextInt(3) == 0) {
      queue.cancel(job);
    }
  }
}
