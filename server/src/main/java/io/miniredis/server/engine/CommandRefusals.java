package io.miniredis.server.engine;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.client.UnknownCommandErrors;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the error replies for commands that are rejected before they run. Used by one thread. */
final class CommandRefusals {
  private static final Logger LOG = LoggerFactory.getLogger(CommandRefusals.class);
  private static final int MAX_LOGGED_REPLY = 200;
  static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  private final EventLoopState loop;
  private final Config config;
  private final ErrorStats errors;
  private final WatchedKeys watchedKeys;
  private final MemoryBudget budget;
  private final Function<Slice, String> hints;
  private final ReplyWriter reply;
  private final UnknownCommandErrors unknown = new UnknownCommandErrors();

  CommandRefusals(
      EventLoopState loop,
      Config config,
      ErrorStats errors,
      WatchedKeys watchedKeys,
      MemoryBudget budget,
      Function<Slice, String> hints) {
    this.loop = loop;
    this.config = config;
    this.errors = errors;
    this.watchedKeys = watchedKeys;
    this.budget = budget;

    this.hints = hints;
    this.reply = loop.reply;
  }

  /**
   * Sends the error reply for a command that the connection has discarded because it was too large
   * for the heap.
   */
  void skipped(Session session) {
    long mark = reply.mark();
    refuse(session, budget.error("not enough memory left to read this command"));
    if (session.replyMode() != Session.ReplyMode.ON) {
      session.silence(reply, mark);
    }
  }

  Outcome reject(Session session, CommandTable.Row row, String line) {
    session.endMemoryWait();
    if (row.spec.locks() == CommandSpec.Locks.TRANSACTION) {
      watchedKeys.discard(session);
      refuse(session, ABORTED + (line.startsWith("ERR ") ? line.substring(4) : line));
    } else {
      refuse(session, line);
    }
    loop.stats.rejected(row.id);
    return Outcome.DONE;
  }

  Outcome unknownCommand(Session session, Call call) {
    session.lastCommand(null);
    if (CommandDecoder.isCrossProtocol(call.buffer(), call.offset(0), call.length(0))) {
      unknown.warnOfAttack(session, loop.millis);
      reply.clear(); // drop earlier replies too
      session.closeAfterReply();
      return Outcome.CLOSE;
    }
    refuse(session, UnknownCommandErrors.command(call) + hints.apply(call.arg(0)));
    return Outcome.DONE;
  }

  Outcome unknownSubcommand(Session session, Call call) {
    session.lastCommand(null);
    refuse(session, UnknownCommandErrors.subcommand(call));
    return Outcome.DONE;
  }

  /** Replies with an error to a command that does not run. An open transaction is aborted. */
  void refuse(Session session, String line) {
    reply.error(line);
    errors.count(CommandError.codeOf(line));
    Transaction transaction = session.transactionIfAny();
    if (transaction != null && transaction.isOpen()) {
      transaction.markAborted();
    }
  }

  /**
   * Discards the reply to a command that a replica has sent, and disconnects that replica. Sending
   * the reply would corrupt the replication stream.
   */
  Outcome replyToReplica(Session session, long mark) {
    String text =
        new String(reply.copySince(mark, MAX_LOGGED_REPLY), StandardCharsets.ISO_8859_1)
            .replaceAll("[^ -~]", " ");
    reply.rewind(mark);
    CommandSpec last = session.lastCommand();
    if (text.startsWith("-")) {
      LOG.warn(
          "== CRITICAL == This master is sending an error to its replica: {}",
          config.loggable(text));
    }
    LOG.warn(
        "Replica generated a reply to command '{}', disconnecting it: id={}",
        last == null ? "<unknown>" : last.fullName(),
        session.id());
    session.closeAfterReply();
    return Outcome.CLOSE;
  }
}
