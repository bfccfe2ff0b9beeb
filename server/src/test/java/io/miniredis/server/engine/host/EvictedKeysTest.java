package io.miniredis.server.engine.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.wiring.AllCommands;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@code EvictionWhileLoadingTest} tests the behavior. */
class EvictedKeysTest {
  private static final Set<CommandGroup> ON_WHOLE_KEYS =
      Set.of(CommandGroup.GENERIC, CommandGroup.SERVER, CommandGroup.STRING);
  private static final Pattern EXPIRY_OR_DATABASE =
      Pattern.compile("(?i)\\b(PERSIST|KEEPTTL|ttl|db|(milli)?seconds)\\b");

  /** Key specifications do not say what a write does to expiries, databases or other keys. */
  @Test
  void everyWriteWithEffectsBeyondItsKeySpecsHasBeenConsidered() {
    assertThat(
            AllCommands.table().allRows().stream()
                .map(CommandTable.Row::spec)
                .filter(spec -> spec.writes && ON_WHOLE_KEYS.contains(spec.group()))
                .filter(EvictedKeysTest::mayHaveOtherEffects)
                .map(CommandSpec::name))
        .as("teach EvictedKeys a new one, unless the log has its effects instead of it")
        .containsExactlyInAnyOrder(
            String.join(
                    " ",
                    // EvictedKeys knows these by name.
                    "SET MSETEX EXPIRE EXPIREAT PEXPIRE PEXPIREAT PERSIST",
                    "COPY MOVE SORT FLUSHALL FLUSHDB SWAPDB",
                    // These replace their key, whatever it was.
                    "SETEX PSETEX RESTORE RESTORE-ASKING",
                    // The log has their effects.
                    "GETEX INCREX MIGRATE TRIMSLOTS")
                .split(" "));
  }

  private static boolean mayHaveOtherEffects(CommandSpec spec) {
    return spec.locks() != CommandSpec.Locks.KEYS
        || !spec.hasKeys()
        || EXPIRY_OR_DATABASE.matcher(spec.name() + " " + spec.usage()).find();
  }
}
