package io.miniredis.cluster.bus;

import io.miniredis.server.cluster.spi.BusSecrets;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.server.tls.TlsException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which cluster secrets the peer of one bus connection has proved to know (by sending an
 * HMAC, its "proof"), and whether that peer is still trusted.
 *
 * <p>The connector proves all its secrets. The acceptor proves only those that both sides have, so
 * an unauthenticated peer gets nothing from which to guess a secret. A side whose secrets change
 * sends its proofs again, so a connection survives a rotation. Each side closes it as soon as the
 * peer's latest proofs match none of its own secrets, or the peer's certificate is no longer
 * trusted.
 *
 * <p>With TLS, a proof also covers the certificates of both ends, like the channel binding {@code
 * tls-server-end-point} of RFC 5929. So a proxy that terminates TLS with its own certificate cannot
 * relay it. A TLS exporter would bind it to the session itself, but needs Java 25.
 *
 * <p>Only the bus thread updates it; any thread may read the results.
 */
final class PeerTrust {
  private final BusSecurity security;
  private final Channel channel;
  private final boolean inbound;
  private final @Nullable SslHandler tls;
  private final String transcript;
  private final String peer;
  private byte[] proofs = new byte[0];
  private List<String> sent = List.of();
  private List<String> shared = List.of();
  private @Nullable BusSecrets compared;
  private @Nullable TlsContext verified;
  private volatile boolean peerIsOpen;
  private volatile boolean needsPreviousSecret;

  /**
   * Starts after the TLS handshake, if there is one.
   *
   * @param greetings the first frame of the connector, and that of the acceptor
   * @throws IOException with the reason, if the peer's certificate is not trusted
   */
  PeerTrust(BusSecurity security, Channel channel, String greetings, String peer)
      throws IOException {
    this.security = security;
    this.channel = channel;
    this.inbound = channel.parent() != null;
    this.tls = channel.pipeline().get(SslHandler.class);
    this.transcript = tls == null ? greetings : greetings + certificates(tls.engine());
    this.peer = peer;
    checkCertificate();
  }

  /** Returns the certificates of both ends of a connection as text, the acceptor's first. */
  private static String certificates(SSLEngine connection) throws IOException {
    Certificate[] own = connection.getSession().getLocalCertificates();
    if (own == null) {
      throw new IOException("it does not accept the authority of this node's certificate");
    }
    String local = encode(own[0]);
    String remote = encode(connection.getSession().getPeerCertificates()[0]);
    return connection.getUseClientMode() ? remote + local : local + remote;
  }

  private static String encode(Certificate certificate) throws IOException {
    try {
      return " " + Base64.getEncoder().encodeToString(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IOException(e);
    }
  }

  /**
   * Sends the peer an HMAC of the handshake for each of this node's cluster secrets, to prove that
   * it knows them. Does nothing if the same ones were already sent.
   */
  void prove() {
    BusSecrets secrets = security.secrets();
    List<String> due =
        secrets.accepted().stream()
            .filter(secret -> !inbound || secret.isEmpty() || shared.contains(secret))
            .toList();
    if (!due.equals(sent)) {
      sent = due;
      Link.send(channel, 0, SecretProofs.of(due, inbound, transcript));
    }
  }

  /**
   * Stores the HMACs with which the peer proves its cluster secrets, and checks them against this
   * node's secrets.
   *
   * @throws IOException with the reason, if the peer is not trusted
   */
  void receive(byte[] next) throws IOException {
    proofs = next;
    peerIsOpen = isProved("");
    compared = null;
    review();
  }

  /**
   * Checks the peer against the current secrets and certificate authorities. It is cheap if neither
   * has changed.
   *
   * @throws IOException with the reason, if the peer is not trusted
   */
  void review() throws IOException {
    checkCertificate();
    BusSecrets secrets = security.secrets();
    boolean changed = !secrets.equals(compared);
    if (changed) {
      compared = secrets;
      shared = secrets.accepted().stream().filter(this::isProved).toList();
      needsPreviousSecret = !shared.contains(secrets.accepted().get(0));
    }
    if (shared.isEmpty()) {
      throw new IOException(whyNoSecretIsShared());
    }
    if (peerIsOpen) {
      checkOpenPeer();
    }
    if (changed) {
      prove();
    }
  }

  private String whyNoSecretIsShared() {
    if (peerIsOpen && sent.isEmpty()) {
      return "it lacks the cluster-secret";
    }
    return "its cluster-secret differs"
        + (tls == null ? "" : ", or a proxy between the nodes terminates TLS");
  }

  private void checkOpenPeer() throws IOException {
    if (security.refusesOpenPeers()) {
      throw new IOException(
          "this node has passwords, and that one accepts peers without a cluster-secret: clear its"
              + " cluster-previous-secret");
    }
    if (inbound
        && shared.equals(List.of(""))
        && channel.remoteAddress() instanceof InetSocketAddress remote
        && !security.admitsWithoutSecret(remote.getAddress())) {
      throw new IOException("the host is unknown, and has no cluster-secret");
    }
  }

  private void checkCertificate() throws IOException {
    TlsContext context = security.tlsContext();
    if (context != null && tls != null && !context.equals(verified)) {
      try {
        context.checkPeer(tls.engine());
      } catch (TlsException e) {
        throw new IOException(e.getMessage(), e);
      }
      verified = context;
    }
  }

  private boolean isProved(String secret) {
    return SecretProofs.contain(proofs, secret, !inbound, transcript);
  }

  /** The name of the peer, for messages. */
  String peer() {
    return peer;
  }

  /** Whether the peer itself accepts connections without a secret. */
  boolean peerIsOpen() {
    return peerIsOpen;
  }

  /** Whether the connection is trusted only because of {@code cluster-previous-secret}. */
  boolean needsPreviousSecret() {
    return needsPreviousSecret;
  }
}
