package io.miniredis.server.engine;

import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.client.ClientClusterState;
import io.miniredis.server.engine.client.ClientConnection;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.ClusterRouting.Access;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.HoldReason;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides by its keys whether a command runs on this node of a cluster. Commands pass it twice:
 * before they lock anything, and again under their locks, where the answer cannot change any more.
 * Used by one thread at a time.
 *
 * <p>In a group without slots only the role decides. No error redirects a client there, so the
 * connection is closed after the error: the client then asks for the leader again.
 */
public final class ClusterGate {
  private static final int SEVERAL = -2;
  private static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";
  private static final String SPLIT = "TRYAGAIN Multiple keys request during rehashing of slot";

  private final ClusterRouting cluster;
  private final boolean hasSlots;
  private final PausedCommands pausedCommands;
  private final WatchedKeys watchedKeys;
  private final BlockedClients blockedClients;
  private final SessionRegistry sessionRegistry;
  private final Clock clock;
  private final KeyReader reader;
  private final KeyFinder keys = new KeyFinder();
  private final Arguments queued = new Arguments() {};

  // of the command that was examined last
  private int slot;
  private Access access = Access.READ;
  private boolean usesData;
  private boolean onlyChannels;
  private boolean privileged; // uses channels, or administers the node
  private boolean reachesOthers; // uses channels, or changes the cluster
  private @Nullable CommandSpec changesConfig;
  private boolean queues; // does not run before EXEC
  private boolean fetches; // may block on keys, to take something from them
  private boolean asking;
  private @Nullable CommandSpec unavailable; // needs a later feature version
  private boolean waits;
  private @Nullable CommitBarrier barrier;
  private @Nullable CommitBarrier ofEarlierMessages; // as the current command began
  private boolean checked; // the fields above describe the command that is about to run

  private int scriptSlot; // of the keys that the running script has declared or used

  ClusterGate(
      ClusterRouting cluster,
      PausedCommands pausedCommands,
      WatchedKeys watchedKeys,
      BlockedClients blockedClients,
      SessionRegistry sessionRegistry,
      Clock clock,
      KeyReader reader) {
    this.cluster = cluster;
    hasSlots = cluster.hasSlots();
    this.pausedCommands = pausedCommands;
    this.watchedKeys = watchedKeys;
    this.blockedClients = blockedClients;
    this.sessionRegistry = sessionRegistry;
    this.clock = clock;
    this.reader = reader;
  }

  /**
   * Checks, before any lock is taken, whether this node may run the command. Returns an error or
   * redirection, or null. After null, the caller must call {@link #holds} to find out whether the
   * command must wait.
   */
  @Nullable String refusal(Session session, CommandTable.Row row, Call call) {
    waits = false;
    checked = false;
    if (runsQueued(session, row.spec)) {
      return null; // a redirection of EXEC is not an EXECABORT: the second check replies
    }
    examine(session, row, call);
    String refusal = admit(session);
    waits = ClusterRouting.WAIT.equals(refusal);
    if (refusal == null || waits) {
      checked = true;
      return null;
    }
    endAsking(session);
    return refuse(session, refusal);
  }

  private @Nullable String refuse(Session session, @Nullable String refusal) {
    if (!hasSlots
        && refusal != null
        && (ClusterRouting.READ_ONLY.equals(refusal) || cluster.noMajority().equals(refusal))) {
      session.closeAfterReply();
    }
    return refusal;
  }

  /**
   * Postpones the command that {@link #refusal} has just checked, if it must wait for a leader or a
   * slot's new owner. Returns whether it was postponed.
   */
  boolean holds(Session session) {
    return waits
        && pausedCommands.holdWhile(
            session, HoldReason.CLUSTER, () -> ClusterRouting.WAIT.equals(admit(session)));
  }

  /**
   * Checks again, now that the shards are locked, that this node may run the command.
   *
   * @return null if it may; {@link ClusterRouting#WAIT} if the command is held; else an error line
   */
  @Nullable String refusalUnderLocks(CommandTable.Row row, Call call) {
    Session session = call.session();
    boolean served = call.block().isServed();
    if (!checked || served) {
      examine(session, row, call);
    }
    checked = false;
    asking |= served;
    barrier = null;
    String refusal = served ? routeServed() : admit(session);
    while (ClusterRouting.WAIT.equals(refusal) && !served) {
      waits = true;
      if (holds(session)) {
        return refusal;
      }
      refusal = admit(session);
    }
    if (refusal == null && usesData && access != Access.CHANNEL) {
      barrier = cluster.barrier(); // also for ASK, which reports that a key is missing
      ofEarlierMessages = cluster.deliveryBarrier();
      refusal = refusalByKeys(session, row.spec(), call);
      if (fetches) {
        cluster.workerFetched();
      }
    }
    scriptSlot = slot;
    return refuse(session, refusal);
  }

