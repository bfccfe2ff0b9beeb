package io.miniredis.search;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Extension;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/**
 * Adds {@code LEAVEROOM bytes}, which takes the rest of the server's heap without allocating it.
 */
public final class HeapFiller implements Extension {
  @Override
  public String name() {
    return "heap-filler";
  }

  @Override
  public List<CommandDefinition> commands(Engine engine) {
    CommandSpec spec =
        CommandSpec.command(CommandGroup.SEARCH, "LEAVEROOM", 2, "bytes")
            .docs("1.0.0", "O(1)", "Fills the heap.");
    return List.of(CommandDefinition.command(spec, call -> fill(engine.memory(), call)));
  }

  private static void fill(MemoryBudget memory, Call call) {
    memory.open(MemoryPurpose.WORKING).grow(memory.room(MemoryPurpose.WORKING) - call.longArg(1));
    call.reply().simple("OK");
  }

  @Override
  public State newState(Engine engine) {
    throw new UnsupportedOperationException("it has no state");
  }
}
