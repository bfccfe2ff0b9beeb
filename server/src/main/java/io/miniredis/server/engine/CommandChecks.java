package io.miniredis.server.engine;

import io.miniredis.server.acl.Denial;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.HoldReason;
import io.miniredis.server.engine.client.LongScriptScheduler;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.TrackingState;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.CommandAdmission;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryCredit;
import io.miniredis.server.engine.memory.MemoryLimiter;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryWaits;
import io.miniredis.server.engine.memory.UnitMemory;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.MonitorClients;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import io.miniredis.server.pubsub.PubSub;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks every command before it runs or is queued: arity, authentication, ACL, memory and the
 * state of the server and client. No command repeats these checks. Used by one thread.
 */
public final class CommandChecks {
  private static final String NO_PASSWORD_YET = "NOAUTH Authentication required.";
  private static final String NOT_IN_TRANSACTION = "ERR Command not allowed inside a transaction";
  private static final String CHANGED_MEANWHILE =
      "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC"
          + " call. This command is no longer allowed for the following reason: ";

  private final MemoryCredit credit;
  private final CommandAdmission admission;
  private final UnitMemory unit;
  private final Users users;
  private final AccessControl access;
  private final BusyScript busy;
  private final WriteRefusal writeRefusal;
  private final PausedCommands pausedCommands;
  private final MemoryWaits memoryWaits;
  private final ClientSideCaching clientSideCaching;
  private final Supplier<ClusterGate> gateFactory;
  private final ServerConditions conditions;
  private final LoadingState loading;
  private final MemoryBudget budget;
  private final ChangeLog changes;
  private final PubSub pubsub;
  private final MonitorClients monitorClients;
  private final PermissionCheck permissionCheck = new PermissionCheck();
  private @Nullable ClusterGate gate;

  CommandChecks(
      CallParts parts,
      MemoryLimiter memory,
      Users users,
      AccessControl access,
      BusyScript busy,
      WriteRefusal writeRefusal,
      PausedCommands pausedCommands,
      ClientSideCaching clientSideCaching,
      Supplier<ClusterGate> gateFactory) {
    credit = memory.credit();
    admission = memory.admission();
    unit = memory.unit();
    this.users = users;
    this.access = access;
    this.busy = busy;
    this.writeRefusal = writeRefusal;
    this.pausedCommands = pausedCommands;
    memoryWaits = memory.waits();
    this.clientSideCaching = clientSideCaching;
    this.gateFactory = gateFactory;
    conditions = parts.conditions();
    loading = parts.loading();
    pubsub = parts.pubsub();
    monitorClients = parts.monitorClients();
    budget = parts.memory();
    changes = parts.changeLog();
  }

  /**
   * Triggers pending client-side caching invalidations before a command: trims the tracking table
   * and, for a tracking client, runs key eviction and flushes broadcasts. Returns whether there may
   * be messages to deliver ahead of the command's reply.
   */
  boolean collectInvalidations(Session session) {
    boolean tableFull = clientSideCaching.isOverLimit();
    if (tableFull) {
      clientSideCaching.evict();
    }
    TrackingState tracking = session.tracking();
    if (tracking == null) {
      return tableFull;
    }
    credit.evictIfOverLimit();
    if (tracking.mode().broadcast()) {
      clientSideCaching.broadcastChangesOfOtherLoops(session);
    }
    return true;
  }

