package io.miniredis.server.engine.blocking;

import io.miniredis.protocol.ReplyWriter;

/**
 * Writes the reply of a blocking command that has timed out, or may not block. It runs without
 * locks and without a memory limit, so it must neither hold nor send stored data.
 */
@FunctionalInterface
public interface TimeoutReply {
  TimeoutReply NIL = Constant.NIL;
  TimeoutReply NIL_ARRAY = Constant.NIL_ARRAY;
  TimeoutReply ZERO = Constant.ZERO;

  void reply(ReplyWriter reply);

  /** One class for the usual replies, since every start loads them. */
  enum Constant implements TimeoutReply {
    NIL,
    NIL_ARRAY,
    ZERO;

    @Override
    public void reply(ReplyWriter reply) {
      switch (this) {
        case NIL -> reply.nil();
        case NIL_ARRAY -> reply.nilArray();
        case ZERO -> reply.integer(0);
      }
    }
  }
}
