package io.miniredis.server.net;

import io.miniredis.server.net.tls.TlsDetector;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Closes a plain connection that begins with a TLS handshake: its client would wait for a reply for
 * ever. Checks the first bytes, then removes itself from the pipeline.
 */
final class TlsOnPlainPortCheck extends ChannelInboundHandlerAdapter {
  private final RejectionLog rejectionLog;

  TlsOnPlainPortCheck(RejectionLog rejectionLog) {
    this.rejectionLog = rejectionLog;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    if (TlsDetector.begins(in)) {
      in.release();
      rejectionLog.log(ctx.channel(), "TLS handshake on a plaintext port");
      ctx.close();
      return;
    }
    ctx.pipeline().remove(this);
    ctx.fireChannelRead(message);
  }
}