  /**
   * Checks whether this node may still run a blocked command that was woken, and returns the error
   * line or null. A read on a replica need not wait for an election, since only committed writes
   * wake it.
   */
  private @Nullable String routeServed() {
    String refusal = route();
    return access == Access.STALE_READ && ClusterRouting.WAIT.equals(refusal) ? null : refusal;
  }

  /**
   * Whether blocked clients must stay blocked even if their keys change, because a leadership
   * transfer is about to close their connections.
   */
  boolean holdsBlockedClients() {
    return cluster.drainsWorkers();
  }

  /** The Raft commit that the current command's reply must wait for, or null. */
  @Nullable CommitBarrier barrier() {
    return barrier;
  }

  /** The hash slot to which CLUSTER SLOT-STATS charges the current command; negative if none. */
  int countedSlot() {
    return cluster.countsUsage() ? slot : HashSlot.NONE;
  }

  void countUsage(int slot, long nanos, Arguments args, long replyBytes) {
    cluster.countUsage(slot, nanos, args, replyBytes);
  }

  /**
   * Discards the client's transaction if the command that {@link #refusalUnderLocks} has rejected
   * is EXEC.
   */
  void refused(Session session, CommandSpec spec) {
    if (runsQueued(session, spec)) {
      watchedKeys.discard(session);
    }
  }

  /**
   * Finishes a command: makes its reply wait for the Raft commit {@code barrier}, if any, and
   * expires the client's one-command ASKING flag. If an earlier reply still waits for a deposed
   * leader's commit, that wait remains and will close the connection.
   */
  void ended(Session session, @Nullable CommitBarrier barrier) {
    served(session, barrier);
    endAsking(session);
  }

  /**
   * Holds back the reply to a client that was blocked until the Raft commit {@code barrier} is
   * reached. Does nothing if {@code barrier} is null. The command may have begun while this node
   * was a replica.
   *
   * <p>If messages were held back while the command ran, the reply also waits for their delivery. A
   * subscriber thus gets the keyspace notifications of an acknowledged write before its own next
   * reply, even if it unsubscribes.
   */
  void served(Session session, @Nullable CommitBarrier barrier) {
    if (barrier != null) {
      session.cluster().awaitCommit(barrier);
      CommitBarrier ofMessages = cluster.deliveryBarrier();
      if (ofMessages != null && ofMessages != ofEarlierMessages) {
        session.cluster().extendBarrier(ofMessages);
      }
      ofEarlierMessages = null;
    }
  }

  private static void endAsking(Session session) {
    if (!session.isInTransaction()) {
      session.cluster().countDownAsking();
    }
  }

  /**
   * Checks whether this node may run a command that a script calls. Returns the error line, or null
   * if it may.
   *
   * @param oneSlot whether all keys that the script accesses must be in the same hash slot
   */
  @Nullable String refusalInScript(
      Session session, CommandSpec spec, Arguments args, boolean oneSlot) {
    examine(session, spec, args, spec.is(CommandFlag.WRITE));
    if (access == Access.WRITE && cluster.barrier() == null) {
      return refuse(session, ClusterRouting.READ_ONLY);
    }
    if (unavailable != null) {
      return refusalByVersion();
    }
    if (!hasSlots) {
      return null; // the script itself has passed
    }
    String refusal = route();
    if (refusal == null && access != Access.CHANNEL && slot != scriptSlot) {
      refusal = refusalByKeys(session, spec, args);
    }
    if (refusal != null) {
      return inScript(refusal, spec);
    }
    if (oneSlot && slot >= 0) {
      if (scriptSlot >= 0 && slot != scriptSlot) {
        return "ERR Script attempted to access keys that do not hash to the same slot";
      }
      scriptSlot = slot;
    }
    return null;
  }

