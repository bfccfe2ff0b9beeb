package io.miniredis.server.command.string;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Slice;

/**
 * Replies with a longest common subsequence of two strings. With LEN, replies with its length; with
 * IDX, with a map of the matching ranges, last first, and the length. An absent key counts as an
 * empty string.
 *
 * <p>Checked in this order: the types, the options' syntax, that not both LEN and IDX are given,
 * the memory for the table.
 */
final class Lcs implements Command {
  private static final CommandError NOT_STRINGS =
      CommandError.of("ERR The specified keys must contain string values");
  private static final CommandError BOTH =
      CommandError.of("ERR If you want both the length and indexes, please just use IDX.");

  private final Config config;

  Lcs(Config config) {
    this.config = config;
  }

  static final CommandSpec LCS =
      CommandSpec.string(
              "LCS", -3, "key1 key2 [LEN] [IDX] [MINMATCHLEN min-match-len] [WITHMATCHLEN]")
          .flags(CommandFlag.READONLY)
          .keys(readOnly(1, ACCESS).range(1, 1, 0))
          .docs(
              "7.0.0",
              "O(N*M) for strings of N and M bytes",
              "Returns the longest common subsequence of two strings.");

  @Override
  public void execute(Call call) {
    Slice first = call.findStringOrNull(1);
    Slice second = call.findStringOrNull(2);
    if ((first == null && call.has(1)) || (second == null && call.has(2))) {
      throw NOT_STRINGS;
    }
    Slice a = first == null ? new Slice() : first;
    Slice b = second == null ? new Slice() : second;
    boolean length = false;
    boolean indexes = false;
    boolean withMatchLength = false;
    long minMatchLength = 0;
    OptionReader options = call.options(3);
    while (options.hasNext()) {
      if (options.accept("IDX")) {
        indexes = true;
      } else if (options.accept("LEN")) {
        length = true;
      } else if (options.accept("WITHMATCHLEN")) {
        withMatchLength = true;
      } else if (options.option("MINMATCHLEN")) {
        minMatchLength = call.longArg(options.value());
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if (length && indexes) {
      throw BOTH;
    }
    long maxTable = config.number(Settings.PROTO_MAX_BULK_LEN);
    LongestCommonSubsequence common =
        new LongestCommonSubsequence(a, b, !length, maxTable, call.memory().newMeter());
    if (length) {
      call.reply().integer(common.length());
    } else if (indexes) {
      replyIndexes(call.reply(), common, minMatchLength, withMatchLength);
    } else {
      call.reply().bulk(common.bytes());
    }
  }

  private static void replyIndexes(
      ReplyWriter reply, LongestCommonSubsequence common, long minLength, boolean withLength) {
    reply.map(2);
    reply.bulk("matches");
    long matches = reply.beginArray();
    int[] count = {0};
    common.ranges((aStart, bStart, length) -> {
      if (length < minLength) {
        return;
      }
      count[0]++;
      reply.array(withLength ? 3 : 2);
      range(reply, aStart, length);
      range(reply, bStart, length);
      if (withLength) {
        reply.integer(length);
      }
    });
    reply.endArray(matches, count[0]);
    reply.bulk("len");
    reply.integer(common.length());
  }

  private static void range(ReplyWriter reply, int start, int length) {
    reply.array(2);
    reply.integer(start);
    reply.integer(start + length - 1);
  }
}