  /** Returns the error line for a command that is refused, or null if it may run. */
  @Nullable String refusal(Session session, CommandTable.Row row, Call call) {
    CommandSpec spec = row.spec();
    if (!spec.acceptsCount(call.argc())) {
      return CommandError.arity(spec).line();
    }
    ClusterGate slots = gate();
    if (session.slowWork() != null && spec.changesConfig(call) && slots != null) {
      // Its change is committed, and may have revoked this very client. The gate lets it pass, but
      // must see it: its second check would otherwise judge the last command of another client.
      return slots.refusal(session, row, call);
    }
    if (!session.authenticated() && !spec.is(CommandFlag.NO_AUTH) && users.needPassword()) {
      return NO_PASSWORD_YET;
    }
    boolean queueing = session.isInTransaction();
    if (queueing && spec.is(CommandFlag.NO_MULTI)) {
      return NOT_IN_TRANSACTION;
    }
    User user = session.user();
    if (!user.isUnlimited()) {
      Denial denial = denial(session, row, call, queueing ? "multi" : "toplevel");
      if (denial != null) {
        return "NOPERM " + denial.describe(user, spec.fullName());
      }
    }
    String redirection = slots == null ? null : slots.refusal(session, row, call);
    if (redirection != null) {
      return redirection;
    }
    if (loading.isOn() && !allHave(CommandFlag.LOADING, session, spec, call)) {
      return LoadingState.REPLY;
    }
    if (busy.isOn() && !spec.is(CommandFlag.ALLOW_BUSY) && session.slowWork() == null) {
      return busy.reply(); // the dispatcher holds a resumed command instead
    }
    if (credit.isExhausted()
        && row.is(CommandFlag.DENYOOM, call, session.transactionIfAny())
        && (queueing || !row.command().mayUseReserve(call) || budget.room(MemoryPurpose.STEP) < 0)
        && session.slowWork() == null) { // a resumed command was admitted when it began
      return budget.excessError();
    }
    if (budget.disk().isTooLarge(bytesToLog(session, spec, call)) && mayWrite(session, row, call)) {
      return budget.disk().tooLargeError();
    }
    if (queueing
        && !spec.neverQueued
        && !admission.admitQueued(spec, call, session.transaction().argumentBytes())) {
      return budget.outOfHeapError();
    }
    if (budget.isCache() && isUnit(session, spec) && mayWrite(session, row, call)) {
      long request = queueing ? session.transaction().requestBytes() : call.bytes();
      unit.evictFor(request, spec, call);
    }
    String noWrites = writeRefusal.line();
    if (noWrites == null && writesOnlyOnMaster(session, spec)) {
      noWrites = writeRefusal.lineOfRole(true);
    }
    if (noWrites != null
        && ((spec.refusedOnMisconf && writeRefusal.isDiskFailing())
            || row.is(CommandFlag.WRITE, call, session.transactionIfAny()))) {
      return noWrites;
    }
    String noReads = writeRefusal.lineForReads();
    if (noReads != null && !allHave(CommandFlag.STALE, session, spec, call)) {
      return noReads;
    }
    String noKeys = spec.readOnly ? writeRefusal.lineForKeys() : null;
    if (noKeys != null && !spec.is(CommandFlag.STALE, call)) {
      return noKeys;
    }
    if (session.subscriptions() != null && session.isListening() && !spec.allowedToListeners()) {
      return "ERR Can't execute '"
          + spec.fullName()
          + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in"
          + " this context";
    }
    if ((session.isMonitor() || session.feed() != null) && MonitorClients.isForbidden(spec)) {
      return "ERR Replica can't interact with the keyspace";
    }
    return null;
  }

  private static boolean writesOnlyOnMaster(Session session, CommandSpec spec) {
    return spec.locks() == CommandSpec.Locks.TRANSACTION && session.isInTransaction()
        ? session.transaction().writesOnlyOnMaster()
        : spec.writesOnlyOnMaster();
  }

  /** Whether a command has a flag, and for EXEC, whether all queued commands have it too. */
  private static boolean allHave(CommandFlag flag, Session session, CommandSpec spec, Call call) {
    return spec.is(flag, call)
        && (spec.locks() != CommandSpec.Locks.TRANSACTION
            || !session.isInTransaction()
            || session.transaction().allAre(flag));
  }

  /**
   * Holds a command back during CLIENT PAUSE, or while messages or changes arrive faster than event
   * loops or the disk can handle them. Returns false if the command may run.
   */
  boolean isHeldBack(Session session, CommandTable.Row row, Call call) {
    if (session.feed() != null || row.spec.isTestCommand()) {
      return false; // the acknowledgements of a replica; the commands that end a pause or an outage
    }

    return (gate != null && gate.holds(session))
        || (pausedCommands.isOn() && pausedCommands.hold(session, row.spec, row.flags(call)))
        || (session.canWait() && isHeldByBackpressure(session, row, call));
  }

