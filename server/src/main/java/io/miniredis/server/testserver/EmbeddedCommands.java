package io.miniredis.server.testserver;

import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.host.InternalClient;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.DataImport;
import io.miniredis.server.persistence.Persistence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands of the embedding program on the first event loop while the caller waits. The
 * caller's thread also waits for slow work (a save, the shutdown), since that may need the event
 * loop.
 */
public final class EmbeddedCommands {
  private static final long END_CHECK_MILLIS = 100;

  private final Engine engine;
  private final Executor eventLoop;
  private final BooleanSupplier hasEnded;
  private final List<Path> seeds;
  private final Persistence persistence;

  /**
   * @param hasEnded whether the server has ended
   * @param seeds the files with the initial data
   */
  public EmbeddedCommands(
      Engine engine,
      Executor eventLoop,
      BooleanSupplier hasEnded,
      List<Path> seeds,
      Persistence persistence) {
    this.persistence = persistence;
    this.engine = engine;
    this.eventLoop = eventLoop;
    this.hasEnded = hasEnded;
    this.seeds = List.copyOf(seeds);
  }

  /** Loads the initial data. */
  public void seed() {
    if (seeds.isEmpty()) {
      return;
    }
    DataImport dataImport = new DataImport(engine, persistence);
    await(() -> {
      for (Path path : seeds) {
        dataImport.load(path);
      }
      return seeds;
    });
  }

  /**
   * Runs a command in a database. Returns its reply as {@link ReplyParser} does; null also if the
   * command ended the server.
   */
  @Nullable Object execute(int database, List<byte[]> words) {
    CommandSpec spec = specOf(engine, words);
    if (spec != null && spec.isPerConnection()) {
      throw new IllegalArgumentException(
          spec.name()
              + " applies to a connection, and execute() keeps none between calls. Use a Redis"
              + " client, or for another database execute(1, \"GET\", \"key\")");
    }
    InternalClient client = InternalClient.thatCanWait(engine);
    client.database(database);
    byte[] reply = await(() -> attempt(client, words));
    while (reply == null) {
      awaitWork(client);
      reply = hasEnded.getAsBoolean() ? new byte[0] : await(() -> attempt(client, words));
    }
    if (!client.awaitCommit()) {
      throw new IllegalStateException("the node is no longer the master; the outcome is unknown");
    }
    awaitDurability(client.need());
    return reply.length == 0 ? null : ReplyParser.parse(reply);
  }

  /** The command or subcommand that the words call; null if there is none. */
  public static @Nullable CommandSpec specOf(Engine engine, List<byte[]> words) {
    CommandTable table = engine.commands();
    CommandTable.Row row = null;
    for (int i = 0; i < words.size() && table != null; i++) {
      row = table.find(words.get(i), 0, words.get(i).length);
      table = row == null ? null : row.subcommands();
    }
    return row == null ? null : row.spec();
  }

  /** Waits for the append-only file, as the reply to a client does. */
  private void awaitDurability(Durability.Need need) {
    Durability durability = engine.durability();
    if (!durability.appliesTo(need)) {
      return;
    }
    long position = durability.position();
    CountDownLatch over = new CountDownLatch(1);
    durability.await(need, position, over::countDown);
    try {
      boolean waits = true;
      while (waits) {
        waits = !over.await(END_CHECK_MILLIS, TimeUnit.MILLISECONDS) && !hasEnded.getAsBoolean();
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
    if (durability.state(need, position) != Durability.State.REACHED) {
      throw new IllegalStateException(
          hasEnded.getAsBoolean()
              ? "the server stopped before the changes were written to disk"
              : "the append-only file cannot be written, so the changes may be lost; see the log");
    }
  }

  private static byte @Nullable [] attempt(InternalClient client, List<byte[]> words) {
    byte[] reply = client.reply(words);
    if (reply != null) {
      client.close();
    }
    return reply;
  }

  private static void awaitWork(InternalClient client) {
    try {
      client.awaitWork();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Runs a task on the event loop, and waits for its result. */
  <T extends @Nullable Object> T await(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    try {
      eventLoop.execute(task);
      return task.get();
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException("the server is closed", e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw cause instanceof IOException io
          ? new UncheckedIOException(io)
          : new IllegalStateException(cause);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while waiting for the server", e);
  }
}
