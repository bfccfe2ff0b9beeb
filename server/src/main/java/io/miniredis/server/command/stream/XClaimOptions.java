package io.miniredis.server.command.stream;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.stream.StreamId;

/** The options of XCLAIM, after the ids. */
final class XClaimOptions {
  private static final CommandError IDLE =
      CommandError.of("ERR Invalid IDLE option argument for XCLAIM");
  private static final CommandError TIME =
      CommandError.of("ERR Invalid TIME option argument for XCLAIM");
  private static final CommandError RETRY_COUNT =
      CommandError.of("ERR Invalid RETRYCOUNT option argument for XCLAIM");

  /** FORCE: also claim entries that are not pending, if the stream has them. */
  boolean force;

  /** JUSTID: reply with ids, and do not count a delivery. */
  boolean idsOnly;

  /** RETRYCOUNT: the new number of deliveries; negative: unchanged. */
  long retryCount = -1;

  /** The new delivery time: never later than now. */
  long deliveredAt;

  StreamId lastId = StreamId.MIN;

  XClaimOptions(Call call, int first) {
    deliveredAt = call.time();
    OptionReader options = call.options(first);
    while (options.hasNext()) {
      if (options.accept("FORCE")) {
        force = true;
      } else if (options.accept("JUSTID")) {
        idsOnly = true;
      } else if (options.option("IDLE")) {
        deliveredAt = call.time() - call.longArg(options.value(), IDLE);
      } else if (options.option("TIME")) {
        deliveredAt = call.longArg(options.value(), TIME);
      } else if (options.option("RETRYCOUNT")) {
        retryCount = call.longArg(options.value(), RETRY_COUNT);
      } else if (options.option("LASTID")) {
        lastId = StreamIdParser.exact(call, options.value());
      } else {
        throw CommandError.of("ERR Unrecognized XCLAIM option '" + options.word() + "'");
      }
    }
    deliveredAt = call.notAfterNow(deliveredAt);
  }
}
