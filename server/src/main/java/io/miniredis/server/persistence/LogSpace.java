package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.space.DiskAccount;
import io.miniredis.server.engine.space.DiskRoom;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.engine.space.LastSnapshot;
import io.miniredis.server.engine.space.SnapshotSize;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.DiskReserve;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the append-only file of a single server within its disk, by the same {@link DiskAccount} as
 * a member's log. It measures in the background, because asking the file system may hang.
 *
 * <p>The log comes before the snapshot. Each is written beside its predecessor, so both fit only
 * while the data takes less than a quarter of the space that the cache of waiting jobs leaves.
 * Beyond that, save points are skipped, and the snapshot counts as free space: the next rewrite
 * removes it.
 */
final class LogSpace {
  private static final Logger LOG = LoggerFactory.getLogger(LogSpace.class);

  // The time between measurements: while there is plenty of space, and else while nothing changes.
  private static final long AMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The pause after a rewrite that has failed. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int COPIES = 4;
  private static final int MIB = 1 << 20;

  private final Persistence persistence;
  private final AppendOnlyLog log;
  private final Engine engine;
  private final Disk disk;
  private final DiskQuota quota;
  private final DiskAccount account;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private final DrainDetector drain = new DrainDetector();
  private volatile long begunOnDisk;
  private volatile SnapshotSize begun = new SnapshotSize(0, 0, 0);
  private volatile SnapshotSize last = begun;
  private volatile boolean skipsSnapshots;
  private volatile boolean mayRemoveSnapshot = true;
  private volatile boolean isLimiting;
  private volatile boolean wasAmple;
  private volatile long measuredNanos;
  private volatile long measuredOffset = -1;

  LogSpace(Persistence persistence, AppendOnlyLog log) {
    this.persistence = persistence;
    this.log = log;
    engine = persistence.engine;
    disk = persistence.disk();
    quota = engine.memory().disk();
    account =
        new DiskAccount(
            engine.memory(),
            engine.writeRefusal(),
            engine.pausedCommands(),
            engine.ticker()::nanos);
  }

  /** Whether there is no room for a snapshot beside the log. */
  boolean skipsSnapshots() {
    return skipsSnapshots;
  }

  /** Keeps the snapshot of the start, which this server has neither loaded nor written. */
  void keepSnapshot() {
    mayRemoveSnapshot = false;
  }

  /** Notes the size of the data at the moment of a base. */
  void baseBegins() {
    begun = new SnapshotSize(quota.logged(), 0, dataBytes());
    begunOnDisk = jobsOnDisk();
  }

  void baseWritten() {
    last = new SnapshotSize(begun.offset(), log.aof.baseSize(), begun.dataBytes());
    drain.restart(begunOnDisk, engine.ticker().nanos());
    measureNow();
  }

  /** Continues from the files that the start has loaded. */
  void resumed() {
    long base = log.aof.baseSize();
    last = new SnapshotSize(quota.logged() - (log.aof.size() - base), base, dataBytes());
    // The server may have stopped between a drain and its rewrite.
    drain.restart(Math.max(0, base - engine.memory().hardLimit()), engine.ticker().nanos());
    measureNow();
  }

  private long jobsOnDisk() {
    return engine.memory().backlog().cache().recordBytes();
  }

  /** Whether most of the log is a backlog that has left the disk. Must be asked regularly. */
  boolean hasDrained() {
    return drain.hasDrained(jobsOnDisk(), engine.ticker().nanos())
        && log.rewritesByItself()
        && log.aof.size() > 2 * dataBytes();
  }

  private long dataBytes() {
    return engine.memory().storedAnywhere() - engine.memory().startup();
  }

  /** Whether a copy of a file fits beside the log. */
  boolean fits(Path file) throws IOException {
    Path directory = log.aof.directory();
    return !disk.hasKnownSize(directory)
        || disk.usableBytes(directory) > disk.sizeIfAny(file) + MIB;
  }

