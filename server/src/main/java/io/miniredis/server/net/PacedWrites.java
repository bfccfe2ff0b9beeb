package io.miniredis.server.net;

import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.value.HeapSize;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a large reply from the heap as fast as the peer reads it, so that it needs little direct
 * memory. Later writes wait after it. Unlike Netty's {@code ChunkedWriteHandler} it sends nothing
 * that was not flushed, since replies may wait for an fsync.
 */
final class PacedWrites extends ChannelOutboundHandlerAdapter {
  /**
   * The outbound message for a large reply, which holds its unsent heap chunks. The promise of its
   * write completes when the last byte has left the heap.
   */
  final class Reply {
    private final ArrayDeque<ByteBuffer> chunks;

    private Reply(DetachedReply reply) {
      chunks = new ArrayDeque<>(reply.chunks());
      chunks.forEach(chunk -> countWhole(chunk, 1));
    }

    /** Drops the bytes that were not sent. */
    void drop() {
      chunks.forEach(chunk -> countWhole(chunk, -1));
      chunks.clear();
    }
  }

  private static final int CHUNK_OVERHEAD = 64; // its ByteBuffer, and a slot in the queue

  private final IntSupplier pieceBytes;
  private final ArrayDeque<PendingWrite> writes = new ArrayDeque<>();
  private @Nullable ChannelHandlerContext context;
  private int flushed; // the first of the writes
  private boolean sending;
  private volatile long copiedBytes;
  private volatile long borrowedBytes;
  private long chunkBytes; // on the heap
  private volatile long directBytes; // of the writes after a reply

  /**
   * Creates the handler for one channel.
   *
   * @param pieceBytes supplies the maximum number of bytes to copy to direct memory at once
   */
  PacedWrites(IntSupplier pieceBytes) {
    this.pieceBytes = pieceBytes;
  }

  /** Wraps a reply in a message to write to the channel, and starts counting its memory. */
  Reply messageOf(DetachedReply reply) {
    return new Reply(reply);
  }

  /**
   * Adds (1) or subtracts (-1) a chunk's memory. Its whole array counts until its last byte is
   * sent.
   */
  private void countWhole(ByteBuffer chunk, int sign) {
    count(chunk, sign * (long) chunk.remaining());
    long array = chunk.isReadOnly() ? 0 : HeapSize.ofBytes(chunk.capacity());
    chunkBytes += sign * (CHUNK_OVERHEAD + array);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes
  private void count(ByteBuffer chunk, long bytes) {
    if (chunk.isReadOnly()) {
      borrowedBytes += bytes;
    } else {
      copiedBytes += bytes;
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes
  private void countDirect(long bytes) {
    directBytes += bytes;
  }

  /** The unsent bytes that are copies on the heap. */
  long copiedBytes() {
    return copiedBytes;
  }

  /**
   * The heap size of the queued replies, without the stored values that they refer to. Only for the
   * event loop.
   */
  long chunkBytes() {
    return chunkBytes;
  }

  /** The number of writes not yet passed to the channel. Only for the event loop. */
  int waitingWrites() {
    return writes.size();
  }

  /** The unsent bytes that are read straight from stored values, without a copy. */
  long borrowedBytes() {
    return borrowedBytes;
  }

  /** The bytes in direct memory that were not yet passed to the channel. */
  long directBytes() {
    return directBytes;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (writes.isEmpty() && !(message instanceof Reply)) {
      ctx.write(message, promise);
    } else {
      PendingWrite write = new PendingWrite(message, promise);
      countDirect(write.directBytes());
      writes.add(write);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    flushed = writes.size();
    ctx.flush();
    resume();
  }

  /** Sends flushed writes while the channel is writable; returns whether none is left. */
  boolean resume() {
    ChannelHandlerContext ctx = context;
    if (ctx == null || sending) {
      return flushed == 0;
    }
    sending = true;
    try {
      while (flushed > 0 && ctx.channel().isWritable()) {
        sendPiece(ctx);
        ctx.flush();
      }
    } finally {
      sending = false;
    }
    return flushed == 0;
  }

  private void sendPiece(ChannelHandlerContext ctx) {
    PendingWrite first = writes.element();
    if (first.message() instanceof Reply reply && !reply.chunks.isEmpty()) {
      int length = (int) Math.min(pieceBytes.getAsInt(), copiedBytes + borrowedBytes);
      ByteBuf piece = ctx.alloc().directBuffer(length, length);
      while (!reply.chunks.isEmpty()
          && (piece.isWritable() || !reply.chunks.element().hasRemaining())) {
        ByteBuffer chunk = reply.chunks.element();
        int some = Math.min(chunk.remaining(), piece.writableBytes());
        piece.writeBytes(chunk.slice(chunk.position(), some));
        chunk.position(chunk.position() + some);
        count(chunk, -some);
        if (!chunk.hasRemaining()) {
          countWhole(reply.chunks.remove(), -1);
        }
      }
      ctx.write(piece, ctx.voidPromise());
      if (!reply.chunks.isEmpty()) {
        return;
      }
    }
    writes.remove();
    flushed--;
    if (first.message() instanceof Reply) {
      first.promise().trySuccess();
    } else {
      countDirect(-first.directBytes());
      ctx.write(first.message(), first.promise());
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    dropAll();
  }

  /** Discards all writes, since the channel is closed. */
  void dropAll() {
    flushed = 0;
    for (PendingWrite write = writes.poll(); write != null; write = writes.poll()) {
      countDirect(-write.directBytes());
      write.discard();
    }
  }
}
