package io.miniredis.server.outbound;

import io.miniredis.server.config.Config;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address of another server, and the user to be there.
 *
 * @param auth the words of the command AUTH; empty to send none
 * @param tls the settings for TLS; null for plain TCP
 * @param verifiesName whether the certificate must have an {@linkplain
 *     io.miniredis.server.tls.ExpectedPeerNames expected name}. A tool that takes the options of
 *     redis-cli checks only the authority, as that does
 * @param source the local address to connect from; null for any
 */
public record RemoteServer(
    String host,
    int port,
    List<ByteBuffer> auth,
    @Nullable Config tls,
    boolean verifiesName,
    @Nullable InetSocketAddress source) {
  /** A server whose name is verified. */
  public RemoteServer(
      String host,
      int port,
      List<ByteBuffer> auth,
      @Nullable Config tls,
      @Nullable InetSocketAddress source) {
    this(host, port, auth, tls, true, source);
  }
}
