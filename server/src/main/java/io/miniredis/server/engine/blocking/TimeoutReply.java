package io.miniredis.server.engine.blocking;

import io.miniredis.protocol.ReplyWriter;

/**
 * Writes the reply of a blocking command that has timed out, or may not block. It runs without
 * locks and without a memory limit, so it must neither hold nor send stored data.
 */
@FunctionalInterface
public interface TimeoutReply {
  TimeoutReply NIL = ReplyWriter::nil;
  TimeoutReply NIL_ARRAY = ReplyWriter::nilArray;
  TimeoutReply ZERO = reply -> reply.integer(0);

  void reply(ReplyWriter reply);
}
