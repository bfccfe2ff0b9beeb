package io.miniredis.server.testserver.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandChecks;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.PermissionCheck;
import io.miniredis.server.engine.client.QueuedCommand;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.testserver.journal.Handshake;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The properties of a command that faults match. */
record FaultContext(Engine engine, Session session, CommandTable.Row row, Call call) {
  /** The decoded command; null if it is exempt, or the server rejects it anyway. */
  static @Nullable FaultContext of(Engine engine, Session session, CommandDecoder decoder) {
    int[] offsets = new int[decoder.argc()];
    int[] lengths = new int[decoder.argc()];
    Arrays.setAll(offsets, decoder::offset);
    Arrays.setAll(lengths, decoder::length);
    Call call = newCall(engine);
    call.show(decoder.buffer(), offsets, lengths, 0, decoder.argc());
    CommandTable.Row row = engine.commands().find(call);
    if (row == null
        || row.spec().isTestCommand()
        || !row.spec().acceptsCount(call.argc())
        || (!session.authenticated()
            && engine.users().needPassword()
            && !row.spec().is(CommandFlag.NO_AUTH))
        || new PermissionCheck().check(session.user(), row, call) != null) {
      return null;
    }
    return new FaultContext(engine, session, row, call);
  }

  private static Call newCall(Engine engine) {
    return engine.newCall(engine.dispatchers().get(0).state(), new ReplyWriter());
  }

  /** The properties of a command that this client has queued in its transaction. */
  FaultContext ofQueued(QueuedCommand command) {
    Call queued = newCall(engine);
    command.show(queued);
    return new FaultContext(
        engine, session, Objects.requireNonNull(engine.commands().find(queued)), queued);
  }

  boolean isScriptMissing() {
    return row.command().isScriptMissing(call);
  }

  boolean isHandshake() {
    return Handshake.includes(session, row.spec(), call);
  }

  boolean hasKey(String glob) {
    KeyFinder keys = new KeyFinder();
    keys.find(row.spec(), call);
    for (int i = 0; i < keys.count(); i++) {
      if (GlobPattern.matches(Slice.of(glob.getBytes(UTF_8)), call.arg(keys.index(i)))) {
        return true;
      }
    }
    return false;
  }

  /** Whether it may write: itself, in a script, or in the queued commands of a transaction. */
  boolean mayWrite() {
    return CommandChecks.mayWrite(session, row, call);
  }

  /** Whether a glob pattern matches a client's name. */
  static boolean matches(String glob, String name) {
    return GlobPattern.matches(
        Slice.of(glob.getBytes(UTF_8)), Slice.of(SurrogateEscape.encode(name)));
  }
}
