package io.miniredis.server.testserver.journal;

import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import org.jspecify.annotations.Nullable;

/**
 * The commands with which a client library sets up a connection. Wildcards skip them, in faults as
 * in the journal, so that a test has the same result on a new connection and on a used one.
 */
public final class Handshake {
  private Handshake() {}

  /**
   * Whether a command that is about to run is part of its connection's handshake.
   *
   * @param spec null for an unknown command
   */
  public static boolean includes(Session session, @Nullable CommandSpec spec, Arguments args) {
    if (session.isPastHandshake()) {
      return isProbe(args) && !session.isInTransaction();
    }
    return isProbe(args) || (spec != null && spec.isHandshake()) || isReadyCheck(session, args);
  }

  /** Clients ignore its reply. By name, since Redis or its older versions lack these commands. */
  static boolean isProbe(Arguments args) {
    return args.argc() > 1
        && args.argIs(0, "CLIENT")
        && (args.argIs(1, "SETINFO") || args.argIs(1, "MAINT_NOTIFICATIONS"));
  }

  /** The opening INFO of ioredis, whose older versions send no library name. */
  private static boolean isReadyCheck(Session session, Arguments args) {
    String library = session.libraryName();
    return args.argc() == 1
        && args.argIs(0, "INFO")
        && (library.isEmpty() || library.startsWith("ioredis") || library.startsWith("iovalkey"));
  }
}