  /** Starts a measurement if one is due. */
  void tick() {
    long age = engine.ticker().nanos() - measuredNanos;
    boolean isDue =
        quota.isSpent()
            || (wasAmple
                ? age >= AMPLE_NANOS
                : age >= IDLE_NANOS || quota.logged() != measuredOffset);
    if ((log.isWhole() ? isDue : isLimiting) && measuring.compareAndSet(false, true)) {
      try {
        engine.scheduler().background("mini-redis-disk").execute(() -> measure(true));
      } catch (OutOfMemoryError e) { // no more threads
        measuring.set(false);
        throw e;
      }
    }
  }

  private void measureNow() {
    if (measuring.compareAndSet(false, true)) {
      measure(false);
    }
  }

  /**
   * @param mayWait whether the caller has the time to fill the reserve
   */
  private void measure(boolean mayWait) {
    try {
      long logged = quota.logged();
      var usage = new DiskAccount.Usage(logged, engine.memory().storedAnywhere(), logged);
      isLimiting = log.isWhole() && disk.hasKnownSize(log.aof.directory());
      if (isLimiting) {
        limit(usage, mayWait ? log.aof.reserve().refill() : log.aof.reserve().size());
      } else {
        account.apply(Grant.unlimited(false), usage, false);
        engine.memory().backlog().fitInto(BacklogLimiter.Volume.UNLIMITED);
        skipsSnapshots = false;
        wasAmple = true;
      }
      measuredOffset = logged;
    } catch (IOException e) {
      LOG.debug("The disk cannot be measured", e);
    } finally {
      measuredNanos = engine.ticker().nanos();
      measuring.set(false);
    }
  }

  private void limit(DiskAccount.Usage usage, long reserved) throws IOException {
    PersistenceJobs jobs = persistence.jobs;
    PersistenceJobs.Kind job = jobs.current();
    SnapshotSize base = last;
    AppendOnlyFile.Sizes sizes = log.aof.sizes(job == PersistenceJobs.Kind.REWRITE);
    long usable = disk.usableBytes(log.aof.directory());
    long passing =
        sizes.passing() + sizeBesideLog(TemporarySnapshots.of(log.known.ownFile), usable);
    long free = usable + passing - (DiskReserve.BYTES - reserved);
    long snapshot = sizeBesideLog(log.known.ownFile, usable);
    DiskRoom room = roomWith(free, sizes, base, usage);
    if (job == PersistenceJobs.Kind.NONE && jobs.current() == job) { // no file is half replaced
      decideOnSnapshots(room, snapshot);
    }
    long limit = Long.MAX_VALUE;
    if (snapshot > 0 && isSnapshotRemovable()) {
      limit = free - room.space().margin();
      room = roomWith(free + snapshot, sizes, base, usage);
    }

    account.limitCache(room, limit, List.of());
    boolean isFull = account.updateFull(room, false, false);
    if (isFull != quota.isFull()) {
      report(isFull, room);
    }
    long bytes = room.allowance(log.aof.pending(), isFull);
    boolean needsSnapshotsRoom = limit != Long.MAX_VALUE && Math.min(bytes, limit) <= 0;
    var grant =
        new Grant(
            Math.min(bytes, limit),
            room.largestWrite(isFull),
            isFull,
            !isFull || room.reserveForJobs() > 0);
    long waited = account.apply(grant, usage, room.isExhausted() && !needsSnapshotsRoom);
    wasAmple = !isFull && room.space().hasAmpleSpace();

    LastSnapshot since = account.progressSince(base, 0, usage, job == PersistenceJobs.Kind.REWRITE);
    if (!persistence.lifecycle.state().runsJobs() || engine.loading().isOn()) {
      return;
    }
    if (log.rewritesByItself()
        && room.needsSnapshot(since, room.isExhausted() ? -1 : waited, isFull, false)
        && (!persistence.saveStatus.lastRewriteFailed() || since.ageNanos() > RETRY_NANOS)) {
      jobs.start(PersistenceJobs.Kind.REWRITE, log::rewrite);
    } else if (needsSnapshotsRoom) {
      jobs.start(PersistenceJobs.Kind.UPKEEP, this::takeFromSnapshot);
    }
  }

