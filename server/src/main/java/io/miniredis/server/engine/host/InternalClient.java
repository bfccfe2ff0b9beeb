package io.miniredis.server.engine.host;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.protocol.ReplyParser;
import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.CommandDispatcher;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Outcome;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.CommitBarrier;
import io.miniredis.server.engine.client.HoldReason;
import io.miniredis.server.engine.client.NoConnection;
import io.miniredis.server.engine.client.OffloadedTask;
import io.miniredis.server.engine.client.Session;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client of the server itself, for its own commands. They take the path of any client's, but
 * there is no connection, and every command is permitted. For the thread of the first event loop.
 */
public final class InternalClient implements AutoCloseable {
  private static final String WAITS =
      "ERR the command would block, which requires a connected client";

  private final Engine engine;
  private final CommandDispatcher dispatcher;
  private final Session session;
  private final CommandDecoder decoder = new CommandDecoder();
  private final Semaphore resumed = new Semaphore(0);
  private long received;
  private Durability.Need need = Durability.Need.NONE;
  private boolean held; // the next command is the last one again

  private final class Resumable extends NoConnection {
    @Override
    public void resume() {
      resumed.release();
    }

    @Override
    public long bytesReceived() {
      return received;
    }
  }

  /**
   * Creates a client whose commands are never delayed by backpressure. Run them with {@link #run}.
   */
  public InternalClient(Engine engine) {
    this(engine, false);
  }

  /**
   * Creates a client whose commands can be delayed by backpressure, like those of a network client.
   * Run them with {@link #reply}.
   */
  public static InternalClient thatCanWait(Engine engine) {
    return new InternalClient(engine, true);
  }

  private InternalClient(Engine engine, boolean canWait) {
    this.engine = engine;
    this.dispatcher = engine.newDispatcher();
    this.session =
        new Session(
            0,
            canWait ? new Resumable() : NoConnection.INSTANCE,
            engine.users(),
            engine.clock().millis());
    session.authenticate(engine.users().unlimited());
  }

  /** Selects the database of the next commands, counted from 0. */
  public void database(int number) {
    session.database(number);
  }

  /** The session, whose user and protocol may be changed before a command. */
  public Session session() {
    return session;
  }

  /**
   * Runs a command.
   *
   * @param words its name and its arguments, at least one
   * @return the error in its reply, of EXEC also the first one inside; null if there is none
   */
  public @Nullable String run(List<byte[]> words) {
    byte[] reply = reply(words);
    if (reply == null) {
      return WAITS;
    }
    boolean mayHaveError = reply.length > 0 && (reply[0] == '-' || reply[0] == '*');
    return mayHaveError ? ReplyParser.firstError(ReplyParser.parse(reply)) : null;
  }

  /**
   * Runs a command, unless it must wait for slow work (disk access, say) or for backpressure.
   *
   * @param words its name and its arguments, at least one
   * @return its whole reply, in RESP2; null if the same command is to be run again after {@link
   *     #awaitWork}
   */
  public byte @Nullable [] reply(List<byte[]> words) {
    byte[] bytes = encode(words);
    received += held ? 0 : bytes.length;
    held = false;
    engine.pausedCommands().forget(session);
    session.released();
    dispatcher.beginBatch(session);
    try {
      dispatcher.decode(session, decoder, bytes, 0, bytes.length);
      if (dispatcher.decoded() != 1) {
        decoder.reset();
        return error("ERR " + (dispatcher.failure() == null ? "no command" : dispatcher.failure()));
      }
      Outcome outcome = dispatcher.execute(session, 0);
      if (outcome == Outcome.HELD && holdEndsByItself()) {
        held = true;
        return null;
      }
      if (outcome == Outcome.BLOCKED || outcome == Outcome.HELD) {
        return error(WAITS);
      }
      need = need.and(dispatcher.state().takeNeed());
      return dispatcher.state().reply().toBytes();
    } finally {
      dispatcher.endBatch();
      dispatcher.state().reply().clear();
    }
  }

  /**
   * Whether the postponed command will resume without the caller's help, so that it is safe to wait
   * for it. False during CLIENT PAUSE, since the waiting thread may be the one that would end the
   * pause.
   */
  private boolean holdEndsByItself() {
    return session.pauseTicket() == 0
        ? session.slowWork() != null
        : !engine.pausedCommands().isOn();
  }

  /**
   * Waits until the held command may run again, or the server may have ended. Not for an event
   * loop's thread: the work may need the loops.
   */
  public void awaitWork() throws InterruptedException {
    OffloadedTask<?> work = session.slowWork();
    if (work != null) {
      work.await();
    }
    boolean isResumedByOthers =
        session.pauseTicket() != 0 || session.holdReason() == HoldReason.SCRIPT;
    if (isResumedByOthers && resumed.tryAcquire(1, TimeUnit.SECONDS)) {
      resumed.drainPermits();
    }
  }

  /** What the replies so far need of the append-only file. */
  public Durability.Need need() {
    return need;
  }

  /** Waits until a cluster has committed its commands; false if their outcome is unknown. */
  public boolean awaitCommit() {
    CommitBarrier barrier = session.cluster().barrier();
    return barrier == null || barrier.commit().join();
  }

  private static byte[] error(String line) {
    return SharedReplies.encode("-" + line);
  }

  /** Whether a transaction was begun and not ended. */
  public boolean isInTransaction() {
    return session.isInTransaction();
  }

  private static byte[] encode(List<byte[]> words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(header('*', words.size()));
    for (byte[] word : words) {
      bytes.writeBytes(header('$', word.length));
      bytes.writeBytes(word);
      bytes.writeBytes(new byte[] {'\r', '\n'});
    }
    return bytes.toByteArray();
  }

  private static byte[] header(char type, int number) {
    return (type + Integer.toString(number) + "\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Ends the client's transaction, its subscriptions and its blocked command. */
  @Override
  public void close() {
    engine.watchedKeys().discard(session);
    engine.ended(session);
  }
}
