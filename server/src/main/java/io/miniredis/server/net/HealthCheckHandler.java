package io.miniredis.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers a health check with one line, {@code +OK} or {@code -REASON}, and closes the connection.
 * It answers only after every event loop has run a task: one stuck loop can hold all locks, and so
 * freeze the server while the other loops are idle.
 */
final class HealthCheckHandler extends ChannelInitializer<Channel> {
  private final EventLoops loops;
  private final Supplier<@Nullable String> whyUnhealthy;

  HealthCheckHandler(EventLoops loops, Supplier<@Nullable String> whyUnhealthy) {
    this.loops = loops;
    this.whyUnhealthy = whyUnhealthy;
  }

  @Override
  protected void initChannel(Channel channel) {
    List<ReentrantEventLoop> existing = loops.existing();
    AtomicInteger pending = new AtomicInteger(existing.size());
    for (ReentrantEventLoop loop : existing) {
      NettyLoop.executeIfOpen(
          loop,
          () -> {
            if (pending.decrementAndGet() == 0) {
              answer(channel);
            }
          });
    }
  }

  private void answer(Channel channel) {
    String reason = whyUnhealthy.get();
    AdmissionControl.refuse(channel, reason == null ? "+OK" : "-" + reason);
  }
}
