package io.miniredis.server.console;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ACL of one user, for replies that the console filters. Names and keys have one byte in each
 * character. A refusal here is not logged in ACL LOG.
 */
public interface ConsolePermissions {
  /** Whether the user can sign in with a password; with null, whether the server needs none. */
  boolean accepts(@Nullable String password);

  /** Whether the user may run a command with these arguments. */
  boolean mayRun(List<String> command);

  /** Whether the user may run a command that writes, if its keys are chosen accordingly. */
  boolean mayWriteSomeKey(List<String> command);

  /** Whether a key pattern of the user allows reading a key. */
  boolean mayRead(String key);

  /** Whether the key patterns of the user allow reading every key. */
  boolean mayReadAllKeys();

  /**
   * Whether the user may see a command of another client. A user with key patterns sees only
   * commands whose keys the user may all read: none without a key, and none that can name further
   * keys, as a script can.
   */
  boolean mayObserve(List<String> command);
}
