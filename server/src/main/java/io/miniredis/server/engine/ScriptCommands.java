package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.acl.Denial;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.UnitMemory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.PinnedValue;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that a script calls ({@code redis.call}), one at a time: {@link #begin}, {@link
 * #add} for each argument, {@link #find}, the checks, {@link #run}. The script has locked all
 * shards. Checks of the client's state are not repeated; the caller decides which commands a script
 * may call.
 */
public interface ScriptCommands {
  /** Whether memory was exhausted when the running script began, and its unit has not written. */
  boolean lacksMemory();

  /** The memory of the script, or of the transaction around it. */
  UnitMemory unit();

  /**
   * Whether the share of memory for waiting jobs has room for these bytes, in a queue's backlog.
   */
  boolean hasRoomForJobs(long bytes, @Nullable PinnedValue queue);

  /** The error line for a command that lacks memory. */
  String outOfHeapError();

  /**
   * Serves the event loop's other clients in the middle of a script; they get BUSY errors. No
   * command of the script may be running.
   */
  void serveOtherClients();

  /**
   * Lets TIME show the current time, so that a script that waits for it ends. The time by which
   * keys expire stays at the start of the script.
   */
  void refreshTime();

  /**
   * Starts a new command with an empty argument list.
   *
   * @param length an upper bound for the total bytes of its arguments
   * @return false if there is no memory for them
   */
  boolean begin(long length);

  /** Adds an argument; the first is the command's name. */
  void add(byte[] argument);

  /** The number of arguments, including the command's name. */
  int count();

  /** Looks up the command or subcommand that the arguments name; null if there is none. */
  @Nullable CommandSpec find();

  /**
   * Whether the command that {@link #find} returned has this flag when called with the current
   * arguments.
   */
  boolean is(CommandFlag flag);

  /** Whether the command that was found {@linkplain Command#addsBacklog adds waiting jobs}. */
  boolean addsBacklog();

  /**
   * Checks the current command against the ACL of the session's user. Logs and returns the denial,
   * or returns null if the command is allowed.
   */
  @Nullable Denial denial(Session session);

  /** Whether the session's user may run the command that was found. Nothing is logged. */
  boolean isAllowed(Session session);

  /**
   * The error line if this node of a cluster does not serve the command's keys, or null.
   *
   * @param oneSlot whether all keys of the script must have the same slot
   */
  @Nullable String clusterRefusal(Session session, boolean oneSlot);

  /**
   * Runs the command that was found. The number of arguments must be valid.
   *
   * @param protocol of the reply: 2 or 3
   */
  void run(Session session, int protocol, long now);

  /**
   * Records in the statistics that the current command, which may be unknown, was rejected with
   * this error line.
   */
  void countRefusal(Session session, String line);

  /** The reply of the last command. It is kept until the next one runs. */
  ReplyWriter reply();
}
