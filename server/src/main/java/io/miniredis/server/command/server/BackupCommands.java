package io.miniredis.server.command.server;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.Backup;
import io.miniredis.server.persistence.Backups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** BACKUP: writes the data as an append-only file that can be copied while the server runs. */
final class BackupCommands {
  private static final String SINCE = "8.10.0";
  private static final int MILLIS = 1000;

  private interface Transition {
    void apply(Backups backups) throws IOException;
  }

  private BackupCommands() {}

  static CommandDefinition all() {
    return container(
        CommandSpec.server("BACKUP", 2, "")
            .acl()
            .docs(SINCE, "Depends on the subcommand", "Commands for online backups."),
        transition("ABORT", Backups::abort, "Cancels a backup that is not sealed."),
        transition("CLEANUP", Backups::cleanUp, "Deletes the files of the last backup."),
        help(CommandSpec.server("BACKUP HELP", 2, ""), SINCE),
        command(
            spec("LIST", CommandFlag.STALE, "Returns the complete files of the backup."),
            BackupCommands::list),
        transition("SEAL", Backups::seal, "Completes the backup with all changes so far."),
        transition("START", Backups::start, "Starts a backup."),
        command(
            spec("STATUS", CommandFlag.STALE, "Returns the state of the backup."),
            BackupCommands::status));
  }

  private static CommandSpec spec(String name, CommandFlag flag, String summary) {
    return CommandSpec.server("BACKUP " + name, 2, "")
        .flags(CommandFlag.ADMIN, flag)
        .docs(SINCE, "O(1)", summary);
  }

  private static CommandDefinition transition(String name, Transition transition, String summary) {
    return command(spec(name, CommandFlag.NOSCRIPT, summary), call -> apply(call, transition));
  }

  /** Replies when the disk has done its part. A transaction cannot wait for that with its locks. */
  private static void apply(Call call, Transition transition) {
    if (call.isNested()) {
      throw CommandError.of("ERR Command not allowed inside a transaction");
    }
    Backups backups = Backups.of(call.engine());
    String reply =
        call.offload(
            () -> {
              try {
                transition.apply(backups);
                return "OK";
              } catch (IOException e) {
                throw CommandError.of("ERR Backup failed: " + e.getMessage());
              }
            });
    call.reply().simple(reply);
  }

  private static void list(Call call) {
    List<Path> files = Backups.of(call.engine()).status().files();
    call.reply().array(files.size());
    files.forEach(file -> call.reply().bulk(file.toString().getBytes(UTF_8)));
  }

  private static void status(Call call) {
    Backup.Status status = Backups.of(call.engine()).status();
    call.reply().map(4);
    field(call, "state", status.state().name().toLowerCase(Locale.ROOT));
    field(call, "error", status.error());
    field(call, "start_time", Long.toString(status.started() / MILLIS));
    field(call, "end_time", Long.toString(status.sealed() / MILLIS));
  }

  private static void field(Call call, String name, String value) {
    call.reply().bulk(name.getBytes(UTF_8));
    call.reply().bulk(value.getBytes(UTF_8));
  }
}
