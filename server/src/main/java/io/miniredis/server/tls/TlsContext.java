package io.miniredis.server.tls;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.value.bytes.Case;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocket;

/**
 * The state of the settings {@code tls-*} with the contents of their files at one time. Immutable,
 * so that a connection sees a change completely or not at all.
 */
public final class TlsContext {
  private static final List<String> USUAL_PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");
  private static final Set<String> PROTOCOLS = Set.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");
  private static final String ANY_KEY_EXCHANGE = "UNKNOWN"; // as the JDK names that of TLS 1.3
  // longer than a TLS 1.3 session may live
  private static final int NO_TICKETS_SECONDS = 8 * 24 * 60 * 60;

  private final SSLContext server;
  private final SSLContext client;
  private final TrustedCertificates trusted;
  private final X509Certificate certificate;
  private final ExpectedPeerNames peerNames;
  private final SSLParameters parameters;
  private final boolean resumes;

  private TlsContext(Config config) throws TlsException {
    String cert = config.path(Settings.TLS_CERT_FILE);
    String key = config.path(Settings.TLS_KEY_FILE);
    boolean selfSigned = cert.isEmpty() && config.isOn(Settings.TLS_SELF_SIGNED);
    if (cert.isEmpty() && !selfSigned) {
      throw new TlsException("No tls-cert-file configured! TLS needs tls-cert-file, tls-key-file");
    }
    if (key.isEmpty() && !selfSigned) {
      throw new TlsException(
          "No tls-key-file configured! Set it to the private key of tls-cert-file");
    }
    String caFile = config.path(Settings.TLS_CA_CERT_FILE);
    String caDirectory = config.path(Settings.TLS_CA_CERT_DIR);
    if (caFile.isEmpty() && caDirectory.isEmpty() && needsAuthorities(config)) {
      throw new TlsException(
          "Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster,"
              + " tls-replication or tls-auth-clients are enabled! ('tls-auth-clients no' lets"
              + " clients in without a certificate)");
    }
    checkDhParameters(config.path(Settings.TLS_DH_PARAMS_FILE));
    trusted = TrustedCertificates.load(caFile, caDirectory);
    TlsKeyMaterial own =
        selfSigned
            ? SelfSignedCertificate.ofThisJvm().keyMaterial()
            : TlsKeyMaterial.load(cert, key, config.get(Settings.TLS_KEY_FILE_PASS), trusted);
    certificate = own.certificate();
    peerNames = new ExpectedPeerNames(config);
    try {
      server = SSLContext.getInstance("TLS");
      server.init(own.managers(), trusted.managers(), null);
      client = SSLContext.getInstance("TLS");
      client.init(outgoing(config, own, trusted).managers(), trusted.managers(), null);
    } catch (GeneralSecurityException e) {
      throw new TlsException("TLS is not available in this JVM: " + e.getMessage());
    }
    parameters = parameters(config, server.getDefaultSSLParameters());
    resumes = config.isOn(Settings.TLS_SESSION_CACHING);
    SSLSessionContext sessions = server.getServerSessionContext();
    sessions.setSessionCacheSize(config.integer(Settings.TLS_SESSION_CACHE_SIZE));
    sessions.setSessionTimeout(
        resumes ? config.integer(Settings.TLS_SESSION_CACHE_TIMEOUT) : NO_TICKETS_SECONDS);
  }

  /**
   * Creates a context from the current settings, and reads their files.
   *
   * @throws TlsException if the settings are insufficient or invalid
   */
  public static TlsContext of(Config config) throws TlsException {
    return new TlsContext(config);
  }

  private static boolean needsAuthorities(Config config) {
    return !config.get(Settings.TLS_AUTH_CLIENTS).equals("no")
        || config.isOn(Settings.TLS_CLUSTER)
        || config.isOn(Settings.TLS_REPLICATION);
  }

  /**
   * Checks that the file with Diffie-Hellman parameters is valid. It is not used: the JDK has its
   * own groups.
   */
  private static void checkDhParameters(String file) throws TlsException {
    if (file.isEmpty()) {
      return;
    }
    try {
      if (PemBlock.read(Path.of(file)).stream()
          .noneMatch(b -> b.type().endsWith("DH PARAMETERS"))) {
        throw new TlsException("Failed to read DH params file: " + file + ": it contains none");
      }
    } catch (IOException | InvalidPathException e) {
      throw new TlsException("Failed to load " + file + ": " + e.getMessage());
    }
  }

  private static TlsKeyMaterial outgoing(
      Config config, TlsKeyMaterial own, TrustedCertificates trusted) throws TlsException {
    String cert = config.path(Settings.TLS_CLIENT_CERT_FILE);
    String key = config.path(Settings.TLS_CLIENT_KEY_FILE);
    return cert.isEmpty() || key.isEmpty()
        ? own
        : TlsKeyMaterial.load(cert, key, config.get(Settings.TLS_CLIENT_KEY_FILE_PASS), trusted);
  }

