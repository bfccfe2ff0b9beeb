package io.miniredis.server.command.string;

import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.overwrite;

import io.miniredis.server.command.shared.ExpiryOption;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;

/**
 * Sets strings, all or none, if none of their keys exists (NX) or all do (XX), with one expiry for
 * all; replies 1, or 0 if nothing was set. An expiry in the past removes the keys.
 *
 * <p>Checked in this order: the number of keys, that there are as many pairs, the options' syntax,
 * the expiry's number and range, then the condition.
 */
final class MSetEx implements Command {
  private static final CommandError NUMBER = CommandError.of("ERR invalid numkeys value");
  private static final CommandError PAIRS = CommandError.of("ERR wrong number of key-value pairs");
  private static final int FIRST_KEY = 2;

  static final CommandSpec MSETEX =
      CommandSpec.string(
              "MSETEX",
              -4,
              "numkeys key value [key value ...] [NX | XX] [EX seconds | PX milliseconds"
                  + " | EXAT unix-time-seconds | PXAT unix-time-milliseconds | KEEPTTL]")
          .flags(CommandFlag.DENYOOM, CommandFlag.WRITE)
          .keys(overwrite(1, UPDATE).keynum(0, 1, 2))
          .tips("request_policy:multi_shard", "response_policy:all_succeeded")
          .docs(
              "8.4.0",
              "O(N) for N keys",
              "Sets several strings, all or none, optionally on a condition and with an expiry.");

  @Override
  public void execute(Call call) {
    long keys = call.longArg(1, 1, Integer.MAX_VALUE, NUMBER);
    if (2 * keys > call.argc() - FIRST_KEY) {
      throw PAIRS;
    }
    int end = FIRST_KEY + 2 * (int) keys;
    int condition = 0; // -1 is NX, 1 is XX
    boolean keepTtl = false;
    int expiryAt = 0;
    for (int i = end; i < call.argc(); i++) {
      Slice word = call.arg(i);
      if (word.is("NX") && condition <= 0) {
        condition = -1;
      } else if (word.is("XX") && condition >= 0) {
        condition = 1;
      } else if (word.is("KEEPTTL") && expiryAt == 0) {
        keepTtl = true;
      } else if (keepTtl) {
        throw CommandError.SYNTAX;
      } else {
        ExpiryOption.checkRepetition(call, i, expiryAt);
        expiryAt = i++;
      }
    }
    long expiry = expiryAt == 0 ? PackedRecord.NO_EXPIRY : ExpiryOption.parse(call, expiryAt);
    if (!holds(call, end, condition)) {
      call.reply().integer(0);
      return;
    }
    for (int i = FIRST_KEY; i < end; i += 2) {
      Slice value = call.arg(i + 1);
      long at = keepTtl ? call.expiry(i) : expiry;
      call.setString(i, value.array(), value.offset(), value.length(), at);
      if (expiry != PackedRecord.NO_EXPIRY) {
        call.changed(i, KeyspaceEvent.EXPIRE, 0);
      }
      call.changed(i, Set.EVENT, 1);
      StatePropagation.ofString(call, i);
    }
    call.reply().integer(1);
  }

  private static boolean holds(Call call, int end, int condition) {
    for (int i = FIRST_KEY; condition != 0 && i < end; i += 2) {
      if (call.exists(i) != condition > 0) {
        return false;
      }
    }
    return true;
  }
}
