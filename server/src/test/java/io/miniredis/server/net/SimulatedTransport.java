package io.miniredis.server.net;

import io.miniredis.server.engine.CronDriver;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Scheduler;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the {@link NetworkServer} in a simulation: one event loop in virtual time, and channels
 * without sockets. They carry the real {@link Connection}, which holds commands and replies.
 */
public final class SimulatedTransport {

  private static final SocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  /** The client's end of a connection. */
  public interface Peer {
    void received(byte[] bytes);

    void closed();
  }

  /** Where the next connections come from. */
  public SocketAddress clientAddress = ADDRESS;

  private final Engine engine;
  private final Scheduler.Loop loop;
  private final EventLoop eventLoop = new VirtualEventLoop();
  private final EventLoopContext context;

  /** Starts the event loop and the cron of an engine. */
  public SimulatedTransport(Engine engine) {
    this.engine = engine;
    loop = engine.scheduler().newLoop("event-loop");
    context = new EventLoopContext(engine.dispatchers().getFirst(), loop, () -> {});
    engine.pubsub().mailbox(0).bind(loop);
    CronDriver.start(engine, loop, () -> {});
  }

  public Executor eventLoop() {
    return loop;
  }

  /** Accepts a connection. */
  public Socket connect(Peer peer) {
    Socket socket = new Socket(peer);
    loop.execute(() -> {
      eventLoop.register(socket);
      AdmissionControl.acquireSlot(engine);
      Connection.begin(socket, engine, context);
    });
    return socket;
  }

  /** The server's end of a connection. */
  public final class Socket extends AbstractChannel {
    private final Peer peer;
    private final SocketAddress remote = clientAddress;
    private final ChannelConfig config = new DefaultChannelConfig(this).setAllocator(new OnHeap());
    private final Queue<byte[]> input = new ArrayDeque<>();
    private boolean open = true;

    private Socket(Peer peer) {
      super(null);
      this.peer = peer;
    }

    /** Passes bytes of the client to the server. */
    public void receive(byte[] bytes) {
      input.add(bytes);
      loop.execute(this::deliver);
    }

    /** Closes the connection as its client. */
    public void hangUp() {
      loop.execute(this::close);
    }

    private void deliver() {
      while (open && config.isAutoRead() && !input.isEmpty()) {
        pipeline()
            .fireChannelRead(Unpooled.wrappedBuffer(input.remove()))
            .fireChannelReadComplete();
      }
    }

    @Override
    protected void doBeginRead() {
      if (!input.isEmpty()) {
        loop.execute(this::deliver);
      }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer output) {
      while (output.current() instanceof ByteBuf bytes) {
        peer.received(ByteBufUtil.getBytes(bytes));
        output.remove();
      }
    }

    @Override
    protected void doClose() {
      open = false;
      peer.closed();
    }

    @Override
    protected void doDisconnect() {
      doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
      throw new UnsupportedOperationException();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
      return new AbstractUnsafe() {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
          throw new UnsupportedOperationException();
        }
      };
    }

    @Override
    protected boolean isCompatible(EventLoop other) {
      return true;
    }

    @Override
    protected SocketAddress localAddress0() {
      return ADDRESS;
    }

    @Override
    protected SocketAddress remoteAddress0() {
      return remote;
    }

    @Override
    public ChannelConfig config() {
      return config;
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public boolean isActive() {
      return open;
    }

    @Override
    public ChannelMetadata metadata() {
      return new ChannelMetadata(false);
    }
  }

  /** A crash releases no buffer, so all are left to the garbage collector. */
  private static final class OnHeap extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
      return Unpooled.buffer(capacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
      return newHeapBuffer(capacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  /** It ends with its process, and has no timers: only a full heap makes a connection set one. */
  private final class VirtualEventLoop extends AbstractEventExecutor implements EventLoop {
    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
      return loop.inLoop();
    }

    @Override
    public ChannelFuture register(Channel channel) {
      return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
      promise.channel().unsafe().register(this, promise);
      return promise;
    }

    @Override
    @Deprecated
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
      return register(promise);
    }

    @Override
    public EventLoopGroup parent() {
      return this;
    }

    @Override
    public EventLoop next() {
      return this;
    }

    @Override
    public boolean isShuttingDown() {
      return false;
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
      return terminationFuture();
    }

    @Override
    public Future<?> terminationFuture() {
      throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    public void shutdown() {}
  }
}
