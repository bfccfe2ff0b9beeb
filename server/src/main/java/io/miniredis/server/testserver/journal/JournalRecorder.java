package io.miniredis.server.testserver.journal;

import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testserver.journal.RecordedCommand.Origin;
import io.miniredis.server.testserver.usage.ClientUsage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the commands of a server's clients in a {@link CommandJournal}.
 *
 * <p>A command is recorded once, when it arrives. Its reply is added before the client can read it:
 * at once, when a blocked or held command ends, or when EXEC runs a queued one. The server's own
 * commands, TEST.* and the acknowledgements of replicas, are not recorded.
 *
 * <p>The commands of a {@link Handshake} are marked, unless they fail.
 */
public final class JournalRecorder implements CommandListener {
  static final String QUEUED = "QUEUED";

  /** A recorded command that lacks its reply. */
  private record Pending(
      CommandJournal.Slot slot, @Nullable CommandSpec spec, boolean hadSecrets, boolean isProbe) {}

  /** The pending commands of a client. */
  private static final class ClientState {
    volatile @Nullable Pending current; // another thread may serve a blocked client
    final Queue<Pending> queued = new ArrayDeque<>();
    String name = "";
    boolean failedByFault; // the current command has its reply
    boolean queuedHadSecrets; // so the reply of EXEC has them too
  }

  private final String runId;
  private final CommandTable commands;
  private final CommandJournal journal;
  private final ClientUsage usage;
  private final JournalSecrets secrets = new JournalSecrets(this::specOf);
  private final Map<Session, ClientState> clients = new ConcurrentHashMap<>();

  public JournalRecorder(
      String runId, CommandTable commands, CommandJournal journal, ClientUsage usage) {
    this.usage = usage;
    this.runId = runId;
    this.commands = commands;
    this.journal = journal;
  }

  /** The command or subcommand that arguments call; null if it is unknown. */
  private @Nullable CommandSpec specOf(Arguments args) {
    CommandTable.Row row = commands.find(args);
    return row == null ? null : row.spec();
  }

  private static boolean records(Session session) {
    return session.id() != 0 && !session.clientConnection().isConsole();
  }

  @Override
  public void arrived(Session session, Arguments args) {
    if (!records(session) || session.feed() != null) {
      return;
    }
    ClientState client = clients.computeIfAbsent(session, s -> new ClientState());
    if (client.current != null) {
      return; // it was held, and arrives again
    }
    CommandSpec spec = specOf(args);
    if (spec != null && spec.isTestCommand()) {
      return;
    }
    if (spec != null
        && spec.group() != CommandGroup.CONNECTION
        && spec.group() != CommandGroup.SERVER) {
      usage.sentDataCommand();
    }
    boolean queueing = session.isInTransaction() && (spec == null || !spec.neverQueued);
    if (!session.isInTransaction()) {
      client.queued.clear();
    }
    client.current =
        add(
            session,
            queueing ? Origin.TRANSACTION : Origin.CLIENT,
            args,
            Handshake.includes(session, spec, args));
  }

  /** Records a command that a fault keeps from the server. */
  public void lostByFault(Session session, Arguments args) {
    if (records(session)) {
      arrived(session, args);
      Pending command = requireNonNull(requireNonNull(clients.get(session)).current);
      journal.answer(command.slot, null, true);
    }
  }

  /** Records a command that a fault answers in place of the server. */
  public void failedByFault(Session session, Arguments args, String error) {
    if (records(session)) {
      arrived(session, args);
      ClientState client = requireNonNull(clients.get(session));
      answer(requireNonNull(client.current), ReplySummary.ERROR + error, true);
      client.failedByFault = true;
    }
  }

  @Override
  public void replied(Session session, ReplyWriter reply, long mark) {
    if (records(session)) {
      replied(session, summary(reply, mark));
    }
  }

  @Override
  public void replied(Session session, DetachedReply reply) {
    if (!records(session)) {
      return;
    }
    ByteBuffer start = ByteBuffer.allocate((int) Math.min(reply.size(), ReplySummary.MAX_BYTES));
    for (ByteBuffer chunk : reply.chunks()) {
      start.put(chunk.slice(chunk.position(), Math.min(chunk.remaining(), start.remaining())));
    }
    replied(session, ReplySummary.of(start.array()));
  }

  private void replied(Session session, String reply) {
    ClientState client = clients.get(session);
    Pending command = client == null ? null : client.current;
    if (client == null || command == null) {
      return;
    }
    if (!client.failedByFault && !reply.isEmpty()) {
      answer(command, client.queuedHadSecrets ? RecordedCommand.REDACTED : reply);
    }
    if (session.isInTransaction() && reply.equals(QUEUED)) {
      client.queued.add(command);
    }
    if (!session.name().equals(client.name)) {
      client.name = session.name();
      journal.addClientName(client.name);
    }
    client.failedByFault = false;
    client.queuedHadSecrets = false;
    client.current = null;
  }

  /** Replaces QUEUED by the reply of the next command that EXEC has run. */
  @Override
  public void ranQueued(Session session, ReplyWriter reply, long mark) {
    ClientState client = records(session) ? clients.get(session) : null;
    Pending command = client == null ? null : client.queued.poll();
    if (client != null && command != null) {
      client.queuedHadSecrets |= answer(command, summary(reply, mark));
    }
  }

  @Override
  public void ranByScript(Session session, Arguments args, ReplyWriter reply) {
    if (records(session)) {
      answer(add(session, Origin.SCRIPT, args, false), summary(reply, 0));
    }
  }

  @Override
  public void refusedToScript(Session session, Arguments args, String error) {
    if (records(session) && args.argc() > 0) {
      answer(add(session, Origin.SCRIPT, args, false), ReplySummary.ERROR + error);
    }
  }

  @Override
  public void ended(Session session) {
    if (records(session)) {
      clients.remove(session);
    }
  }

  private Pending add(Session session, Origin origin, Arguments args, boolean handshake) {
    CommandSpec spec = specOf(args);
    IntPredicate secret = secrets.ofArguments(args);

    RecordedCommand command =
        RecordedCommand.of(runId, session, origin, args, spec, handshake, secret);
    return new Pending(
        journal.add(command),
        spec,
        IntStream.range(0, args.argc()).anyMatch(secret),
        Handshake.isProbe(args));
  }

  /** Returns whether the reply had to be masked. */
  private boolean answer(Pending command, String reply) {
    return answer(command, reply, !command.isProbe && reply.startsWith(ReplySummary.ERROR));
  }

  private boolean answer(Pending command, String reply, boolean failed) {
    String masked = JournalSecrets.masked(command.spec, command.hadSecrets, reply);
    journal.answer(command.slot, masked, failed);
    return !masked.equals(reply);
  }

  private static String summary(ReplyWriter reply, long mark) {
    return ReplySummary.of(reply.copySince(mark, ReplySummary.MAX_BYTES));
  }
}
