package io.miniredis.server.net;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslHandler;

/**
 * Lets the kernel collect an argument that arrives in tiny pieces, so that its client does not cost
 * a read for each byte. No command is delayed: the watermark is never above the missing bytes.
 */
final class ReceiveLowWatermark {
  private static final int TINY_READ = 64;
  private static final int NORMAL = 1;
  private static final int HIGHEST = 16 * 1024;
  private static final int LINUX_SOL_SOCKET = 1;
  private static final int LINUX_SO_RCVLOWAT = 18;

  static final ChannelOption<Integer> SO_RCVLOWAT =
      new IntegerUnixChannelOption("SO_RCVLOWAT", LINUX_SOL_SOCKET, LINUX_SO_RCVLOWAT);

  private final Channel channel;
  private final Config config;
  private int bytes = NORMAL;

  ReceiveLowWatermark(Channel channel, Config config) {
    this.channel = channel;
    this.config = config;
  }

  /**
   * Adjusts the socket's {@code SO_RCVLOWAT}, so that the kernel collects more of an argument that
   * arrives in tiny pieces. Call it after each read that continues a command.
   *
   * @param read the number of bytes just read
   * @param missing the bytes that the current argument still lacks; 0 if unknown
   */
  void update(int read, long missing) {
    boolean collects = bytes > NORMAL || (read <= TINY_READ && missing > read && isAllowed());
    int wanted = collects ? Math.clamp(missing, NORMAL, HIGHEST) : NORMAL;
    if (wanted != bytes && channel.isActive()) {
      bytes = wanted;
      channel.config().setOption(SO_RCVLOWAT, wanted);
    }
  }

  /**
   * Whether {@code SO_RCVLOWAT} may be used. NIO lacks it; with TLS, the missing bytes may already
   * be in a buffered record; and with {@code timeout}, a client that is not read would look idle.
   */
  private boolean isAllowed() {
    return channel instanceof SocketChannel
        && channel instanceof UnixChannel
        && channel.pipeline().get(SslHandler.class) == null
        && config.integer(Settings.TIMEOUT) == 0;
  }
}
