package io.miniredis.server.faults;

import java.time.Duration;

/**
 * Selects the commands that a fault applies to, and sets the fault. Immutable: each narrowing
 * method returns a new scope.
 *
 * <p>If several faults match a command, delays add up, and of the others only the first one
 * applies.
 *
 * <p>A method throws {@link IllegalArgumentException} if the fault could then never fire, as with
 * {@code on("PING").key("k")} or {@code on("GET").readOnly()}, and for a second user, number of
 * times, number to skip or probability. An effect throws {@link IllegalStateException} if the
 * server has stopped.
 */
public interface FaultScope {
  // ---- conditions

  /** Applies only to commands with a key that matches a glob pattern ({@code user:*}). */
  FaultScope key(String pattern);

  /** Applies only to clients whose name ({@code CLIENT SETNAME}) matches a glob pattern. */
  FaultScope client(String pattern);

  /** Applies only to clients of this user. */
  FaultScope user(String name);

  /**
   * Applies the fault a number of times, then ends it.
   *
   * @throws IllegalArgumentException if the number is not positive
   */
  FaultScope times(long number);

  /** Applies the fault once. */
  FaultScope once();

  /**
   * Skips the first matching commands.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  FaultScope after(long number);

  /** Applies the fault at random, with a seed that is logged and in the fault's text. */
  FaultScope probability(double chance);

  /**
   * Applies the fault at random, reproducibly for the same seed.
   *
   * @param chance above 0, and at most 1
   * @throws IllegalArgumentException if it is outside
   */
  FaultScope probability(double chance, long seed);

  /** Allows the fault never to fire, which otherwise {@linkplain FaultCheck fails its test}. */
  FaultScope optional();

  // ---- effects

  /**
   * Delays a command by the server's clock. Later commands of the client wait too.
   *
   * @throws IllegalArgumentException if the time is not positive
   */
  Fault delay(Duration time);

  /**
   * Replies with an error instead of executing the command.
   *
   * @param codeAndText {@code ERR out of order}; line ends in it become spaces
   */
  Fault error(String codeAndText);

  /**
   * Fails as a server that is loading its data: only commands with the flag {@code loading} run.
   */
  Fault loading();

  /**
   * Fails as a read-only replica: rejects commands that write, and scripts that do not declare that
   * they only read (a replica would reject their first write).
   */
  Fault readOnly();

  /** Fails as a replica that has lost its master and does not serve stale data. */
  Fault masterDown();

  /**
   * Loses the command: it is not executed. The connection stays open and silent from then on, since
   * replies out of order would be no fault of a network.
   */
  Fault dropCommand();

  /** Loses the reply: the command is executed, then the connection stays silent. */
  Fault dropReply();

  /** Closes the connection without executing the command. */
  Fault cutBefore();

  /** Executes the command, and closes the connection without a reply. */
  Fault cutAfter();

  /**
   * Executes the command, and closes the connection in the middle of the reply.
   *
   * @param bytes the number of bytes that are sent before
   */
  Fault cutReplyAfter(int bytes);

  /** Sends the reply in chunks of the given size in bytes, each with its own write. */
  Fault replyInPieces(int bytes);

  /** Sends the reply in pieces, with a pause between them by the server's clock. */
  Fault replySlowly(int bytes, Duration pause);
}
