package io.miniredis.server.net;

import io.miniredis.server.acl.Users;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.net.tls.TlsHandshakes;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Checks whether a peer may connect. */
final class AdmissionControl {
  static final String TOO_MANY = "-ERR max number of clients reached";

  static final String PROTECTED =
      "-DENIED Redis is running in protected mode: no password is set, so"
          + " it only accepts connections from the loopback interface. To accept"
          + " other clients, do one of these on the server's machine: 1) set a"
          + " password with 'CONFIG SET requirepass <password>', or the setting 'requirepass'; 2)"
          + " if the server is only reachable from a trusted"
          + " network, 'CONFIG SET protected-mode no', or start it"
          + " with '--protected-mode no'.";

  private AdmissionControl() {}

  /** The error line for a rejected peer; null if it is accepted. */
  static @Nullable String refusal(Config config, Users users, @Nullable SocketAddress peer) {
    boolean guarded = config.isOn(Settings.PROTECTED_MODE) && !users.needPassword();
    return guarded && !isThisMachine(peer) ? PROTECTED : null;
  }

  /**
   * Reserves one of the {@code maxclients} slots. If there is none, the longest stalled TLS
   * handshake gives up its slot.
   */
  static boolean acquireSlot(
      Config config, SessionRegistry sessionRegistry, TlsHandshakes handshakes) {
    long most = config.number(Settings.MAXCLIENTS);
    return sessionRegistry.admit(most)
        || (handshakes.evictStalled() && sessionRegistry.admit(most));
  }

  static boolean isThisMachine(@Nullable SocketAddress peer) {
    return !(peer instanceof InetSocketAddress inet)
        || (inet.getAddress() != null && inet.getAddress().isLoopbackAddress());
  }

  /** Sends an error line to a rejected peer, and closes. */
  static void refuse(Channel channel, String line) {
    byte[] bytes = (line + "\r\n").getBytes(StandardCharsets.US_ASCII);
    channel.writeAndFlush(Unpooled.wrappedBuffer(bytes)).addListener(ChannelFutureListener.CLOSE);
  }
}
