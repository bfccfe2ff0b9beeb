package io.miniredis.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;

/** A write that has not been passed to the channel yet. */
record PendingWrite(Object message, ChannelPromise promise) {
  /** Its size, or 0 for a {@link PacedWrites.Reply}, which counts its heap chunks itself. */
  long directBytes() {
    return message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
  }

  /** Releases the message and fails the promise, since the channel is closed. */
  void discard() {
    ReferenceCountUtil.release(message);
    if (!promise.isVoid()) {
      promise.tryFailure(new ClosedChannelException());
    }
  }
}
