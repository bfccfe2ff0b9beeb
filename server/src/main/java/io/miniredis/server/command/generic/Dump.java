package io.miniredis.server.command.generic;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.snapshot.KeyDump;

/**
 * Replies with the serialized value of a key, for RESTORE; nil if the key does not exist. Redis
 * reads it from version 7.0 on, hashes with expiring fields from 7.4 on.
 */
final class Dump implements Command {
  static final CommandSpec DUMP =
      CommandSpec.generic("DUMP", 2, "key")
          .reads(1)
          .tips("nondeterministic_output")
          .gathers()
          .docs(
              "2.6.0",
              "O(N) for N bytes of the value",
              "Returns the serialized value of a key, for RESTORE.");

  @Override
  public void execute(Call call) {
    if (!call.metadata().touch(1)) {
      call.reply().nil();
      return;
    }
    byte[] payload = KeyDump.unlinked(call, 1);
    call.reply().bulk(payload, 0, payload.length);
  }
}
