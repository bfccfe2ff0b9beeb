package io.miniredis.server.engine;

import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.KeyEntry;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.bytes.Slice;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the due work of values, such as delayed jobs, shard by shard and in bounded steps. Used by
 * one thread at a time.
 */
final class ValueTimerRunner {
  private static final Logger LOG = LoggerFactory.getLogger(ValueTimerRunner.class);
  private static final int PER_STEP = 500;
  private static final long PAUSE_NANOS = 200_000; // between two steps, for the clients
  private static final long RETRY_NANOS = 20_000_000; // while nothing may change

  private final EventLoopState loop;
  private final BlockedClientRunner blockedClientRunner;
  private final CommandTable commands;
  private final BusyScript busy;
  private final PausedCommands pausedCommands;
  private final TimerQueue timerQueue;
  private final LogStallDetector logStalls;
  private final Session nobody;
  private final IntConsumer fireAfterDowntime;
  private final Shards shards;
  private final ObservedKeys observedKeys;
  private final ServerConditions conditions;
  private final LoadingState loading;
  private final ChangeLog changeLog;
  private final MemoryBudget memory;
  private final Clock clock;
  private final MonotonicMillis monotonicMillis;
  private final Call call;
  private final ReplyWriter reply = new ReplyWriter();
  private final Map<String, Work> works = new HashMap<>();

  private record Work(TimedWork work, CommandSpec spec) {}

  ValueTimerRunner(
      CallParts parts,
      EventLoopState loop,
      CommandTable commands,
      BlockedClientRunner blockedClientRunner,
      BusyScript busy,
      PausedCommands pausedCommands,
      TimerQueue timerQueue,
      LogStallDetector logStalls,
      Session nobody,
      IntConsumer fireAfterDowntime) {
    this.blockedClientRunner = blockedClientRunner;
    this.loop = loop;
    this.busy = busy;
    this.pausedCommands = pausedCommands;
    this.timerQueue = timerQueue;
    this.logStalls = logStalls;
    this.nobody = nobody;
    this.fireAfterDowntime = fireAfterDowntime;
    shards = parts.shards();
    observedKeys = parts.observedKeys();
    conditions = parts.conditions();
    loading = parts.loading();
    changeLog = parts.changeLog();
    memory = parts.memory();
    clock = parts.clock();
    monotonicMillis = parts.monotonicMillis();
    call = new Call(parts, loop, reply, CallMode.INTERNAL);

    this.commands = commands;
  }

  /** Finds the {@link TimedWork} of a value type; null if it has none. */
  private @Nullable Work findWork(String type) {
    CommandTable.Row row = commands.findFirst(each -> hasWork(each, type));
    return row == null ? null : new Work(requireNonNull(row.command().timedWork()), row.spec());
  }

  private static boolean hasWork(CommandTable.Row row, String type) {
    TimedWork work = row.command().timedWork();
    return work != null && work.type().name().equals(type);
  }

  /**
   * Runs the due timers of the values in the shard with this index, and schedules the shard's next
   * timer.
   */
  void fire(int index) {
    Shard shard = shards.at(index);
    long locked = observedKeys.lockToServe(1L << index);
    if (locked == 0) {
      busy.onIdle(() -> fireAfterDowntime.accept(index));
      return;
    }
    try {
      shard.alarm.rearm();
      logStalls.check();
      long nanos = clock.nanos();
      if (conditions.has(ServerConditions.REPLICA)) {
        shard.alarm.fired(); // a new leader sets all timers
      } else if (pausedCommands.isOn()) {
        shard.alarm.fired();
        pausedCommands.onEnd(() -> fireSoon(index));
      } else if (loading.isOn() || conditions.has(ServerConditions.LOG_FULL) || mustWaitForLog()) {
        shard.alarm.fired();
        shard.alarm.scheduleAtNanos(nanos + RETRY_NANOS);
      } else {
        long tick = monotonicMillis.now();
        long next = run(shard, tick, locked);
        shard.alarm.fired();
        if (next > tick) {
          shard.alarm.schedule(next);
        } else {
          shard.alarm.scheduleAtNanos(nanos + PAUSE_NANOS);
        }
      }
    } finally {
      blockedClientRunner.serveAndUnlock(locked);
    }
  }

