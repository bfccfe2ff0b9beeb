package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.client.ReplicaOptions;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.replication.ReplicaFeeds;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.value.bytes.Slice;
import java.util.Locale;

/**
 * Takes the options of a replica, and its acknowledgements. {@code ACK} and {@code GETACK} get no
 * reply.
 *
 * <p>Checked in this order: that the arguments are pairs, each option in turn.
 */
final class ReplConf implements Command {
  private static final int MAX_HOST_LENGTH = 255;

  private final ReplicaFeeds feeds;

  ReplConf(ReplicaFeeds feeds) {
    this.feeds = feeds;
  }

  static final CommandSpec REPLCONF =
      CommandSpec.server("REPLCONF", -1, "")
          .flags(
              CommandFlag.ADMIN,
              CommandFlag.ALLOW_BUSY,
              CommandFlag.LOADING,
              CommandFlag.NOSCRIPT,
              CommandFlag.STALE)
          .perConnection()
          .docs("3.0.0", "O(1)", "Configures the replication to a replica.");

  @Override
  public void execute(Call call) {
    if (call.argc() % 2 == 0) {
      throw CommandError.SYNTAX;
    }
    for (int i = 1; i < call.argc(); i += 2) {
      if (call.argIs(i, "ACK") || call.argIs(i, "GETACK")) {
        acknowledge(call, i);
        return;
      }
      set(call, i, call.session().replicaOptions());
    }
    call.reply().simple(SharedReplies.OK);
  }

  private void acknowledge(Call call, int at) {
    if (call.argIs(at, "ACK") && call.arg(at + 1).isLong()) {
      boolean hasFsynced =
          at + 3 < call.argc() && call.argIs(at + 2, "FACK") && call.arg(at + 3).isLong();
      feeds.acknowledge(
          call.session(), call.longArg(at + 1), hasFsynced ? call.longArg(at + 3) : -1);
    }
    if (call.isNested()) {
      call.reply().simple(SharedReplies.OK); // the array of EXEC needs an element
    }
  }

  private static void set(Call call, int at, ReplicaOptions options) {
    Slice value = call.arg(at + 1);
    if (call.session().feed() != null) {
      throw CommandError.of("ERR REPLCONF is not allowed after SYNC");
    } else if (call.argIs(at, "LISTENING-PORT")) {
      options.port = call.intArg(at + 1);
    } else if (call.argIs(at, "IP-ADDRESS")) {
      options.host = host(value);
    } else if (call.argIs(at, "CAPA")) {
      options.takesEndMark |= value.is("EOF");
      options.takesNewId |= value.is("PSYNC2");
      options.holdsPinnedValues |= value.is(Replication.PINNED_VALUES.toUpperCase(Locale.ROOT));
    } else if (call.argIs(at, "RDB-ONLY")) {
      options.snapshotOnly = call.longArg(at + 1) != 0;
    } else if (call.argIs(at, "RDB-FILTER-ONLY")) {
      if (!value.isEmpty() && !value.is("FUNCTIONS")) {
        throw CommandError.of("ERR Unsupported rdb-filter-only option: " + value);
      }
      options.wantsKeys = false;
      options.wantsFunctions = !value.isEmpty();
    } else if (!call.argIs(at, "VERSION")
        && !call.argIs(at, "RDB-NO-COMPRESS")
        && !call.argIs(at, "RDB-NO-CHECKSUM")) {
      throw CommandError.of("ERR Unrecognized REPLCONF option: " + call.arg(at));
    }
  }

  /** A host appears in INFO, whose lines and fields it must not end. */
  private static String host(Slice value) {
    if (value.length() > MAX_HOST_LENGTH) {
      throw CommandError.of(
          "ERR REPLCONF ip-address provided by replica instance is too long: "
              + value.length()
              + " bytes");
    }
    return value.toString().replaceAll("[^!-~]|,", "?");
  }
}
