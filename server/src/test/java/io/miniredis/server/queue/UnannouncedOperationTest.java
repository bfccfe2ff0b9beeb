package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.CommandSource;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.testing.TestLogs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without {@link Call#changed}, an operation would wake no client and set no timer. */
class UnannouncedOperationTest {
  private record Source(List<String> prefixes, List<CommandDefinition> commands)
      implements CommandSource {}

  @ParameterizedTest
  @ValueSource(strings = {"OWN", "LINKED"})
  void aCommandThatForgetsToAnnounceAnOperationFails(String forgotten) {
    LocalEngine local = new LocalEngine();
    CommandSpec spec =
        CommandSpec.queue("Q.BOTH", 3, "key forgotten")
            .updates(1)
            .locksAll()
            .docs("0.1.0", "O(1)", "Pauses two queues.");
    CommandDefinition both =
        CommandDefinition.command(
            spec,
            call -> {
              pause(call, call.argIs(2, "OWN"));
              pause(call.linked(new byte[] {'d'}), call.argIs(2, "LINKED"));
              call.reply().simple("OK");
            });
    local.engine.commands().define(List.of(new Source(List.of(), List.of(both))), Map.of());

    assertThat(local.client().send("Q.BOTH q " + forgotten)).startsWith("-ERR internal error");
    assertThat(TestLogs.takeErrors()).hasSize(1);
    assertThat(local.client().send("Q.BOTH q NONE")).isEqualTo("+OK");
    local.close();
  }

  private static void pause(Call call, boolean forgets) {
    QueueOperations.PAUSE.apply(call, call.findOrCreate(1, QueueValue.TYPE), 0);
    if (!forgets) {
      call.changed(1, QueueEvents.PAUSE);
    }
  }
}