  /**
   * Looks for a step of the wall clock, and logs it. A queue that is in use does that itself, but
   * an idle one must survive a crash too.
   */
  void recordClockOffset() {
    ClockOffset offset = monotonicMillis.offset();
    offset.measure();
    for (int i = 0; i < shards.count() && offset.isUnrecorded() && mayRecord(); i++) {
      long locked = observedKeys.lockToServe(1L << i);
      if (locked == 0) {
        return;
      }
      try {
        if (mayRecord()) { // the role changes only while all shards are locked
          recordClockOffset(shards.at(i), locked);
        }
      } finally {
        blockedClientRunner.serveAndUnlock(locked);
      }
    }
  }

  /** A replica records its own offset too, for its own append-only file. */
  private boolean mayRecord() {
    return changeLog.hasSeenPinnedValue()
        && conditions.has(ServerConditions.LOGGED)
        && !conditions.followsGroup()
        && !conditions.has(ServerConditions.LOG_FULL)
        && !loading.isOn()
        && !pausedCommands.isOn();
  }

  private void recordClockOffset(Shard shard, long locked) {
    for (int d = 0; d < shard.used(); d++) {
      DatabaseShard k = shard.databaseIfAny(d);
      KeyEntry entry = k == null ? null : k.anyPinned();
      Work work = workFor(entry);
      if (entry != null && work != null) {
        call.beginOnKey(Slice.of(entry.key()), nobody, work.spec, d, loop.readTime(locked));
        try {
          work.work.recordClockOffset(call);
        } finally {
          endCall();
        }
        return;
      }
    }
  }

  private @Nullable Work workFor(@Nullable KeyEntry entry) {
    return entry == null ? null : works.computeIfAbsent(entry.value.type().name(), this::findWork);
  }

  /**
   * Whether the change log is stalled, so that workers cannot renew their leases, or is so far
   * behind that further steps would overrun the heap. Clients' writes wait earlier, so they cannot
   * starve the timers.
   */
  private boolean mustWaitForLog() {
    return logStalls.isStalled()
        || (changeLog.isOverloaded() && memory.room(MemoryPurpose.SPARE) < 0);
  }

  /** Runs a shard's due work from a timer instead of now, since the caller may hold locks. */
  private void fireSoon(int index) {
    timerQueue.add(clock.nanos(), () -> fireAfterDowntime.accept(index));
  }

  private long run(Shard shard, long tick, long locked) {
    int left = PER_STEP;
    long next = Long.MAX_VALUE;
    for (int d = 0; d < shard.used(); d++) {
      DatabaseShard k = shard.databaseIfAny(d);
      if (k != null) {
        while (left > 0 && k.nextDue() <= tick) {
          left -= 1 + runFirst(k, d, left, loop.readTime(locked));
        }
        next = Math.min(next, k.nextDue());
      }
    }
    return next;
  }

  private int runFirst(DatabaseShard k, int database, int max, long millis) {
    KeyEntry entry = k.takeDue(); // now unfiled: endCall() must file it again
    Work work = workFor(entry);
    if (entry == null || work == null) {
      return 0;
    }
    call.beginOnKey(Slice.of(entry.key()), nobody, work.spec, database, millis);
    try {
      return work.work.run(call, max);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      LOG.error("A timer of a {} failed", entry.value.type().name(), e);
      return max;
    } finally {
      endCall();
    }
  }

  private void endCall() {
    call.resized(1); // files the value's timer again
    call.end();
    call.forget();
    reply.clear();
  }
}
