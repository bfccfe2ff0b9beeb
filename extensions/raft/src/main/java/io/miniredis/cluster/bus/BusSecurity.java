package io.miniredis.cluster.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.server.tls.TlsContextHolder;
import io.miniredis.server.tls.TlsException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the nodes of the cluster: by certificate if the server has TLS, and by a shared secret
 * if there is one. With neither, only hosts that this node connects to may connect to it.
 */
final class BusSecurity {
  private static final String HMAC = "HmacSHA256";

  private final String secret;
  private final @Nullable TlsContextHolder tls;
  private final Set<InetAddress> knownHosts = ConcurrentHashMap.newKeySet();

  BusSecurity(Config config) throws IOException {
    String own = config.get(Settings.CLUSTER_SECRET);
    secret = own.isEmpty() ? config.get(Settings.REQUIREPASS) : own;
    boolean hasTls =
        config.isOn(Settings.TLS_CLUSTER)
            || config.isOn(Settings.TLS_REPLICATION)
            || config.integer(Settings.TLS_PORT) != 0;
    tls = hasTls ? loadTls(config) : null;
    config.onChange(
        Settings.TLS_REPLICATION,
        on -> {
          if (on && !hasTls) {
            throw new ConfigException(
                "the cluster bus has started without TLS: set it in the files, and restart all nodes");
          }
        });
  }

  private static TlsContextHolder loadTls(Config config) throws IOException {
    if (config.get(Settings.TLS_CA_CERT_FILE).isEmpty()
        && config.get(Settings.TLS_CA_CERT_DIR).isEmpty()) {
      throw new IOException(
          "TLS on the cluster bus needs tls-ca-cert-file or tls-ca-cert-dir to verify the other nodes");
    }
    TlsContextHolder holder = new TlsContextHolder(config);
    try {
      holder.prepare();
    } catch (TlsException e) {
      throw new IOException(e.getMessage(), e);
    }
    return holder;
  }

  void reloadTlsIfDue(long nanos) {
    if (tls != null) {
      tls.reloadIfDue(nanos);
    }
  }

  boolean authenticates() {
    return tls != null || !secret.isEmpty();
  }

  void addKnownHost(InetAddress host) {
    knownHosts.add(host);
  }

  boolean admits(InetAddress host) {
    return authenticates() || host.isLoopbackAddress() || knownHosts.contains(host);
  }

  void addTls(Channel channel, boolean inbound) {
    if (tls != null) {
      TlsContext context = requireNonNull(tls.context());
      SSLEngine engine = inbound ? context.accept() : context.initiate();
      engine.setNeedClientAuth(true);
      channel.pipeline().addLast(new SslHandler(engine));
    }
  }

  /** Proves knowledge of the secret, for one side of one handshake. */
  byte[] proof(boolean inbound, String transcript) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(
          new SecretKeySpec(((inbound ? "accept " : "connect ") + secret).getBytes(UTF_8), HMAC));
      return mac.doFinal(transcript.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has " + HMAC, e);
    }
  }
}
