package io.miniredis.server.net;

import io.miniredis.server.acl.Users;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.Session;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Checks whether a peer may connect. */
public final class AdmissionControl {
  public static final String TOO_MANY = "-ERR max number of clients reached";

  static final String PROTECTED =
      "-DENIED Redis is running in protected mode: no password is set, so"
          + " it only accepts connections from the loopback interface. To accept"
          + " other clients, do one of these on the server's machine: 1) set a"
          + " password with 'CONFIG SET requirepass <password>', or the setting 'requirepass'; 2)"
          + " if the server is only reachable from a trusted"
          + " network, 'CONFIG SET protected-mode no', or start it"
          + " with '--protected-mode no'.";

  private static final String PUBLIC_PEER =
      "-DENIED Redis is running in protected mode: no password is set, so it does not accept"
          + " connections from public addresses. Do one of these: 1) set a password, for example"
          + " with 'docker run -e MINI_REDIS_REQUIREPASS=<password>'; 2) if only the container's"
          + " host needs the server, publish its port with '-p 127.0.0.1:6379:6379'; 3) if the"
          + " server is only reachable from a trusted network, start it with"
          + " '--protected-mode no'.";

  private AdmissionControl() {}

  /** The error line for a rejected peer; null if it is accepted. */
  public static @Nullable String refusal(Config config, Users users, @Nullable SocketAddress peer) {
    if (users.needPassword() || isThisMachine(peer)) {
      return null;
    }
    return switch (config.get(Settings.PROTECTED_MODE)) {
      case YES -> PROTECTED;
      case NO -> null;
      case PRIVATE_NETWORKS -> isPrivate(peer) ? null : PUBLIC_PEER;
    };
  }

  private static boolean isPrivate(@Nullable SocketAddress peer) {
    return peer instanceof InetSocketAddress inet
        && inet.getAddress() != null
        && PrivateNetworks.contain(inet.getAddress());
  }

  /**
   * Takes one of the {@code maxclients} slots. If none is free, counts a rejected connection and
   * returns false.
   */
  public static boolean acquireSlot(Engine engine) {
    return counted(engine, engine.sessionRegistry().admit(maxClients(engine)));
  }

  /**
   * Takes a {@code maxclients} slot for a session that has just authenticated. If none is free,
   * counts a rejected connection and returns false.
   */
  static boolean acquireSlot(Engine engine, Session session) {
    return counted(engine, engine.sessionRegistry().admit(session, maxClients(engine)));
  }

  /**
   * Checks whether a {@code maxclients} slot is free, without taking it. If none is, counts a
   * rejected connection.
   */
  public static boolean hasFreeSlot(Engine engine) {
    return counted(engine, engine.sessionRegistry().slots() < maxClients(engine));
  }

  private static long maxClients(Engine engine) {
    return engine.config().number(Settings.MAXCLIENTS);
  }

  private static boolean counted(Engine engine, boolean admitted) {
    if (admitted) {
      engine.preAuthBudget().enforce();
    } else {
      engine.stats().connectionsRejected.increment();
    }
    return admitted;
  }

  public static boolean isThisMachine(@Nullable SocketAddress peer) {
    return !(peer instanceof InetSocketAddress inet)
        || (inet.getAddress() != null && inet.getAddress().isLoopbackAddress());
  }

  /** Sends an error line to a rejected peer, and closes. */
  public static void refuse(Channel channel, String line) {
    byte[] bytes = (line + "\r\n").getBytes(StandardCharsets.US_ASCII);
    channel.writeAndFlush(Unpooled.wrappedBuffer(bytes)).addListener(ChannelFutureListener.CLOSE);
  }
}
