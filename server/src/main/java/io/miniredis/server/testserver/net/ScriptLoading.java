package io.miniredis.server.testserver.net;

import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the commands with which clients load a script on demand. Whether a client sends them
 * depends on the script cache, and so on earlier tests, which must not change what a fault does.
 */
final class ScriptLoading {
  private static final Map<String, String> SOURCE_FORMS =
      Map.of("evalsha", "eval", "evalsha_ro", "eval_ro");
  private static final Set<String> LOADERS =
      Set.of("script|exists", "script|load", "function|load");

  private ScriptLoading() {}

  /** The name by which faults select a command. It is the same for EVAL and EVALSHA. */
  static String selectionName(CommandSpec spec) {
    return SOURCE_FORMS.getOrDefault(spec.fullName(), spec.fullName());
  }

  /**
   * Whether a command only leads up to the one that runs a script.
   *
   * @param isNamed whether the fault names its commands, so that it can mean SCRIPT LOAD itself
   */
  static boolean isPreparation(FaultContext command, boolean isNamed) {
    CommandSpec spec = command.row().spec();
    if (command.session().isInTransaction()) {
      return (spec.runsScripts || spec.fullName().equals("exec")) && isFirstScriptMissing(command);
    }
    return command.isScriptMissing() || (!isNamed && LOADERS.contains(spec.fullName()));
  }

  /** Only the first script of a transaction is certain: that one may load the later ones. */
  private static boolean isFirstScriptMissing(FaultContext command) {
    Transaction transaction = command.session().transaction();
    for (int i = 0; i < transaction.size(); i++) {
      QueuedCommand queued = transaction.command(i);
      if (queued.spec().runsScripts || LOADERS.contains(queued.spec().fullName())) {
        return command.ofQueued(queued).isScriptMissing();
      }
    }
    return command.isScriptMissing();
  }

  /** Whether a fault simulates a cold cache, and the command is the client's fallback to EVAL. */
  static boolean isFallback(FaultContext command, FaultAction action) {
    return action instanceof FaultAction.Refuse refuse
        && refuse.error().startsWith("NOSCRIPT")
        && SOURCE_FORMS.containsValue(command.row().spec().fullName());
  }
}