  private boolean isHeldByBackpressure(Session session, CommandTable.Row row, Call call) {

    return ((row.spec.publishes || monitorClients.isOn())
            && pubsub.isOverloaded()
            && pausedCommands.holdWhile(session, HoldReason.MESSAGES, pubsub::isOverloaded))
        || (changes.isOverloaded()
            && mayWrite(session, row, call)
            && pausedCommands.holdWhile(session, HoldReason.CHANGE_LOG, changes::isOverloaded))
        || isHeldByDisk(session, row, call)
        || (conditions.has(ServerConditions.SNAPSHOT_LAGS)
            && mayWrite(session, row, call)
            && isHeldBySnapshot(session, row.spec));
  }

  private boolean isHeldByDisk(Session session, CommandTable.Row row, Call call) {
    long bytes = bytesToLog(session, row.spec, call);
    return (bytes >= DiskQuota.LARGE || conditions.has(ServerConditions.LOG_FULL))
        && (!session.isInTransaction() || row.spec.neverQueued)
        && mayWrite(session, row, call)
        && pausedCommands.holdWhile(
            session, HoldReason.CHANGE_LOG, () -> budget.disk().lacksRoomFor(bytes));
  }

  /**
   * Estimates the bytes that a write adds to the change log, as the size of its arguments. For
   * EXEC, it uses those of the queued commands.
   */
  private static long bytesToLog(Session session, CommandSpec spec, Call call) {
    return spec.locks() == CommandSpec.Locks.TRANSACTION && session.isInTransaction()
        ? session.transaction().argumentBytes()
        : call.bytes();
  }

  /**
   * Whether a script or transaction must wait for a snapshot that is short of memory. That is
   * decided before it starts, since it may change any key and cannot wait halfway.
   */
  private boolean isHeldBySnapshot(Session session, CommandSpec spec) {
    return memoryWaits.holdsForSnapshot(session)
        || (isUnit(session, spec) && memoryWaits.holdsForCopy(session, budget.stored()));
  }

  /** Whether a command runs a transaction or script now, rather than being queued. */
  private static boolean isUnit(Session session, CommandSpec spec) {
    return session.isInTransaction()
        ? spec.locks() == CommandSpec.Locks.TRANSACTION
        : spec.runsScripts;
  }

  /**
   * Whether a command may change data: itself, by its script, or by the transaction that it runs.
   */
  public static boolean mayWrite(Session session, CommandTable.Row row, Call call) {
    Transaction transaction = session.transactionIfAny();
    return row.is(CommandFlag.WRITE, call, transaction)
        || (LongScriptScheduler.mayRunLong(row.spec(), session)
            && row.is(CommandFlag.MAY_REPLICATE, call, transaction));
  }

  /**
   * Repeats the ACL check when a queued command runs, as rules may have changed. Returns the error
   * line, or null.
   */
  @Nullable String refusalOfQueued(Session session, CommandTable.Row row, Arguments args) {
    Denial denial = denial(session, row, args, "multi");
    if (denial == null) {
      return null;
    }
    return CHANGED_MEANWHILE
        + switch (denial.reason()) {
          case COMMAND -> "no permission to execute the command or subcommand";
          case KEY -> "no permission to touch the specified keys";
          case CHANNEL -> "no permission to access one of the channels used as arguments";
        };
  }

  /**
   * Repeats the checks of ACL and role when a blocked client's command runs again. Returns the
   * error line, or null.
   */
  @Nullable String refusalOfServed(Session session, CommandTable.Row row, Arguments args) {
    Denial denial = denial(session, row, args, "toplevel");
    if (denial != null) {
      return "NOPERM " + denial.describe(session.user(), row.spec().fullName());
    }
    return row.spec.writes ? writeRefusal.lineOfRole(row.spec.writesOnlyOnMaster()) : null;
  }

  /**
   * Returns the ACL denial of a command, or null. A denial is logged.
   *
   * @param context toplevel, multi or lua
   */
  @Nullable Denial denial(Session session, CommandTable.Row row, Arguments args, String context) {
    Denial denial = permissionCheck.check(session.user(), row, args);
    if (denial != null) {
      access.denied(session, denial, row.spec(), args, context);
    }
    return denial;
  }

  /** The check of role and hash slots; null on a single server. */
  @Nullable ClusterGate gate() {
    if (gate == null && conditions.has(ServerConditions.RAFT_LOG)) {
      gate = gateFactory.get();
    }
    return gate;
  }
}
