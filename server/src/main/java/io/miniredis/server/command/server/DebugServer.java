package io.miniredis.server.command.server;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerCron;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The DEBUG subcommands about the server, not about keys. */
final class DebugServer {

  private static final Logger LOG = LoggerFactory.getLogger("io.miniredis.server.debug");
  private static final double NANOS_PER_SECOND = 1e9;

  private final Replication replication;
  private final ServerCron serverCron;
  private final LazyScripting scripting;

  private DebugServer(Replication replication, ServerCron serverCron, LazyScripting scripting) {
    this.replication = replication;
    this.serverCron = serverCron;
    this.scripting = scripting;
  }

  static List<DebugSubcommand> all(ServerParts server) {
    Engine engine = server.engine();
    DebugServer debugServer =
        new DebugServer(server.replication(), engine.serverCron(), server.scripting());
    return List.of(
        new DebugSubcommand("CHANGE-REPL-ID", 0, 0, debugServer::changeReplicationId),
        new DebugSubcommand(
            "CONFIG-REWRITE-FORCE-ALL",
            0,
            0,
            call -> ConfigSubcommands.rewriteFile(call, true, engine.config(), server.cluster())),
        new DebugSubcommand("ERROR", 1, 1, DebugServer::error),
        new DebugSubcommand("JMAP", 0, 0, DebugServer::jmap),
        new DebugSubcommand("LOG", 1, 1, DebugServer::log),
        new DebugSubcommand("PAUSE-CRON", 1, 1, debugServer::pauseCron),
        new DebugSubcommand("PROTOCOL", 1, 1, DebugProtocol::reply),
        new DebugSubcommand("SET-ACTIVE-EXPIRE", 1, 1, debugServer::activeExpiry),
        new DebugSubcommand("SET-DISABLE-DENY-SCRIPTS", 1, 1, debugServer::allowInScripts),
        new DebugSubcommand("SLEEP", 1, 1, DebugServer::sleep),
        new DebugSubcommand("STRINGMATCH-LEN", 2, 2, DebugServer::match));
  }

  private void changeReplicationId(Call call) {
    replication.dataReplaced();
    LOG.info("Changing replication ID after receiving DEBUG CHANGE-REPL-ID");
    call.reply().simple(SharedReplies.OK);
  }

  /** Replies with an error that INFO does not count as one. */
  private static void error(Call call) {
    call.reply().error(call.arg(2).toString());
  }

  private static void jmap(Call call) {
    Runtime jvm = Runtime.getRuntime();
    String text =
        String.format(
            Locale.ROOT,
            "heap max: %d\nheap committed: %d\nheap in use: %d\nprocessors: %d\nthreads: %d\n",
            jvm.maxMemory(),
            jvm.totalMemory(),
            jvm.totalMemory() - jvm.freeMemory(),
            jvm.availableProcessors(),
            Thread.activeCount());
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    call.reply().verbatim("txt", bytes, 0, bytes.length);
  }

  private static void log(Call call) {
    LOG.warn("DEBUG LOG: {}", call.arg(2).toString().replaceAll("\\p{Cntrl}", " "));
    call.reply().simple(SharedReplies.OK);
  }

  private void activeExpiry(Call call) {
    serverCron.activeExpiry().enable(isOn(call));
    call.reply().simple(SharedReplies.OK);
  }

  private void pauseCron(Call call) {
    serverCron.pause(isOn(call));
    call.reply().simple(SharedReplies.OK);
  }

  private void allowInScripts(Call call) {
    scripting.get().allowAllCommands(isOn(call));
    call.reply().simple(SharedReplies.OK);
  }

  private static boolean isOn(Call call) {
    Slice on = call.arg(2);
    return on.isLong() && on.asLong() != 0;
  }

  /** Blocks this event loop with all shards locked, on purpose. */
  private static void sleep(Call call) {
    Slice seconds = call.arg(2);
    double nanos = seconds.isDouble() ? seconds.asDouble() * NANOS_PER_SECOND : 0;
    try {
      TimeUnit.NANOSECONDS.sleep((long) nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandError.of("ERR interrupted");
    }
    call.reply().simple(SharedReplies.OK);
  }

  private static void match(Call call) {
    call.reply().integer(GlobPattern.matches(call.arg(2), call.arg(3)) ? 1 : 0);
  }
}
