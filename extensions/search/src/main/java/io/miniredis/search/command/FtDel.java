package io.miniredis.search.command;

import io.miniredis.search.index.Indexes;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Right;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;

/** Deletes a key. Clients of version 1 of search send this command in place of DEL. */
final class FtDel {
  private FtDel() {}

  static final CommandSpec FT_DEL =
      SearchCommands.writing("FT.DEL", -3, "index_name key [DD]")
          .deletesFrom(2)
          .acl(AclCategory.SEARCH, AclCategory.WRITE)
          .deprecated("2.0.0", "DEL")
          .docs("1.0.0", "O(1)", "Deletes a document.");

  /** The index must exist, but need not cover the key. DD changes nothing. */
  static void execute(Call call) {
    if (call.argc() > 4) {
      throw CommandError.arity(FT_DEL);
    }
    Indexes.of(call).find(call, SearchCommands.text(call, 1));
    call.permissions().require(Right.DELETE_KEYS, call.arg(2));
    boolean deleted = call.delete(2);
    if (deleted) {
      call.changed(2, KeyspaceEvent.DEL);
      if (call.propagation().isPropagated()) {
        call.propagation().effect("DEL").add(call.arg(2)).end();
      }
    }
    call.reply().integer(deleted ? 1 : 0);
  }
}