  private static String inScript(String refusal, CommandSpec spec) {
    return switch (CommandError.codeOf(refusal)) {
      case "ERR" -> refusal;
      case "CROSSSLOT" ->
          "ERR Command '"
              + spec.fullName()
              + "' in script attempted to access keys that don't hash to the same slot";
      case "TRYAGAIN" ->
          "ERR Unable to execute command '"
              + spec.fullName()
              + "' in script because undeclared keys were accessed during rehashing of the slot";
      case "CLUSTERDOWN" -> "ERR Script attempted to access a key while the cluster is down";
      default -> "ERR Script attempted to access a non local key in a cluster node";
    };
  }

  /**
   * Ends the waits that this node can no longer serve, with a redirection or an error. The caller
   * holds all shard locks.
   *
   * @param waiting for a slot whose new owner is not known yet, returns the error line, or null to
   *     leave its clients blocked
   */
  public void redirectBlocked(IntFunction<@Nullable String> waiting) {
    for (Session session : sessionRegistry.all()) {
      if (session.waiter() instanceof BlockedClient blocked) {
        CommandSpec spec = blocked.command.spec();
        blocked.command.show(queued);
        examine(session, spec, queued, spec.is(CommandFlag.WRITE));
        asking = true;
        boolean mayStay = access == Access.STALE_READ && session.cluster().barrier() == null;
        String refusal = slot >= 0 || mayStay ? route() : null;
        if (ClusterRouting.WAIT.equals(refusal)) {
          refusal = mayStay ? null : waiting.apply(slot);
        }
        if (refusal != null) {
          blockedClients.fail(blocked, refusal);
        }
      }
    }
    queued.forget();
  }

  /**
   * Checks a client's command against this node's slots, role and feature version. Returns null if
   * it may run, {@link ClusterRouting#WAIT} if the node must first catch up, or an error line.
   */
  private @Nullable String admit(Session session) {
    if (changesConfig != null && queues) {
      return "ERR '"
          + changesConfig.fullName()
          + "' cannot be part of a transaction here, since the Raft log orders changes of users and shared settings. Send it on its own";
    }
    if (changesConfig != null && session.slowWork() != null) {
      return null; // only its reply is left
    }
    String refusal = route();
    if (refusal != null && session.closing()) {
      return ClusterRouting.WAIT; // a former leader has dismissed it after this command began
    }
    if (refusal == null) {
      refusal = refusalByVersion();
    }
    if (refusal != null || queues) {
      return refusal;
    }
    String withoutUsers = usesData || reachesOthers ? cluster.refusalWithoutUsers() : null;
    if (withoutUsers != null) {
      return withoutUsers;
    }
    if (fetches && cluster.drainsWorkers()) {
      return ClusterRouting.WAIT;
    }
    if (usesData && access != Access.CHANNEL && cluster.needsReadIndex()) {
      return cluster.refusalOfRead(readRound(session));
    }
    return privileged ? cluster.refusalOfPrivileged() : null;
  }

  private @Nullable String refusalByVersion() {
    return unavailable == null
        ? null
        : FeatureVersion.refusal(
            "'" + unavailable.fullName() + "'",
            unavailable.featureVersion(),
            cluster.featureVersion());
  }

  /**
   * Returns the number of the Raft ReadIndex round that must complete before this command may read,
   * starting a round if needed. A round covers all commands that arrived before it began, so a
   * pipeline waits only once.
   */
  private long readRound(Session session) {
    ClientClusterState state = session.cluster();
    ClientConnection connection = session.clientConnection();
    if (!state.hasReadRound(connection.bytesReceived() - connection.bytesAfterCommand())) {
      long received = connection.bytesReceived();
      state.readRound(cluster.beginRead(), received);
    }
    return state.readRound();
  }

  private @Nullable String route() {
    if (slot == SEVERAL) {
      return CROSS_SLOT;
    }
    return usesData ? cluster.refusal(slot, access, asking) : null;
  }

  private void examine(Session session, CommandTable.Row row, Call call) {
    boolean writes = row.is(CommandFlag.WRITE, call, session.transactionIfAny());
    examine(session, row.spec, call, writes);
  }

