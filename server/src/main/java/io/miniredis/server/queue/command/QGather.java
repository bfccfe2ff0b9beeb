package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.queue.value.ChildOutcome;
import io.miniredis.server.queue.value.CommandOperations;
import io.miniredis.server.queue.value.JobAttribute;
import io.miniredis.server.queue.value.JobChildren;
import io.miniredis.server.queue.value.JobOrigin;
import io.miniredis.server.queue.value.JobParent;
import io.miniredis.server.queue.value.JobState;
import io.miniredis.server.queue.value.JobStep;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueJob;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueOrder;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Puts the children of a leased job, all or none, and suspends the job until none of them is
 * unfinished. They inherit its headers, ignore MAXSIZE, and may use the reserve of a full server.
 *
 * <p>Replies with {@code suspended}, which ends the delivery, or with {@code leased} if there is
 * nothing to wait for, as when a later delivery repeats the command. After Q.RETRY of the dead job,
 * it repeats the children that have failed: it retries dead ones, also from their dead-letter
 * queue, and puts the others again. An obsolete job is released as by Q.SLEEP.
 *
 * <p>Checked in this order: the arguments, the right to put the children (NOPERM), as in Q.STEP,
 * that a repetition has the same children, the type of their queue, that it is not shut down
 * (QUEUESHUTDOWN) and has leases, that it has priorities if one is given, that the children are not
 * in the ordered group of their parent.
 */
final class QGather implements Command {
  private static final int NAME = 3;
  private static final int DELIVERY = 5;
  private static final int INTO = 7;

  /** The heap of a child beyond its texts, or its records in the log. */
  private static final long CHILD_OVERHEAD = 320;

  private static final CommandError TOO_MANY =
      CommandError.of(
          "ERR a step can gather at most "
              + JobChildren.MAX_COUNT
              + " children: let each child gather a part of them");
  private static final CommandError NO_LEASES =
      CommandError.of(
          "ERR the queue of the children has LEASE 0, so they would be done before they have run");
  private static final CommandError DEADLOCK =
      CommandError.of(
          "ERR the children would wait for their parent, which has the turn in the same group");

