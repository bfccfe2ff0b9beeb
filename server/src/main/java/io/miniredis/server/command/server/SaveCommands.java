package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.JobStart;
import io.miniredis.server.persistence.Persistence;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Commands that write snapshots and rewrite the append-only file. */
final class SaveCommands {
  static final CommandError ALREADY = CommandError.of("ERR Background save already in progress");
  private static final CommandError FAILED = CommandError.of("ERR");
  private static final CommandError OCCUPIED =
      CommandError.of(
          "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE"
              + " in order to schedule a BGSAVE whenever possible.");
  private static final CommandError BGREWRITEAOF_ALREADY =
      CommandError.of("ERR Background append only file rewriting already in progress");

  private final Persistence persistence;

  SaveCommands(Persistence persistence) {
    this.persistence = persistence;
  }

  static final CommandSpec SAVE =
      CommandSpec.server("SAVE", 1, "")
          .usesData()
          .flags(
              CommandFlag.ADMIN,
              CommandFlag.NO_ASYNC_LOADING,
              CommandFlag.NO_MULTI,
              CommandFlag.NOSCRIPT)
          .docs("1.0.0", "O(N) for N bytes of data", "Writes a snapshot, and waits for it.");

  /**
   * Writes a snapshot, and replies after the fsync. Other clients are served meanwhile. It waits
   * for a rewrite of the append-only file. A server with a snapshot in progress replies with an
   * error.
   */
  void save(Call call) {
    persistence.requireSaveTarget();
    if (persistence.info().isSaving() && !call.isResumed() && persistence.cleanup() == null) {
      throw ALREADY;
    }
    if (!call.offload(persistence::saveWhenIdle)) {
      throw FAILED;
    }
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec BGSAVE =
      CommandSpec.server("BGSAVE", -1, "[SCHEDULE]")
          .usesData()
          .flags(CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING, CommandFlag.NOSCRIPT)
          .docs("1.0.0", "O(1)", "Writes a snapshot in the background.");

  /**
   * Starts a snapshot in the background. It has no write that follows the reply. In a transaction,
   * and with SCHEDULE during a rewrite of the append-only file, the snapshot is scheduled for
   * later.
   */
  void saveInBackground(Call call) {
    boolean schedules = call.argc() == 2 && call.argIs(1, "SCHEDULE");
    if (call.argc() > 1 && !schedules) {
      throw CommandError.SYNTAX;
    }
    persistence.requireSaveTarget();
    switch (call.isNested() ? persistence.saveLater() : startSave(call, schedules)) {
      case STARTED -> call.reply().simple("Background saving started");
      case SCHEDULED -> call.reply().simple("Background saving scheduled");
      case ALREADY_RUNNING -> throw ALREADY;
      case OTHER_JOB_RUNNING -> throw OCCUPIED;
    }
  }

  /** Starts the job, and suspends the command until the job's thread has begun the snapshot. */
  private JobStart startSave(Call call, boolean schedules) {
    if (!call.isResumed()) {
      awaitCleanup(call);
    } else if (call.<Object>offloaded() instanceof JobStart started) {
      return started; // otherwise, it has only waited for the cleanup
    }
    CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
    JobStart start = persistence.saveInBackground(schedules, begun);
    if (start == JobStart.STARTED) {
      Executor onceBegun =
          task -> {
            var unused = begun.thenRun(task);
          };
      throw call.suspend(() -> start, onceBegun, null);
    }
    return start;
  }

  static final CommandSpec BGREWRITEAOF =
      CommandSpec.server("BGREWRITEAOF", 1, "")
          .usesData()
          .flags(CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING, CommandFlag.NOSCRIPT)
          .docs("1.0.0", "O(1)", "Rewrites the append-only file in the background.");

  /**
   * Starts a rewrite of the append-only file in the background. In a transaction, and while a
   * snapshot is written, the rewrite is scheduled for later. A member of a group replies with an
   * error.
   */
  void rewriteInBackground(Call call) {
    awaitCleanup(call);
    JobStart begun = persistence.rewriteInBackground(call.isNested());
    if (begun == JobStart.ALREADY_RUNNING) {
      throw BGREWRITEAOF_ALREADY;
    }
    call.reply()
        .simple(
            "Background append only file rewriting "
                + (begun == JobStart.STARTED ? "started" : "scheduled"));
  }

  /** Redis stops a job before it replies, so a client does not expect to meet that job again. */
  private void awaitCleanup(Call call) {
    CompletableFuture<?> cleanup = persistence.cleanup();
    if (call.isResumed()) {
      call.offloaded();
    } else if (cleanup != null && !call.isNested()) {
      call.offload(cleanup::join);
    }
  }
}
