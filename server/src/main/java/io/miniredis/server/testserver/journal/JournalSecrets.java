package io.miniredis.server.testserver.journal;

import static io.miniredis.server.testserver.journal.RecordedCommand.REDACTED;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the passwords in a command and its reply. The journal ends up in the logs of builds and has
 * refused commands and replies too, so it masks more than MONITOR does.
 */
final class JournalSecrets {
  private static final String COMMAND_AS_ARGUMENTS = "command [arg ";

  private final Function<Arguments, @Nullable CommandSpec> specs;

  JournalSecrets(Function<Arguments, @Nullable CommandSpec> specs) {
    this.specs = specs;
  }

  /** The indexes of the arguments that may be passwords. */
  IntPredicate ofArguments(Arguments args) {
    CommandSpec spec = specs.apply(args);
    if (spec == null) { // it may be a misspelled AUTH or CONFIG SET
      Arguments name = args.first(1);
      int names = specs.apply(name) == null ? 1 : 2;
      return index -> index >= names;
    }
    int inner = innerCommand(spec);
    if (inner > 0 && inner < args.argc()) {
      Arguments rest = args.from(inner);
      CommandSpec innerSpec = specs.apply(rest);
      return index ->
          index > inner
              && (innerSpec == null
                  || innerCommand(innerSpec) > 0
                  || innerSpec.isSecret(index - inner, rest));
    }
    return index -> spec.isSecret(index, args);
  }

  /** The index at which another command begins, as in ACL DRYRUN; 0 if there is none. */
  private static int innerCommand(CommandSpec spec) {
    int at = spec.usage().indexOf(COMMAND_AS_ARGUMENTS);
    return at < 0 ? 0 : (spec.name() + " " + spec.usage().substring(0, at)).split(" ").length;
  }

  /**
   * Returns a reply without passwords.
   *
   * @param spec null for an unknown command
   * @param hadSecrets whether the arguments had any, which an error may quote
   */
  static String masked(@Nullable CommandSpec spec, boolean hadSecrets, String reply) {
    if (reply.startsWith(ReplySummary.ERROR)) {
      return hadSecrets ? reply.replaceFirst("(?s)['`].*", REDACTED) : reply;
    }
    if (spec == null || reply.equals(JournalRecorder.QUEUED)) {
      return reply;
    }
    if (spec.hasSecretReply()) {
      return REDACTED;
    }
    return spec.is(CommandFlag.ADMIN) && namesSecretSetting(reply) ? REDACTED : reply;
  }

  private static boolean namesSecretSetting(String reply) {
    String lower = reply.toLowerCase(Locale.ROOT);
    return Settings.all().stream().filter(Setting::secret).anyMatch(s -> lower.contains(s.name()));
  }
}
