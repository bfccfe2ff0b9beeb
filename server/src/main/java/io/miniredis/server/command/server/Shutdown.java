package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts the server down as SIGTERM does: a process exits, an embedded server closes. There is no
 * reply, and a disconnect of the client does not cancel the shutdown. Without NOW it first waits
 * for replicas that lag; ABORT ends that wait, and the waiting SHUTDOWN gets an error.
 *
 * <p>Checked in this order: the options' names; that SAVE excludes NOSAVE, and ABORT all others;
 * with ABORT that a shutdown waits for replicas; that no slow script runs, unless NOSAVE is given;
 * that the data were saved, with SAVE or with save points and without NOSAVE, unless FORCE is
 * given.
 */
final class Shutdown implements Command {
  private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);
  private static final CommandError NOT_ENDING = CommandError.of("ERR No shutdown in progress.");
  private static final CommandError FAILED =
      CommandError.of("ERR Errors trying to SHUTDOWN. Check logs.");

  private static final List<String> OPTIONS = List.of("NOSAVE", "SAVE", "NOW", "FORCE", "ABORT");

  private final ServerControl serverControl;
  private final BusyScript busy;

  Shutdown(ServerControl serverControl, BusyScript busy) {
    this.serverControl = serverControl;
    this.busy = busy;
  }

  static final CommandSpec SHUTDOWN =
      CommandSpec.server("SHUTDOWN", -1, "[NOSAVE | SAVE] [NOW] [FORCE] [ABORT]")
          .flags(
              CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI, CommandFlag.ALLOW_BUSY)
          .anytime()
          .usesDataIf(Shutdown::mustSave)
          .docs("1.0.0", "O(1)", "Shuts the server down.");

  @Override
  public void execute(Call call) {
    Set<String> options = new HashSet<>();
    for (int i = 1; i < call.argc(); i++) {
      options.add(option(call, i));
    }
    boolean aborts = options.contains("abort");
    if ((aborts && options.size() > 1) || options.containsAll(List.of("save", "nosave"))) {
      throw CommandError.SYNTAX;
    }
    if (aborts) {
      if (!call.offload(serverControl::abortShutdown)) {
        throw NOT_ENDING;
      }
      call.reply().simple(SharedReplies.OK);
      return;
    }
    if (busy.isOn() && !options.contains("nosave") && !call.isResumed()) {
      throw CommandError.of(busy.reply());
    }
    if (!call.isResumed()) {
      LOG.info("User requested shutdown...");
    }
    if (!call.offload(() -> serverControl.shutDown(options))) {
      throw FAILED;
    }
    call.session().closeAfterReply();
  }

  /** Whether the call has SAVE, and none of the options that excuse or contradict it. */
  private static boolean mustSave(Arguments args) {
    boolean saves = false;
    for (int i = 1; i < args.argc(); i++) {
      if (args.argIs(i, "FORCE") || args.argIs(i, "NOSAVE") || args.argIs(i, "ABORT")) {
        return false;
      }
      saves |= args.argIs(i, "SAVE");
    }
    return saves;
  }

  private static String option(Call call, int i) {
    for (String option : OPTIONS) {
      if (call.argIs(i, option)) {
        return option.toLowerCase(Locale.ROOT);
      }
    }
    throw CommandError.SYNTAX;
  }
}
