package io.miniredis.server.config.table;

import static io.miniredis.server.config.table.Setting.Trait.EFFECTIVE;
import static io.miniredis.server.config.table.Setting.Trait.NAMES_CONTENT;
import static io.miniredis.server.config.table.Setting.Trait.SECRET;

import io.miniredis.server.config.type.SettingValidators;

/** Rows of {@link Settings}: TLS. */
public interface TlsSettings {
  SettingTable TLS = new SettingTable("TLS");

  /** TCP port for TLS, besides port; 0 disables it. */
  Setting<Integer> TLS_PORT = TLS.integer("tls-port", 0, 0, 65535).with(EFFECTIVE);

  /** PEM file with the server's certificate chain. */
  Setting<String> TLS_CERT_FILE = TLS.path("tls-cert-file").with(NAMES_CONTENT, EFFECTIVE);

  /** PEM file with the server's private key. */
  Setting<String> TLS_KEY_FILE = TLS.path("tls-key-file").with(NAMES_CONTENT, EFFECTIVE);

  /** Password of the private key. */
  Setting<String> TLS_KEY_FILE_PASS =
      TLS.text("tls-key-file-pass", "").with(SECRET, NAMES_CONTENT, EFFECTIVE);

  /** Certificate for outgoing connections; empty is the server's. */
  Setting<String> TLS_CLIENT_CERT_FILE =
      TLS.path("tls-client-cert-file").with(NAMES_CONTENT, EFFECTIVE);

  /** Private key for outgoing connections. */
  Setting<String> TLS_CLIENT_KEY_FILE =
      TLS.path("tls-client-key-file").with(NAMES_CONTENT, EFFECTIVE);

  /** Password of the private key for outgoing connections. */
  Setting<String> TLS_CLIENT_KEY_FILE_PASS =
      TLS.text("tls-client-key-file-pass", "").with(SECRET, NAMES_CONTENT, EFFECTIVE);

  /** Parameters of Diffie-Hellman. */
  Setting<String> TLS_DH_PARAMS_FILE =
      TLS.path("tls-dh-params-file")
          .with(NAMES_CONTENT)
          .ignored("the file is checked, but the JVM uses the groups of RFC 7919");

  /** PEM file with the trusted certificate authorities. */
  Setting<String> TLS_CA_CERT_FILE = TLS.path("tls-ca-cert-file").with(NAMES_CONTENT, EFFECTIVE);

  /** Directory with PEM files of trusted certificate authorities. */
  Setting<String> TLS_CA_CERT_DIR = TLS.path("tls-ca-cert-dir").with(NAMES_CONTENT, EFFECTIVE);

  /** Whether clients must, need not or may present a certificate. */
  Setting<String> TLS_AUTH_CLIENTS =
      TLS.choice("tls-auth-clients", "yes", "no", "yes", "optional").with(EFFECTIVE);

  /** CN: the common name of a client's certificate selects the user. */
  Setting<String> TLS_AUTH_CLIENTS_USER =
      TLS.choice("tls-auth-clients-user", "off", "off", "CN").with(EFFECTIVE);

  /** Use TLS for replication. */
  Setting<Boolean> TLS_REPLICATION = TLS.bool("tls-replication", false).with(EFFECTIVE);

  /** Use TLS between nodes, and for MIGRATE; a running node refuses a change. */
  Setting<Boolean> TLS_CLUSTER = TLS.bool("tls-cluster", false).with(EFFECTIVE);

  /** Accepted names in other servers' certificates, instead of the dialed host (Redis 8.10). */
  Setting<String> TLS_EXPECTED_PEER_NAME =
      TLS.text(
              "tls-expected-peer-name",
              "",
              "DNS names, separated by spaces",
              SettingValidators::peerNames)
          .with(EFFECTIVE);

  /** Allowed TLS versions; empty is TLSv1.2 and TLSv1.3. */
  Setting<String> TLS_PROTOCOLS = TLS.text("tls-protocols", "").with(EFFECTIVE);

  /** Ciphers up to TLS 1.2, in OpenSSL's syntax; empty is the JVM's default. */
  Setting<String> TLS_CIPHERS = TLS.text("tls-ciphers", "").with(EFFECTIVE);

  /** Cipher suites of TLS 1.3; empty is the JVM's default. */
  Setting<String> TLS_CIPHERSUITES = TLS.text("tls-ciphersuites", "").with(EFFECTIVE);

  /** Prefer the server's order of ciphers. */
  Setting<Boolean> TLS_PREFER_SERVER_CIPHERS =
      TLS.bool("tls-prefer-server-ciphers", false).with(EFFECTIVE);

  /** Let clients resume TLS sessions. */
  Setting<Boolean> TLS_SESSION_CACHING = TLS.bool("tls-session-caching", true).with(EFFECTIVE);

  /** Maximum cached TLS sessions; 0 means no limit. */
  Setting<Integer> TLS_SESSION_CACHE_SIZE =
      TLS.count("tls-session-cache-size", 20480).with(EFFECTIVE);

  /** Seconds until a cached TLS session expires. */
  Setting<Integer> TLS_SESSION_CACHE_TIMEOUT =
      TLS.count("tls-session-cache-timeout", 300).with(EFFECTIVE);

  /** Groups of the key exchange (Redis 8.12). */
  Setting<String> TLS_GROUPS =
      TLS.text("tls-groups", "")
          .onlyDefault(
              "the JVM would still offer its own groups; set them with the Java option -Djdk.tls.namedGroups instead");

  /** Seconds between checks for changed certificate and key files; 0 is never (Valkey). */
  Setting<Integer> TLS_AUTO_RELOAD_INTERVAL =
      TLS.count("tls-auto-reload-interval", 0).with(EFFECTIVE);
}
