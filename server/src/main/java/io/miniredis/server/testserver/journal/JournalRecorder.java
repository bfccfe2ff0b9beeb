package io.miniredis.server.testserver.journal;

import static java.util.Objects.requireNonNull;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testserver.journal.RecordedCommand.Origin;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records the commands of a server's clients in a {@link CommandJournal}.
 *
 * <p>A command is recorded once, when it arrives. Its reply is added before the client can read it:
 * at once, when a blocked or held command ends, or when EXEC runs a queued one. The server's own
 * commands, TEST.* and the acknowledgements of replicas, are not recorded. Without a journal, each
 * method returns at once.
 *
 * <p>The handshake of a connection is marked: the commands that set it up before its first other
 * command, unless they fail, and the probes that client libraries send regardless of the reply.
 */
public final class JournalRecorder {
  static final String QUEUED = "QUEUED";

  /** A recorded command that lacks its reply. */
  private record Pending(
      CommandJournal.Slot slot, @Nullable CommandSpec spec, boolean hadSecrets, boolean isProbe) {}

  /** The pending commands of a client. */
  private static final class ClientState {
    volatile @Nullable Pending current; // another thread may serve a blocked client
    final Queue<Pending> queued = new ArrayDeque<>();
    String name = "";
    boolean isPastHandshake;
    boolean failedByFault; // the current command has its reply
    boolean queuedHadSecrets; // so the reply of EXEC has them too
  }

  private final String runId;
  private final ServerConditions conditions;
  private final Function<Arguments, @Nullable CommandSpec> specs;
  private final JournalSecrets secrets;
  private final Map<Session, ClientState> clients = new ConcurrentHashMap<>();
  private volatile @Nullable CommandJournal journal;

  /**
   * @param specs finds the command or subcommand that arguments call; null if it is unknown
   */
  public JournalRecorder(
      String runId, ServerConditions conditions, Function<Arguments, @Nullable CommandSpec> specs) {
    this.runId = runId;
    this.conditions = conditions;
    this.specs = specs;
    this.secrets = new JournalSecrets(specs);
  }

  /** Begins recording, before the server has clients. */
  public void recordInto(CommandJournal target) {
    journal = target;
    conditions.update(ServerConditions.JOURNALED, () -> true);
  }

  /** The journal; null if it is off. */
  public @Nullable CommandJournal journal() {
    return journal;
  }

  /** Empties the journal, if there is one. */
  public void clear() {
    CommandJournal own = journal;
    if (own != null) {
      own.clear();
    }
  }

  private boolean records(Session session) {
    return conditions.has(ServerConditions.JOURNALED)
        && session.id() != 0
        && !session.clientConnection().isConsole();
  }

  /** Records a client's command, unless it has been held back and arrives again. */
  public void arrived(Session session, Arguments args) {
    if (!records(session) || session.feed() != null) {
      return;
    }
    ClientState client = clients.computeIfAbsent(session, s -> new ClientState());
    if (client.current != null) {
      return;
    }
    CommandSpec spec = specs.apply(args);
    if (spec != null && spec.isTestCommand()) {
      return;
    }
    boolean queueing = session.isInTransaction() && (spec == null || !spec.neverQueued);
    if (!session.isInTransaction()) {
      client.queued.clear();
    }
    boolean isProbe = !queueing && isProbe(args);
    client.isPastHandshake |= !isProbe && (spec == null || !spec.isHandshake());
    client.current =
        add(
            session,
            queueing ? Origin.TRANSACTION : Origin.CLIENT,
            args,
            isProbe || !client.isPastHandshake);
  }

  /** By name, since Redis itself lacks some of these, and so do older versions. */
  private static boolean isProbe(Arguments args) {
    return args.argc() > 1
        && args.argIs(0, "CLIENT")
        && (args.argIs(1, "SETINFO") || args.argIs(1, "MAINT_NOTIFICATIONS"));
  }

  /** Records a command that a fault keeps from the server. */
  public void lostByFault(Session session, Arguments args) {
    if (records(session)) {
      arrived(session, args);
      Pending command = requireNonNull(requireNonNull(clients.get(session)).current);
      requireNonNull(journal).answer(command.slot, null, true);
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

  /** Adds the reply of the command that has {@linkplain #arrived arrived}. */
  public void replied(Session session, ReplyWriter reply, long mark) {
    if (records(session)) {
      replied(session, summary(reply, mark));
    }
  }

  /** Adds the reply of a blocked command. */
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
      requireNonNull(journal).addClientName(client.name);
    }
    client.failedByFault = false;
    client.queuedHadSecrets = false;
    client.current = null;
  }

  /** Replaces QUEUED by the reply of the next command that EXEC has run. */
  public void ranQueued(Session session, ReplyWriter reply, long mark) {
    ClientState client = records(session) ? clients.get(session) : null;
    Pending command = client == null ? null : client.queued.poll();
    if (client != null && command != null) {
      client.queuedHadSecrets |= answer(command, summary(reply, mark));
    }
  }

  /** Records a command of a script; the writer contains only its reply. */
  public void ranByScript(Session session, Arguments args, ReplyWriter reply) {
    if (records(session)) {
      answer(add(session, Origin.SCRIPT, args, false), summary(reply, 0));
    }
  }

  /** Records a command that a script may not run. */
  public void refusedToScript(Session session, Arguments args, String error) {
    if (records(session) && args.argc() > 0) {
      answer(add(session, Origin.SCRIPT, args, false), ReplySummary.ERROR + error);
    }
  }

  /** Releases the state of a closed connection. */
  public void ended(Session session) {
    if (records(session)) {
      clients.remove(session);
    }
  }

  private Pending add(Session session, Origin origin, Arguments args, boolean handshake) {
    CommandSpec spec = specs.apply(args);
    IntPredicate secret = secrets.ofArguments(args);
    int nameWords = spec != null && spec.isSubcommand() ? 2 : 1;
    RecordedCommand command =
        RecordedCommand.of(runId, session, origin, args, nameWords, handshake, secret);
    return new Pending(
        requireNonNull(journal).add(command),
        spec,
        IntStream.range(0, args.argc()).anyMatch(secret),
        isProbe(args));
  }

  /** Returns whether the reply had to be masked. */
  private boolean answer(Pending command, String reply) {
    return answer(command, reply, !command.isProbe && reply.startsWith(ReplySummary.ERROR));
  }

  private boolean answer(Pending command, String reply, boolean failed) {
    String masked = JournalSecrets.masked(command.spec, command.hadSecrets, reply);
    requireNonNull(journal).answer(command.slot, masked, failed);
    return !masked.equals(reply);
  }

  private static String summary(ReplyWriter reply, long mark) {
    return ReplySummary.of(reply.copySince(mark, ReplySummary.MAX_BYTES));
  }
}
