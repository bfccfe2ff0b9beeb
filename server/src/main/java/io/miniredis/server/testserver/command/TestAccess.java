package io.miniredis.server.testserver.command;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ProtectedCommand;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testserver.TestControls;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives the clients that {@code enable-test-commands} permits the {@link TestControls}. */
record TestAccess(Config config, Supplier<TestControls> testControls) {
  /** Such a command waits for the event loops, which a transaction or a script must not. */
  static CommandSpec.Builder spec(String name, int arity, String usage) {
    return CommandSpec.server(name, arity, usage).admin().flags(CommandFlag.NO_MULTI).testCommand();
  }

  void require(Call call) {
    ProtectedCommand.require(call, Settings.ENABLE_TEST_COMMANDS, config);
  }

  /** As {@link #offload}, and replies with OK. */
  void run(Call call, Consumer<TestControls> work) {
    offload(
        call,
        controls -> {
          work.accept(controls);
          return true;
        });
    call.reply().simple(SharedReplies.OK);
  }

  /** Runs work outside the event loop. What the Java API refuses becomes the command's error. */
  <T> T offload(Call call, Function<TestControls, T> work) {
    Session session = call.session();
    boolean isNewControl =
        !session.isTestControl() && session.id() != 0 && !session.clientConnection().isConsole();
    session.beginControlling();
    return call.offload(() -> {
      try {
        TestControls controls = testControls.get();
        if (isNewControl) {
          controls.addControlConnection();
        }
        return work.apply(controls);
      } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
        throw error("ERR", e);
      } catch (AssertionError e) {
        throw error("ASSERTION", e);
      }
    });
  }

  /** An error is one line, so tabs stand for the line breaks of the message. */
  private static CommandError error(String code, Throwable cause) {
    return CommandError.of(code + " " + String.valueOf(cause.getMessage()).replace('\n', '\t'));
  }
}