  static final CommandSpec Q_GATHER =
      CommandSpec.queue(
              "Q.GATHER",
              -10,
              "key id name DELIVERY n INTO destination [GROUP name] [PRIORITY p]"
                  + " VALUES count [payload [payload ...]]")
          .keys(
              KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.UPDATE),
              KeySpec.readWrite(INTO, KeySpec.Use.ACCESS, KeySpec.Use.INSERT))
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.MOVABLEKEYS) // not adjacent
          .followsLinks()
          .docs(
              "0.1.0",
              "O(N) for N children",
              "Enqueues the children of a leased job, and suspends it until they have ended.");

  private final PersistenceWarning warning;

  QGather(PersistenceWarning warning) {
    this.warning = warning;
  }

  /** The indexes of the arguments for the children; 0 for an absent option. */
  private record Children(int group, int priority, int first, int count) {
    static Children parse(Call call) {
      Flows.checkDelivery(call, DELIVERY);
      if (!call.argIs(INTO - 1, "INTO")) {
        throw QueueArguments.unexpected(call.arg(INTO - 1));
      }
      int group = 0;
      int priority = 0;
      OptionReader options = call.options(INTO + 1);
      while (options.hasNext()) {
        if (options.option("GROUP")) {
          group = options.value();
          QueueArguments.id(call, group);
        } else if (options.option("PRIORITY")) {
          priority = options.value();
          QueueArguments.integer(call, priority, "PRIORITY");
        } else if (options.option("VALUES")) {
          int first = options.value() + 1;
          if (call.longArg(first - 1) != call.argc() - first) {
            break;
          }
          if (call.argc() - first > JobChildren.MAX_COUNT) {
            throw TOO_MANY;
          }
          return new Children(group, priority, first, call.argc() - first);
        } else {
          throw QueueArguments.unexpected(options.word());
        }
      }
      throw QMPut.COUNT;
    }
  }

  @Override
  public boolean mayUseReserve(Call call) {
    return true;
  }

  @Override
  public void execute(Call call) {
    Children wanted = Children.parse(call);
    call.permissions().require(Right.PUT_JOBS, call.arg(INTO));
    QueueValue queue = QueueArguments.existing(call);
    QueueJob job = QueueArguments.held(call, queue, 2, DELIVERY);
    JobStep step = job.flow().step(call.arg(NAME));
    long size = step == null ? JobChildren.size(call.length(INTO), wanted.count) : 0;
    Flows.checkStep(call, job, JobStep.Type.GATHER, size);
    JobChildren former = step == null ? null : step.children();
    if (former != null && !job.flow().repeats(former)) {
      call.reply().simple(JobState.LEASED.label());
      return;
    }
    if (Flows.releaseIfObsolete(call, queue, job)) {
      return;
    }
    check(call, queue, job, wanted, former);
    reserve(call, job, wanted);
    long token = call.randomness().generator().nextLong() ^ job.delivery();
    long[] ids = new long[wanted.count];
    if (wanted.count > 0) {
      JobParent parent = new JobParent(call.arg(1), call.arg(2), token);
      putChildren(call, job, wanted, former, parent, ids);
    }
    long check = Flows.nextCheck(call);
    QueueOperations.GATHER.apply(
        call, queue, job, call.arg(NAME), call.arg(INTO), token, ids, check);
    call.reply().simple(job.state().label());
    Flows.settle(call, 1, queue);
    call.changed(1, wanted.count > 0 ? QueueEvents.SUSPEND : QueueEvents.STEP);
  }

  private static void check(
      Call call, QueueValue queue, QueueJob job, Children wanted, @Nullable JobChildren former) {
    if (former != null
        && (former.count() != wanted.count || !call.arg(INTO).contentEquals(former.queue()))) {
      throw CommandError.of(
          "ERR the step "
              + call.arg(NAME)
              + " has gathered "
              + former.count()
              + " children in "
              + Slice.of(former.queue())
              + ", and its retry must name the same: store their payloads in an earlier step");
    }
    QueueValue target = call.find(INTO, QueueValue.TYPE);
    if (target != null && target.isShutDown()) {
      throw QueueErrors.SHUT_DOWN;
    }
    if (target != null && target.options().lease() == 0) {
      throw NO_LEASES;
    }
    if (wanted.priority > 0
        && (target == null || target.options().order() != QueueOrder.PRIORITY)) {
      throw QueueErrors.NO_PRIORITIES;
    }
    Slice group =
        target == queue && wanted.group > 0 && queue.options().ordersGroups()
            ? job.group(new Slice())
            : null;
    if (group != null && group.contentEquals(call.arg(wanted.group))) {
      throw DEADLOCK;
    }
  }

  private static void reserve(Call call, QueueJob job, Children wanted) {
    byte[] headers = job.headers();
    long shared = CHILD_OVERHEAD + (headers == null ? 0 : headers.length);
    call.memory().reserve(wanted.count * (shared + call.length(1) + call.length(2)));
    long group = wanted.group == 0 ? 0 : call.length(wanted.group);
    call.memory().reserveEffects(wanted.count * (shared + 3L * call.length(INTO) + group));
  }

  /** Puts the children that are not done, and notes their ids. */
  private void putChildren(
      Call call,
      QueueJob job,
      Children wanted,
      @Nullable JobChildren former,
      JobParent parent,
      long[] ids) {
    Call other = call.linked(call.arg(INTO).toBytes());
    QueueValue found = Flows.queueOrNull(other);
    QueueValue target = found == null ? QCreate.implicitly(other, warning) : found;
    if (former != null) {
      takeBackLetters(other, target, former);
    }
    long priority = wanted.priority == 0 ? 0 : call.longArg(wanted.priority);
    long now = call.monotonicMillis().now();
    byte[] headers = job.headers();
    for (int i = 0; i < ids.length; i++) {
      if (former != null && former.outcome(i) == ChildOutcome.DONE) {
        continue;
      }
      QueueJob child = former == null ? null : Flows.child(target, parent.queue(), former, i);
      if (child == null) {
        Slice payload = call.arg(wanted.first + i);
        child =
            QueueOperations.PUT.apply(other, target, null, payload, call.time(), 0, priority, now);
        ids[i] = target.lastId();
        if (wanted.group > 0) {
          QueueOperations.ATTRIBUTE.apply(
              other, 1, target, child, JobAttribute.GROUP, call.arg(wanted.group));
        }
        if (headers != null) {
          QueueOperations.ATTRIBUTE.apply(
              other, 1, target, child, JobAttribute.HEADERS, Slice.of(headers));
        }
      } else {
        ids[i] = child.id(call.scratch()).asLong();
        if (child.state() == JobState.DEAD) {
          CommandOperations.retry(other, target, child, null);
        }
      }
    }
    QueueOperations.ADOPT.apply(other, target, parent, ids);
    other.changed(1, QueueEvents.PUT);
  }

  /** Returns failed children from the dead-letter queue, so that they keep their own steps. */
  private static void takeBackLetters(Call call, QueueValue queue, JobChildren children) {
    byte[] key = queue.deadLetterKey();
    Call other = key.length == 0 ? null : call.linked(key);
    QueueValue letters = other == null ? null : Flows.queueOrNull(other);
    if (other == null || letters == null) {
      return;
    }
    for (QueueJob letter : letters.flows().letters(children.token())) {
      JobOrigin origin = letter.origin();
      if (origin != null
          && QRetry.isIdle(letter)
          && call.arg(1).contentEquals(origin.key())
          && queue.find(origin.idOf(letter)) == null
          && DeadLetters.sendBack(other, letters, letter, origin, null)) {
        other.changed(1, QueueEvents.RETRY);
      }
    }
  }
}
