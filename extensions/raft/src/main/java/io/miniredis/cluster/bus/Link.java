package io.miniredis.cluster.bus;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.tls.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection of the cluster bus. A frame consists of the length of its payload (int),
 * a request ID (long; negated in the response to a failed request) and the payload.
 *
 * <p>The handshake has four frames: the connector's greeting (protocol, service, sender, nonce);
 * the acceptor's nonce, name and Raft group; the connector's proofs of its secrets; and the
 * acceptor's proofs. Later frames with the ID 0 either carry new proofs (see {@link PeerTrust}), or
 * are empty and ask for a new connection, because the acceptor has new certificates or has joined a
 * group. An empty frame with the ID {@link #KEEPALIVE_ID} only shows that its sender is alive (see
 * {@link SilenceTimeout}).
 */
abstract class Link extends ByteToMessageDecoder {
  static final String PROTOCOL = "mini-redis-bus/1";
  static final String STRANGER = "it is not a node of this deployment, or its TLS settings differ";
  private static final long KEEPALIVE_ID = Long.MIN_VALUE;
  private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;
  private static final int MAX_HANDSHAKE_BYTES = 512;
  private static final int MAX_PAYLOAD_BYTES = 1 << 30;

  boolean authenticated;
  @Nullable PeerTrust trust;
  volatile @Nullable TlsContext certificates; // our TLS context at connection time
  boolean isAskedToRenew;
  private boolean failed;

  /** Handles a frame of the handshake. Returns true if the handshake is now complete. */
  abstract boolean handshake(Channel channel, byte[] payload) throws IOException;

  /** Handles a request or a response. The payload is valid only during the call. */
  abstract void receive(Channel channel, long id, ByteBuffer payload);

  abstract void handshakeFailed(String reason);

  /** Whether the Raft group ID that this node sent in the handshake has changed since. */
  boolean hasOldIdentity() {
    return false;
  }

  /**
   * Asks for this connection to be replaced, because a TLS certificate or Raft group ID has changed
   * since its handshake. Pending requests can still finish.
   */
  abstract void renew(Channel channel);

  /** Called before an authenticated connection is closed because its peer is no longer trusted. */
  abstract void distrusted(String peer, String reason);

  /**
   * Called before the connection is closed because nothing has arrived from the peer for too long.
   */
  void timedOut() {}

  /**
   * Whether this node has rejected the peer, in the handshake or in a later check of its secrets or
   * certificate.
   */
  final boolean hasFailed() {
    return failed;
  }

  /** Closes the connection if the peer's secret or TLS certificate is no longer accepted. */
  final void review(Channel channel) {
    if (authenticated && !failed) {
      try {
        requireNonNull(trust).review();
      } catch (IOException e) {
        distrust(channel, e);
      }
    }
  }

  private void receiveControl(Channel channel, byte[] payload) {
    try {
      if (payload.length == 0) {
        renew(channel);
      } else {
        requireNonNull(trust).receive(payload);
      }
    } catch (IOException e) {
      distrust(channel, e);
    }
  }

  private void distrust(Channel channel, IOException reason) {
    failed = true;
    distrusted(requireNonNull(trust).peer(), TcpBus.reason(reason));
    channel.close();
  }

  static void send(Channel channel, long id, byte[] payload) {
    send(channel, id, Payload.of(payload));
  }

  static void send(Channel channel, long id, Payload payload) {
    int size = payload.size();
    ByteBuf frame = channel.alloc().buffer(HEADER_BYTES + size).writeInt(size).writeLong(id);
    payload.writeTo(frame.nioBuffer(HEADER_BYTES, size));
    channel.writeAndFlush(frame.writerIndex(HEADER_BYTES + size), channel.voidPromise());
  }

  static byte[] copyOf(ByteBuffer payload) {
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    return bytes;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    try {
      readFrame(context.channel(), in);
    } catch (IOException e) {
      in.skipBytes(in.readableBytes());
      exceptionCaught(context, e);
    }
  }

  private void readFrame(Channel channel, ByteBuf in) throws IOException {
    if (failed || in.readableBytes() < Integer.BYTES) {
      return;
    }
    int length = in.getInt(in.readerIndex());
    if (length < 0 || length > (authenticated ? MAX_PAYLOAD_BYTES : MAX_HANDSHAKE_BYTES)) {
      throw new IOException(STRANGER);
    }
    if (in.readableBytes() < HEADER_BYTES + length) {
      // The frame is incomplete. Reserve room for all of it now, so that the buffer grows only
      // once.
      in.ensureWritable(HEADER_BYTES + length - in.readableBytes());

      return;
    }
    long id = in.skipBytes(Integer.BYTES).readLong();
    ByteBuffer payload = in.nioBuffer(in.readerIndex(), length);
    in.skipBytes(length);
    if (!authenticated) {
      authenticated = handshake(channel, copyOf(payload));
      if (authenticated) {
        Runnable keepalive = () -> send(channel, KEEPALIVE_ID, new byte[0]);
        channel.pipeline().addFirst(new SilenceTimeout(keepalive, this::timedOut));
      }
    } else if (id == 0) {
      receiveControl(channel, copyOf(payload));
    } else if (id != KEEPALIVE_ID) {
      receive(channel, id, payload);
    }
  }

  /**
   * Whether the error means that the peer has closed the connection, as when it exits during the
   * handshake. With TLS, it sends the alert user_canceled or close_notify.
   */
  private static boolean hasPeerLeft(Throwable error) {
    String reason = TcpBus.reason(error);
    return error instanceof SocketException
        || reason.contains("user_canceled")
        || reason.contains("close_notify");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
    if (!authenticated && !failed && !hasPeerLeft(error)) {
      failed = true;
      handshakeFailed(TcpBus.reason(error));
    }
    context.close();
  }
}
