package io.miniredis.server.net;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.client.DetachedReply;
import io.miniredis.server.engine.client.OutputBufferLimiter;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.stats.ServerStats;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The output of one connection: writes replies and messages to the channel, and counts their bytes.
 *
 * <p>If nothing else is pending, replies wait for the flush in the loop's {@link StagingBuffer}.
 * They are then the only pending bytes: any further write first moves them to Netty's queue. Short
 * messages take the same way, but are copied only at the flush, because those for many subscribers
 * interleave.
 *
 * <p>A reply must not leave before its write is committed or fsynced. While one waits for that,
 * {@link DurableReplies} has the later replies {@linkplain #holdUntilCommit held} here, and
 * releases them as their commits arrive.
 */
final class ConnectionOutput {
  private static final long LARGE = 1 << 20;
  private static final int LARGE_PIECE = 1 << 20;
  private static final int SMALL_PIECE = 16 * 1024;
  private static final long LONG_BACKLOG = 1 << 20;
  private static final int SMALL_FRAME = 1024;
  private static final int KEPT_MESSAGES = 16; // the capacity that an idle subscriber may keep

  /**
   * The heap overhead of a queued write, in bytes: Netty's queue entry and the buffer's objects.
   */
  private static final int WRITE_OVERHEAD = 400;

  private final Channel channel;
  private final boolean secure;
  private final Clock clock;
  private final OutputBufferLimiter outputBufferLimiter;
  private final MemoryBudget memory;
  private final ServerStats stats;
  private final LoopBinding loop;
  private boolean unflushed; // there are writes since the last flush
  private boolean holding; // further writes wait for a commit
  private boolean mayStage;
  private int stagedFrom;
  private int stagedBytes;
  private @Nullable List<byte[]> messages; // to be staged; only if nothing else is pending
  private int messageBytes;
  private long sent;
  private long writesSinceDrained;
  private long sentWhenDrained;
  private volatile @Nullable PacedWrites paced; // in the pipeline since the first large reply
  // Created on first use. Netty's PendingWriteQueue would make the channel unwritable, and so keep
  // PacedWrites from sending the replies before it.
  private @Nullable ArrayDeque<PendingWrite> held;
  private volatile long heldBytes;

  ConnectionOutput(
      Channel channel,
      Clock clock,
      ServerStats stats,
      OutputBufferLimiter outputBufferLimiter,
      MemoryBudget memory,
      LoopBinding loop) {
    this.channel = channel;
    this.secure = channel.pipeline().get(SslHandler.class) != null;
    this.mayStage = channel instanceof UnixChannel && loop.context().staging != null;
    this.clock = clock;
    this.outputBufferLimiter = outputBufferLimiter;
    this.memory = memory;
    this.stats = stats;
    this.loop = loop;
  }

  /**
   * Holds all further writes until they are released, so that a flush sends only the earlier ones.
   * They still count as pending.
   */
  void holdUntilCommit() {
    holding = true;
  }

  /** The number of writes that are held for a commit. */
  int heldWrites() {
    return held == null ? 0 : held.size();
  }

  /**
   * Passes the oldest held writes, whose commit has arrived, to the channel. The next flush sends
   * them.
   */
  void releaseCommitted(int writes) {
    for (int i = 0; i < writes && heldWrites() > 0; i++) { // a failed write may drop the rest
      PendingWrite write = takeHeld();
      channel.write(write.message(), write.promise());
    }
  }

  private PendingWrite takeHeld() {
    PendingWrite write = Objects.requireNonNull(held).remove();
    countHeld(-write.directBytes());
    return write;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes
  private void countHeld(long bytes) {
    heldBytes += bytes;
  }

  /** Whether the channel would be writable if it had the held writes too. */
  boolean isWritable() {
    return holding ? heldBytes < channel.bytesBeforeUnwritable() : channel.isWritable();
  }

  /** Runs an action when the writes so far have been sent, or have failed. */
  void afterWrites(Runnable action) {
    send(Unpooled.EMPTY_BUFFER, channel.newPromise().addListener(done -> action.run()));
  }

  /** Passes all held writes to the channel, since no earlier reply waits for a commit. */
  void stopHolding() {
    holding = false;
    unflushed |= heldWrites() > 0;
    releaseCommitted(heldWrites());
  }

  /** Discards the held writes, since the peer has disconnected. */
  void discardHeld() {
    unstage(0);
    holding = false;
    while (heldWrites() > 0) {
      takeHeld().discard();
    }
  }

  /**
   * Immediately frees the large replies that still wait on the heap for a closed channel. Netty
   * would free them only in a later task.
   */
  void dropPaced() {
    PacedWrites handler = paced;
    if (handler != null) {
      handler.dropAll();
    }
  }

  /** Whether there are writes since the last flush. */
  boolean isUnflushed() {
    return unflushed;
  }

  /** Flushes all writes, except those that are held for a commit. */
  void flush() {
    unflushed = false;
    stageMessages();
    if (stagedBytes > 0) {
      unstage(channel.isOpen() ? staging().send(channel, stagedFrom, stagedBytes) : 0);
      if (isDirect()) {
        return;
      }
    }
    channel.flush();
  }

  /**
   * Whether replies may bypass Netty and go straight to the socket: the pipeline has a single
   * handler, and the outbound queue is empty.
   */
  private boolean isDirect() {
    ChannelPipeline pipeline = channel.pipeline();
    return NettyInternals.isDrained(channel) && pipeline.firstContext() == pipeline.lastContext();
  }

  private boolean canStage() {
    return mayStage && stagedBytes == 0 && !holding && isDirect();
  }

  /** Copies the waiting messages to the {@link StagingBuffer}, or else to Netty's queue. */
  private void stageMessages() {
    int bytes = messageBytes;
    if (bytes == 0) {
      return;
    }
    List<byte[]> frames = Objects.requireNonNull(messages);
    messageBytes = 0;
    messages = null;
    loop.context().countCopies(bytes);
    if (staging().hasRoomFor(bytes)) {
      stagedFrom = staging().add(frames);
      stagedBytes = bytes;
    } else if (channel.isOpen()) {
      ByteBuf copy = channel.alloc().directBuffer(bytes, bytes);
      frames.forEach(copy::writeBytes);
      NettyInternals.enqueue(channel, copy);
    }
    if (frames.size() <= KEPT_MESSAGES) {
      frames.clear();
      messages = frames;
    }
  }

  private StagingBuffer staging() {
    return Objects.requireNonNull(loop.context().staging);
  }

  /**
   * Frees this connection's range of the {@link StagingBuffer}. Bytes that the socket has not
   * accepted go straight to Netty's outbound queue, past any handler that was added since they were
   * written.
   */
  private void unstage(int sentBytes) {
    stageMessages();
    if (stagedBytes == 0) {
      return;
    }
    int rest = stagedBytes - sentBytes;
    stagedBytes = 0;
    try {
      if (rest > 0 && channel.isOpen()) {
        ByteBuf copy = staging().copy(channel, stagedFrom + sentBytes, rest);
        NettyInternals.enqueue(channel, copy);
      }
    } finally {
      staging().release();
    }
  }

  /**
   * Stops using the {@link StagingBuffer}, since another writer on the channel would overtake
   * replies that wait there.
   */
  void endStaging() {
    unstage(0);
    mayStage = false;
  }

  private void send(ByteBuf message) {
    unflushed = true;
    send(message, channel.voidPromise());
  }

  private void send(Object message, ChannelPromise promise) {
    unstage(0);
    writesSinceDrained++;
    if (!holding) {
      channel.write(message, promise);
      return;
    }
    if (held == null) {
      held = new ArrayDeque<>();
    }
    PendingWrite write = new PendingWrite(message, promise);
    held.add(write);
    countHeld(write.directBytes());
  }

  /**
   * Closes the connection once all pending writes are sent. The FIN follows the last reply as
   * closely as possible, so that a connection pool does not find the socket open after QUIT.
   *
   * <p>A native transport sends both in one segment. NIO needs two system calls, so the thread
   * yields first to avoid being preempted between them.
   */
  void writeEnd() {
    ChannelPromise written = channel.newPromise();
    boolean plain = channel.isActive() && !secure;
    SelectableChannel nio = NettyInternals.nioSocket(channel);
    if (plain && channel instanceof UnixChannel && channel instanceof SocketChannel socket) {
      channel.config().setOption(Cork.TCP_CORK, 1);
      // With unread input, a close alone would reset the connection, and discard the reply.
      written.addListener(done -> socket.shutdownOutput());
    } else if (plain && unflushed && nio != null) {
      written.addListener(done -> shutDownOutput(nio));
      loop.context().yieldOncePerTurn();
    }
    send(Unpooled.EMPTY_BUFFER, written.addListener(ChannelFutureListener.CLOSE));
  }

  /** Sends the FIN at once. Netty would first create an exception with a stack trace. */
  private static void shutDownOutput(SelectableChannel socket) {
    try {
      ((java.nio.channels.SocketChannel) socket).shutdownOutput();
    } catch (IOException e) {
      // the connection has ended already
    }
  }

  /**
   * Linux's {@code TCP_CORK}. It is a class of its own, so that it is loaded only with the native
   * transport.
   */
  private static final class Cork {
    private static final int LINUX_SOL_TCP = 6;
    private static final int LINUX_TCP_CORK = 3;

    static final ChannelOption<Integer> TCP_CORK =
        new IntegerUnixChannelOption("TCP_CORK", LINUX_SOL_TCP, LINUX_TCP_CORK);
  }

  /**
   * Queues the content of {@code reply} for the next flush, and clears that writer.
   *
   * @param size the number of bytes in {@code reply}
   */
  void write(ReplyWriter reply, long size) {
    if (size == 0) {
      return;
    }
    if (messageBytes == 0 && canStage() && staging().hasRoomFor(size)) {
      stagedFrom = staging().add(reply);
      stagedBytes = (int) size;
      unflushed = true;
    } else {
      sendChunks(reply);
    }
    count(size);
    reply.clear();
  }

  private void sendChunks(ReplyWriter reply) {
    int chunks = reply.chunks();
    for (int i = 0; i < chunks; i++) {
      int n = reply.chunkLength(i);
      if (n > 0) {
        ByteBuf out = channel.alloc().directBuffer(n, n);
        out.writeBytes(reply.chunk(i), 0, n);
        send(out);
      }
    }
  }

  /** Whether replies of this size are too large to be copied to direct memory at once. */
  boolean mustPace(long size) {
    return size > LARGE || (size > SMALL_PIECE && isDirectMemoryShort(size));
  }

  private boolean isDirectMemoryShort(long more) {
    return memory.unread() + more > OutputLimit.COPIED.bytes;
  }

  /**
   * Queues a reply that was detached from its {@link ReplyWriter} for the next flush. A large one
   * stays on the heap, and is sent in pieces as the client reads.
   */
  void write(DetachedReply reply) {
    long size = reply.size();
    count(size);
    ByteBuffer first = reply.chunks().get(0);
    if (size == first.remaining() && !mustPace(size)) {
      reply.drop();
      send(Unpooled.wrappedBuffer(first));
      return;
    }
    PacedWrites handler = paced;
    if (handler == null) {
      handler = new PacedWrites(() -> isDirectMemoryShort(LARGE_PIECE) ? SMALL_PIECE : LARGE_PIECE);
      channel.pipeline().addLast(handler);
      paced = handler;
    }
    PacedWrites.Reply message = handler.messageOf(reply);
    ChannelPromise promise = channel.newPromise();
    Runnable ended = reply.ended(); // the reply itself would keep the chunks that are sent
    promise.addListener(sent -> {
      message.drop();
      ended.run();
    });
    reply.counted().run();
    unflushed = true;
    if (channel.isActive()) {
      send(message, promise);
    } else {
      promise.setFailure(new ClosedChannelException());
    }
  }

  /**
   * Continues sending a large reply. Returns whether all flushed writes have reached the channel.
   */
  boolean resume() {
    PacedWrites handler = paced;
    return handler == null || handler.resume();
  }

  /**
   * Writes an encoded message that goes to many clients, such as a Pub/Sub message. Connections of
   * the same event loop share one buffer for it, unless it is short and can be sent at once.
   */
  void writeShared(byte[] frame) {
    if (frame.length > OutputLimit.COPIED.bytes) {
      write(DetachedReply.of(frame));
      return;
    }
    if (frame.length <= SMALL_FRAME && canStage()) {
      messages = messages == null ? new ArrayList<>() : messages;
      messages.add(frame);
      messageBytes += frame.length;
      unflushed = true;
    } else {
      // A pool rounds sizes up, to nearly twice as much: too much for a long backlog of messages.
      boolean exact = frame.length > SMALL_FRAME && pending() > LONG_BACKLOG;
      send(
          loop.context().shared(frame, exact ? UnpooledByteBufAllocator.DEFAULT : channel.alloc()));
    }
    count(frame.length);
  }

  private void count(long bytes) {
    sent += bytes;
    stats.outputBytes.add(bytes);
  }

  /** The number of bytes ever sent. */
  long sent() {
    return sent;
  }

  /** The bytes that the peer has not read yet. */
  long pending() {
    return pendingDirect() + pendingCopies() + pendingBorrowed();
  }

  /** The part of {@link #pending} that is in direct memory. */
  long pendingDirect() {
    PacedWrites handler = paced;
    return stagedBytes
        + messageBytes
        + heldBytes
        + NettyInternals.queuedBytes(channel)
        + (handler == null ? 0 : handler.directBytes());
  }

  /**
   * Estimates the heap memory of the pending writes in bytes, including their object overhead but
   * not the stored values that they refer to. Call it only on the event loop.
   */
  long heapBytes() {
    long writes = Math.max(NettyInternals.queuedWrites(channel), writesInTls()) + heldWrites();
    PacedWrites handler = paced;
    return handler == null
        ? writes * WRITE_OVERHEAD
        : (writes + handler.waitingWrites()) * WRITE_OVERHEAD + handler.chunkBytes();
  }

  /**
   * Estimates the number of writes that the TLS handler has queued for a slow peer; it reports only
   * their total size.
   */
  private long writesInTls() {
    long bytes = secure ? pendingDirect() : 0;
    if (bytes == 0) {
      writesSinceDrained = 0;
      sentWhenDrained = sent;
      return 0;
    }
    return (long) (writesSinceDrained * Math.min(1, (double) bytes / (sent - sentWhenDrained)));
  }

  /** Whether parts of a large reply still wait on the heap. Thread-safe. */
  boolean hasPacedReplies() {
    return pendingCopies() + pendingBorrowed() > 0;
  }

  /** The part of {@link #pending} that is copied on the heap. */
  private long pendingCopies() {
    PacedWrites handler = paced;
    return handler == null ? 0 : handler.copiedBytes();
  }

  /** The part of {@link #pending} that is sent straight from stored values, without a copy. */
  long pendingBorrowed() {
    PacedWrites handler = paced;
    return handler == null ? 0 : handler.borrowedBytes();
  }

  /**
   * Whether a client exceeds client-output-buffer-limit and must be disconnected; counts and logs
   * that.
   *
   * @param more bytes to write in addition to the pending ones
   */
  boolean isTooMuchFor(Session session, long more) {
    long bytes = pending() + more;
    boolean tooMuch = outputBufferLimiter.exceedsLimit(session, bytes, clock.millis());
    if (tooMuch && session.buffers().markOverLimit()) {
      OutputBufferLimiter.logClosing(session, bytes);
      stats.outputLimitReached.increment();
    }
    return tooMuch;
  }
}
