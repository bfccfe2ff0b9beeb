package io.miniredis.server.net;

import io.miniredis.server.engine.clock.Scheduler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;

/** TCP keepalive: detects peers that have disappeared. */
public final class KeepAlive {
  private static final int PROBES = 3;

  /** Connections for a single request end before this, and save four system calls. */
  static final long DELAY_MILLIS = 250;

  private KeepAlive() {}

  /** Sets the seconds of silence before the first probe, after a short delay; 0: no probes. */
  public static void set(Channel channel, int seconds, Scheduler scheduler) {
    if (seconds == 0 || !(channel instanceof SocketChannel)) {
      return;
    }
    Scheduler.Timer task =
        NettyLoop.of(scheduler, channel.eventLoop())
            .schedule(() -> enable(channel, seconds), DELAY_MILLIS);
    channel.closeFuture().addListener(closed -> task.cancel());
  }

  private static void enable(Channel channel, int seconds) {
    int between = Math.max(1, seconds / PROBES);
    ChannelConfig config = channel.config();
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    // NIO first: an artifact without other transports lacks their classes.
    if (channel instanceof NioSocketChannel) {
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), seconds);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), between);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    } else if (channel instanceof EpollSocketChannel) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, seconds);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, between);
      config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
    }
  }
}
