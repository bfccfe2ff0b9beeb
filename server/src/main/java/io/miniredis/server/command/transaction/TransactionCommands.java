package io.miniredis.server.command.transaction;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import java.util.List;

/** The transaction commands. */
public final class TransactionCommands {
  private static final CommandError WITHOUT_MULTI = CommandError.of("ERR DISCARD without MULTI");
  private static final CommandError EXEC_WITHOUT_MULTI = CommandError.of("ERR EXEC without MULTI");
  private static final CommandError FLAWED =
      CommandError.of("EXECABORT Transaction discarded because of previous errors.");
  private static final CommandError NO_ROOM =
      CommandError.of(
          "EXECABORT Transaction discarded because of: OOM not enough memory left to replicate it");
  private static final CommandError NESTED = CommandError.of("ERR MULTI calls can not be nested");
  private static final CommandError INSIDE_MULTI =
      CommandError.of("ERR WATCH inside MULTI is not allowed");

  private final WatchedKeys watchedKeys;
  private final CurrentMode cluster;

  private TransactionCommands(WatchedKeys watchedKeys, CurrentMode cluster) {
    this.cluster = cluster;
    this.watchedKeys = watchedKeys;
  }

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    TransactionCommands transactionCommands =
        new TransactionCommands(engine.watchedKeys(), server.cluster());
    return List.of(
        command(DISCARD, transactionCommands::discard),
        command(EXEC, transactionCommands::exec),
        command(MULTI, TransactionCommands::multi),
        command(UNWATCH, transactionCommands::unwatch),
        command(WATCH, TransactionCommands::watch));
  }

  static final CommandSpec DISCARD =
      CommandSpec.transactions("DISCARD", 1, "")
          .flags(CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NOSCRIPT)
          .anytime()
          .neverQueued()
          .perConnection()
          .docs(
              "2.0.0",
              "O(N) where N is the number of queued commands",
              "Ends a transaction without executing its commands.");

  /** Ends the transaction without executing its commands, and unwatches all keys. */
  void discard(Call call) {
    if (!call.session().isInTransaction()) {
      throw WITHOUT_MULTI;
    }
    watchedKeys.discard(call.session());
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec EXEC =
      CommandSpec.transactions("EXEC", 1, "")
          .flags(CommandFlag.NOSCRIPT, CommandFlag.SKIP_SLOWLOG)
          .anytime()
          .publishes()
          .locks(CommandSpec.Locks.TRANSACTION)
          .neverQueued()
          .perConnection()
          .docs(
              "1.2.0", "Depends on the queued commands", "Executes the commands of a transaction.");

  /**
   * Executes the queued commands of the transaction in isolation, and replies with an array of
   * their replies. A failing command does not stop the others. Ends the transaction and unwatches
   * all keys.
   *
   * <p>Checked in this order: that MULTI was called; that every command could be queued (else
   * EXECABORT); that no watched key has changed or expired (else a nil array, and no command runs);
   * in a group, that the heap has room to replicate it (else EXECABORT).
   */
  void exec(Call call) {
    if (!call.session().isInTransaction()) {
      throw EXEC_WITHOUT_MULTI;
    }
    Transaction transaction = call.session().transaction();
    try {
      boolean changed = call.transaction().watchedChanged();
      watchedKeys.unwatch(call.session());
      if (transaction.isAborted()) {
        throw FLAWED;
      }
      if (changed) {
        call.reply().nilArray();
        return;
      }
      if (cluster.get().hasLog() && transaction.anyIs(CommandFlag.WRITE)) {
        reserveEffects(call, transaction);
      }
      call.transaction().runQueued();
    } finally {
      transaction.end();
    }
  }

  private static void reserveEffects(Call call, Transaction transaction) {
    try {
      call.memory().reserveEffects(transaction.argumentBytes());
    } catch (CommandError e) {
      throw NO_ROOM;
    }
  }

  static final CommandSpec MULTI =
      CommandSpec.transactions("MULTI", 1, "")
          .flags(CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NOSCRIPT)
          .anytime()
          .neverQueued()
          .perConnection()
          .docs("1.2.0", "O(1)", "Begins a transaction.");

  /**
   * Begins a transaction: commands are checked and queued until EXEC.
   *
   * <p>MULTI in a transaction is an error that does not end it.
   */
  static void multi(Call call) {
    if (call.session().isInTransaction()) {
      throw NESTED;
    }
    call.session().transaction().begin();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec UNWATCH =
      CommandSpec.transactions("UNWATCH", 1, "")
          .flags(CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NOSCRIPT)
          .anytime()
          .perConnection()
          .docs("2.2.0", "O(N) where N is the number of watched keys", "Unwatches all keys.");

  /** Unwatches all keys. */
  void unwatch(Call call) {
    watchedKeys.unwatch(call.session());
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec WATCH =
      CommandSpec.transactions("WATCH", -2, "key [key ...]")
          .flags(CommandFlag.ALLOW_BUSY, CommandFlag.FAST, CommandFlag.NOSCRIPT)
          .anytime()
          .keys(KeySpec.readOnly(1).range(-1, 1, 0))
          .neverQueued()
          .perConnection()
          .docs(
              "2.2.0",
              "O(1) for each key",
              "Watches keys: if one changes, the next transaction is not executed.");

  /**
   * Watches keys: if any of them is changed, created, deleted or expires before the next EXEC, that
   * EXEC executes nothing.
   *
   * <p>WATCH in a transaction is an error that does not end it.
   */
  static void watch(Call call) {
    if (call.session().isInTransaction()) {
      throw INSIDE_MULTI;
    }
    call.memory().admitClientState(Transaction.WATCH_BYTES);
    for (int i = 1; i < call.argc(); i++) {
      call.transaction().watch(i);
    }
    call.reply().simple(SharedReplies.OK);
  }
}