  private static SSLParameters parameters(Config config, SSLParameters enabled)
      throws TlsException {
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(protocols(config.get(Settings.TLS_PROTOCOLS)));
    parameters.setCipherSuites(suites(config, List.of(enabled.getCipherSuites())));
    parameters.setUseCipherSuitesOrder(config.isOn(Settings.TLS_PREFER_SERVER_CIPHERS));
    switch (config.get(Settings.TLS_AUTH_CLIENTS)) {
      case "yes" -> parameters.setNeedClientAuth(true);
      case "optional" -> parameters.setWantClientAuth(true);
      default -> parameters.setNeedClientAuth(false);
    }
    return parameters;
  }

  private static String[] protocols(String setting) throws TlsException {
    Set<String> wanted = new TreeSet<>();
    for (String word : setting.strip().split("\\s+")) {
      if (!word.isEmpty()) {
        wanted.add(
            PROTOCOLS.stream()
                .filter(word::equalsIgnoreCase)
                .findAny()
                .orElseThrow(() ->
                    new TlsException(
                        "Invalid tls-protocols specified. Use a combination of 'TLSv1',"
                            + " 'TLSv1.1', 'TLSv1.2' and 'TLSv1.3'.")));
      }
    }
    if (wanted.isEmpty()) {
      wanted.addAll(USUAL_PROTOCOLS);
    }
    String forbidden = String.valueOf(Security.getProperty("jdk.tls.disabledAlgorithms"));
    if (List.of(forbidden.split(",\\s*")).containsAll(wanted)) {
      throw new TlsException(
          String.format(
              Locale.ROOT,
              "tls-protocols '%s' contains only protocols that this JVM disables (jdk.tls.disabledAlgorithms)",
              setting));
    }
    return wanted.toArray(String[]::new);
  }

  private static String[] suites(Config config, List<String> enabled) throws TlsException {
    String old = config.get(Settings.TLS_CIPHERS);
    List<String> chosen =
        CipherList.choose(old.isEmpty() ? "DEFAULT" : old, enabled); // up to TLS 1.2
    if (chosen.isEmpty()) {
      throw new TlsException("Failed to configure ciphers: " + old);
    }
    List<String> all = new ArrayList<>(suites13(config.get(Settings.TLS_CIPHERSUITES), enabled));
    all.addAll(chosen);
    return all.toArray(String[]::new);
  }

  private static List<String> suites13(String setting, List<String> enabled) throws TlsException {
    List<String> there =
        enabled.stream().filter(s -> !CipherList.isBeforeTls13(s) && !s.endsWith("_SCSV")).toList();
    List<String> named =
        Stream.of(setting.split(":"))
            .map(name -> Case.upper(name.strip()))
            .filter(name -> !name.isEmpty())
            .toList();
    if (!there.containsAll(named)) {
      throw new TlsException(
          String.format(
              Locale.ROOT,
              "Failed to configure ciphersuites: %s (there are %s)",
              setting,
              String.join(":", there)));
    }
    return named.isEmpty() ? there : named;
  }

  /** Creates the engine of an incoming connection. */
  public SSLEngine accept() {
    SSLEngine engine = server.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /**
   * Creates the engine of a connection to another server, which must have a trusted certificate.
   * Call {@link #checkPeer} after the handshake.
   */
  public SSLEngine initiate() {
    SSLEngine engine = client.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setSSLParameters(parameters);
    return engine;
  }

  /**
   * Checks the authority and the name in the certificate of another server. An older context may
   * have made the connection.
   *
   * @throws TlsException if this context does not trust the peer
   */
  public void checkPeer(SSLEngine connection) throws TlsException {
    if (!isFromAuthority(connection)) {
      throw new TlsException("its certificate is not from an authority of tls-ca-cert-file");
    }
    peerNames.check(connection.getSession());
  }

  private boolean isFromAuthority(SSLEngine connection) {
    try {
      Certificate[] shown = connection.getSession().getPeerCertificates();
      X509Certificate[] chain = Arrays.copyOf(shown, shown.length, X509Certificate[].class);
      if (connection.getUseClientMode()) {
        trusted.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
      } else {
        trusted.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
      }
      return true;
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return false;
    }
  }

  /** The certificate of {@code tls-cert-file}. */
  public X509Certificate certificate() {
    return certificate;
  }

  /** Whether clients may resume sessions; if not, each session must be invalidated. */
  public boolean resumes() {
    return resumes;
  }

  /**
   * Starts TLS as the client of another server, which must have a trusted certificate. The caller
   * checks its name with {@link ExpectedPeerNames}.
   *
   * @param tcp the connection; its read timeout limits the handshake
   */
  public SSLSocket connect(Socket tcp, String host, int port) throws IOException {
    SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket(tcp, host, port, true);
    socket.setEnabledProtocols(parameters.getProtocols());
    socket.setEnabledCipherSuites(parameters.getCipherSuites());
    socket.startHandshake();
    return socket;
  }
}