  private void examine(Session session, CommandSpec spec, Arguments args, boolean writes) {
    checked = false;
    slot = HashSlot.NONE;
    usesData = writes;
    onlyChannels = !writes;
    privileged = false;
    reachesOthers = false;
    changesConfig = null;
    unavailable = null;
    queues = session.isInTransaction() && !spec.neverQueued;
    asking = session.cluster().isAsking() || (hasSlots && movesKeys(spec));
    if (runsQueued(session, spec)) {
      forEachQueued(session, this::addKeys);
    } else {
      addKeys(spec, args);
    }
    fetches = writes && mayBlock(spec, args);
    if (onlyChannels) {
      access = Access.CHANNEL;
    } else if (writes) {
      access = Access.WRITE;
    } else {
      access = !hasSlots || session.cluster().readOnly() ? Access.STALE_READ : Access.READ;
    }
  }

  /** Whether this call may block. XREAD and XREADGROUP do so only with the option BLOCK. */
  private boolean mayBlock(CommandSpec spec, Arguments args) {
    if (!spec.is(CommandFlag.BLOCKING) || spec.group() != CommandGroup.STREAM) {
      return spec.is(CommandFlag.BLOCKING);
    }
    keys.find(spec, args);
    for (int i = 1; keys.count() > 0 && i < keys.index(0); i++) {
      if (args.argIs(i, "BLOCK")) {
        return true;
      }
    }
    return false;
  }

  private static boolean runsQueued(Session session, CommandSpec spec) {
    return spec.locks() == CommandSpec.Locks.TRANSACTION && session.isInTransaction();
  }

  private void forEachQueued(Session session, BiConsumer<CommandSpec, Arguments> visitor) {
    Transaction transaction = session.transaction();
    for (int i = 0; i < transaction.size(); i++) {
      transaction.command(i).show(queued);
      visitor.accept(transaction.command(i).spec(), queued);
    }
    queued.forget();
  }

  private void addKeys(CommandSpec spec, Arguments args) {
    onlyChannels &= spec.is(CommandFlag.PUBSUB);
    usesData |= spec.usesData(args);
    if (spec.featureVersion() > FeatureVersion.FIRST
        && spec.featureVersion() > cluster.featureVersion()) {
      unavailable = spec;
    }
    if (spec.is(CommandFlag.ADMIN) || spec.is(CommandFlag.PUBSUB)) {
      privileged = true;
      reachesOthers |= spec.is(CommandFlag.PUBSUB) || (spec.group() == CommandGroup.CLUSTER);
    }
    if (spec.changesConfig(args)) {
      changesConfig = spec;
      reachesOthers = true;
    }
    if (spec.singleKey > 0) {
      addKey(args, spec.singleKey);
    } else if (spec.keySpecs.length > 0) {
      keys.find(spec, args);
      for (int i = 0; i < keys.count(); i++) {
        addKey(args, keys.index(i));
      }
      for (int i = 0; i < spec.channels().count(args.argc()); i++) {
        addKey(args, spec.channels().first() + i);
      }
    }
  }

  private void addKey(Arguments args, int index) {
    usesData = true;
    if (hasSlots) {
      int own = HashSlot.of(args.buffer(), args.offset(index), args.length(index));
      slot = slot == HashSlot.NONE || slot == own ? own : SEVERAL;
    }
  }

  /**
   * Whether the command migrates keys. It may run on both the source and the target of a slot, so
   * that keys can also move back.
   */
  private static boolean movesKeys(CommandSpec spec) {
    return spec.is(CommandFlag.ASKING) || spec.name().equals("MIGRATE");
  }

  /**
   * Returns the ASK or TRYAGAIN error for a command whose slot is being migrated and whose keys are
   * not all on this node. Returns null if the command may run here.
   */
  private @Nullable String refusalByKeys(Session session, CommandSpec spec, Arguments args) {
    String ask = cluster.askRedirection(slot);
    if ((ask == null && !cluster.isImporting(slot)) || movesKeys(spec)) {
      return null;
    }
    Map<String, Boolean> exists = new HashMap<>();
    if (runsQueued(session, spec)) {
      forEachQueued(session, (each, its) -> lookUp(each, its, exists));
    } else {
      lookUp(spec, args, exists);
    }
    if (!exists.containsValue(false)) {
      return null;
    }
    boolean split = ask == null ? exists.size() > 1 : exists.containsValue(true);
    return split ? SPLIT : ask;
  }

  private void lookUp(CommandSpec spec, Arguments args, Map<String, Boolean> exists) {
    keys.find(spec, args);
    for (int i = 0; i < keys.count(); i++) {
      Slice key = args.arg(keys.index(i));
      exists.put(key.toString(), reader.exists(key, clock.millis()));
    }
  }
}