  private DiskRoom roomWith(
      long free, AppendOnlyFile.Sizes sizes, SnapshotSize base, DiskAccount.Usage usage) {
    long reserve = DiskReserve.BYTES - DiskReserve.LAST_BYTES;
    DiskRoom room =
        account.estimate(new DiskSpace(free, reserve, sizes.changes(), sizes.base()), base, usage);
    if (log.rewritesByItself()) {
      return room;
    }
    // Nothing will free the space of the changes, nor correct the estimate.
    long most = room.mostBytes();
    return new DiskRoom(
        new DiskSpace(free, reserve, 0, Math.min(most, sizes.base())),
        most,
        most,
        room.cacheGrowth());
  }

  private void report(boolean isFull, DiskRoom room) {
    if (isFull) {
      LOG.warn(
          "The disk of {} has no room for more data: {} MiB are free for the append-only file and its"
              + " next rewrite of up to {} MiB. Writes that add data are refused. Free or add disk"
              + " space, or delete keys",
          log.aof.directory(),
          Math.max(0, room.space().free()) / MIB,
          room.mostBytes() / MIB);
    } else {
      LOG.info("The disk of {} has room again, and all writes are accepted", log.aof.directory());
    }
  }

  // ---- the snapshot

  /** The size of a file, if it takes space from the log that is worth the look at its volume. */
  private long sizeBesideLog(Path file, long usable) throws IOException {
    long bytes = disk.sizeIfAny(file);
    return bytes > usable / 100 && sharesVolume(file) ? bytes : 0;
  }

  private boolean sharesVolume(Path file) throws IOException {
    return disk.shareVolume(file.resolveSibling(""), log.aof.directory());
  }

  /**
   * @param snapshot the bytes that the present one takes
   */
  private void decideOnSnapshots(DiskRoom room, long snapshot) throws IOException {
    DiskSpace space = room.space();
    long data = room.likelyBytes() + (skipsSnapshots ? space.margin() / 2 : 0);
    long ours = space.capacity() + snapshot - room.cacheGrowth();
    var afterBoth =
        new DiskRoom(new DiskSpace(ours - 2 * data, space.reserve(), 0, data), data, data, 0);
    boolean lacksRoom =
        data > (ours + DiskReserve.BYTES) / COPIES
            || afterBoth.isFull(true)
            || (snapshot > 0 && !room.mayFitSnapshot());
    boolean skips =
        lacksRoom
            && !engine.config().get(Settings.SAVE).isEmpty()
            && sharesVolume(persistence.file());
    if (skips && !skipsSnapshots) {
      LOG.warn(
          "Skipping save points, because the disk has no room for {} beside the append-only file,"
              + " which has all data. To keep both, the data ({} MiB) must take less than a quarter"
              + " of the volume{}: add disk space",
          persistence.file(),
          room.likelyBytes() / MIB,
          engine.memory().backlog().cache().isInUse() ? ", or a sixth with jobs on disk" : "");
    } else if (!skips && skipsSnapshots) {
      LOG.info("Save points are no longer skipped");
    }
    skipsSnapshots = skips;
  }

  private boolean isSnapshotRemovable() {
    return mayRemoveSnapshot
        && log.displacesSnapshots()
        && !Files.isSymbolicLink(log.known.ownFile)
        && log.known.coversOwnFile();
  }

  /** Removes the snapshot if the log has displaced it. The caller has reserved a job. */
  void takeFromSnapshot() {
    Path file = log.known.ownFile;
    try {
      if (isSnapshotRemovable() && log.keepsAllWrites() && sharesVolume(file)) {
        disk.delete(file);
        LOG.warn("Removed {} to make room for the append-only file, which has all its data", file);
      }
    } catch (IOException e) {
      mayRemoveSnapshot = false;
      LOG.warn("The snapshot cannot be removed to make room: {}", FileErrors.describe(e));
    }
  }

  /** Notes that this server has written the snapshot. */
  void snapshotSaved() {
    mayRemoveSnapshot = true;
  }
}
