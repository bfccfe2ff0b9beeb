package io.miniredis.server.tls;

/**
 * Invalid TLS settings, or a peer that they do not trust. The message is one line with the reason.
 */
public final class TlsException extends Exception {
  private static final long serialVersionUID = 1L;

  TlsException(String message) {
    super(message);
  }
}
