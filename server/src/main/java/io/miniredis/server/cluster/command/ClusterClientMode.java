package io.miniredis.server.cluster.command;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;

/** ASKING, READONLY and READWRITE: change which slots this node serves for one client. */
final class ClusterClientMode {
  private ClusterClientMode() {}

  static final CommandSpec ASKING =
      ClusterCommands.ofClient("ASKING")
          .fast()
          .perConnection()
          .docs("3.0.0", "O(1)", "Allows the next command to use a slot that is being imported.");

  static void asking(Call call) {
    call.session().cluster().beginAsking();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec READONLY =
      ClusterCommands.ofClient("READONLY")
          .fast()
          .anytime()
          .handshake()
          .docs("3.0.0", "O(1)", "Allows reads from a replica.");

  static void readonly(Call call) {
    call.session().cluster().readOnly(true);
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec READWRITE =
      ClusterCommands.ofClient("READWRITE")
          .fast()
          .anytime()
          .perConnection()
          .docs("3.0.0", "O(1)", "Ends READONLY.");

  static void readwrite(Call call) {
    call.session().cluster().readOnly(false);
    call.reply().simple(SharedReplies.OK);
  }
}
