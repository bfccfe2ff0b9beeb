package io.miniredis.client.internal.queue;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;

/**
 * The arguments of a retried Q.DONE, with REPEATABLE added so that an already finished job counts
 * as success. A first attempt omits it, since acknowledging twice is the caller's mistake.
 */
final class RetriedDoneArguments extends CommandArgs<byte[], byte[]> {
  private final CommandArgs<byte[], byte[]> first;

  RetriedDoneArguments(CommandArgs<byte[], byte[]> first) {
    super(ByteArrayCodec.INSTANCE);
    this.first = first;
    add("REPEATABLE");
  }

  @Override
  public int count() {
    return first.count() + super.count();
  }

  @Override
  public void encode(ByteBuf out) {
    first.encode(out);
    super.encode(out);
  }
}
