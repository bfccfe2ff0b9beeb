package io.miniredis.server.command.connection;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.client.TrackingMode;
import io.miniredis.server.engine.client.TrackingState;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The subcommands of CLIENT about client-side caching. */
final class ClientTrackingSubcommands {
  private static final CommandError NOT_TRACKING =
      CommandError.of(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
  private static final CommandError NOT_OPTIN =
      CommandError.of(
          "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.");
  private static final CommandError NOT_OPTOUT =
      CommandError.of(
          "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.");

  private final SessionRegistry sessionRegistry;
  private final ClientSideCaching clientSideCaching;

  ClientTrackingSubcommands(SessionRegistry sessionRegistry, ClientSideCaching clientSideCaching) {
    this.sessionRegistry = sessionRegistry;
    this.clientSideCaching = clientSideCaching;
  }

  static final CommandSpec CLIENT_CACHING =
      CommandSpec.connection("CLIENT CACHING", 3, "<YES | NO>")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs(
              "6.0.0",
              "O(1)",
              "Includes the keys of the next command in tracking, or excludes them.");

  /**
   * Says of the next command, or of the next transaction, that the keys it reads are tracked (mode
   * OPTIN) or are not (mode OPTOUT).
   *
   * <p>Checked in this order: that the client has tracking on, the word, that it suits the mode.
   */
  static void caching(Call call) {
    TrackingState tracking = call.session().tracking();
    if (tracking == null) {
      throw NOT_TRACKING;
    }
    boolean yes = call.argIs(2, "YES");
    if (!yes && !call.argIs(2, "NO")) {
      throw CommandError.SYNTAX;
    }
    if (yes && !tracking.mode().optIn()) {
      throw NOT_OPTIN;
    }
    if (!yes && !tracking.mode().optOut()) {
      throw NOT_OPTOUT;
    }
    tracking.caching();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_TRACKING =
      CommandSpec.connection(
              "CLIENT TRACKING",
              -3,
              "<ON | OFF> [REDIRECT client-id] [PREFIX prefix [PREFIX prefix ...]] [BCAST] [OPTIN]"
                  + " [OPTOUT] [NOLOOP]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .handshake()
          .docs(
              "6.0.0",
              "O(1); some options cost more with many prefixes",
              "Switches client-side caching of the connection on or off.");

  /**
   * Turns client-side caching on: the client is notified of changes of the keys that it reads, or
   * of all keys with some prefixes. Or turns it off.
   *
   * <p>Checked in this order: each option with its value, ON or OFF; for ON that PREFIX comes with
   * BCAST, that BCAST is neither new nor gone, that OPTIN and OPTOUT go with the other options and
   * with the mode of before, that no prefix begins with another.
   */
  void tracking(Call call) {
    TrackingOptions options = TrackingOptions.parse(call, 3, sessionRegistry);
    if (ClientSubcommands.parse(call, 2)) {
      options.check(call.session().tracking());
      clientSideCaching.start(
          call.session(), options.mode(), options.prefixes(call.session().tracking()));
    } else {
      clientSideCaching.stop(call.session());
    }
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec CLIENT_TRACKINGINFO =
      CommandSpec.connection("CLIENT TRACKINGINFO", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .perConnection()
          .docs("6.2.0", "O(1)", "Returns the state of client-side caching for the connection.");

  /** Replies with the state of client-side caching: flags, redirection and prefixes. */
  static void info(Call call) {
    TrackingState tracking = call.session().tracking();
    List<String> flags = flags(tracking);
    List<byte[]> prefixes = tracking == null ? List.of() : tracking.prefixes();
    ReplyMap map = new ReplyMap(call.reply());
    map.key("flags").set(flags.size());
    flags.forEach(call.reply()::bulk);
    map.put("redirect", ClientSubcommands.of(tracking));
    map.key("prefixes").array(prefixes.size());
    prefixes.forEach(call.reply()::bulk);
    map.end();
  }

  private static List<String> flags(@Nullable TrackingState tracking) {
    if (tracking == null) {
      return List.of("off");
    }
    TrackingMode mode = tracking.mode();
    List<String> flags = new ArrayList<>();
    flags.add("on");
    add(flags, mode.broadcast(), "bcast");
    add(flags, mode.optIn(), "optin");
    add(flags, mode.optIn() && tracking.isCaching(), "caching-yes");
    add(flags, mode.optOut(), "optout");
    add(flags, mode.optOut() && tracking.isCaching(), "caching-no");
    add(flags, mode.noLoop(), "noloop");
    add(flags, tracking.isRedirectBroken(), "broken_redirect");
    return flags;
  }

  private static void add(List<String> flags, boolean yes, String flag) {
    if (yes) {
      flags.add(flag);
    }
  }
}
