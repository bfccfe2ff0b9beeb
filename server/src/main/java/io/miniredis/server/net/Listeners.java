package io.miniredis.server.net;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ProtectedMode;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.tls.TlsContextHolder;
import io.miniredis.server.tls.TlsException;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening sockets of a server, as its settings say: TCP ports without and with TLS, and a
 * Unix socket. The TCP sockets follow changes of the settings.
 */
final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);
  private static final String NO_PORT = "Unable to listen on this port. Check server logs.";
  private static final String NO_ADDRESS = "Failed to bind to specified addresses.";

  /** Who can connect without authentication, from the fewest to the most. */
  private enum Exposure {
    NONE(""),
    LOCAL("local client"),
    PRIVATE("client in a private network"),
    ALL("IP address on the configured network interface");

    final String clients;

    Exposure(String clients) {
      this.clients = clients;
    }

    static Exposure of(ProtectedMode mode) {
      return switch (mode) {
        case YES -> LOCAL;
        case PRIVATE_NETWORKS -> PRIVATE;
        case NO -> ALL;
      };
    }
  }

  private final Config config;
  private final TlsContextHolder tls;
  private final TcpListener plain;
  private final TcpListener secure;
  private final UnixListener unix;
  private final Set<Integer> freePorts = ConcurrentHashMap.newKeySet(); // chosen by the system
  private final Queue<PortReservation> reservations = new ConcurrentLinkedQueue<>();
  private volatile int port;
  private volatile int tlsPort;
  private volatile boolean open;
  private final AtomicReference<Exposure> exposure = new AtomicReference<>(Exposure.NONE);

  Listeners(
      Config config,
      TlsContextHolder tls,
      TcpListener plain,
      TcpListener secure,
      UnixListener unix) {
    this.config = config;
    this.tls = tls;
    this.plain = plain;
    this.secure = secure;
    this.unix = unix;
  }

  /**
   * Opens the sockets.
   *
   * @param freePort whether port 0 selects a free port; otherwise it disables the port
   * @param freeTlsPort the same for the TLS port
   * @throws IOException if a socket cannot be opened
   * @throws ConfigException if the TLS settings are invalid
   */
  void open(boolean freePort, boolean freeTlsPort) throws IOException {
    int wantedTls = config.integer(Settings.TLS_PORT);
    boolean hasTls = wantedTls != 0 || freeTlsPort;
    if (hasTls) {
      prepareTls();
    }
    int wanted = config.integer(Settings.PORT);
    if (wanted != 0 && wanted == wantedTls) {
      throw new ConfigException(
          "port and tls-port are both " + wanted + ": give each its own, or set one of them to 0");
    }
    openUnixSocket(); // first: tools wait for the port, and then use the socket
    if (wanted != 0 || freePort) {
      port = listenFirst(plain, wanted);
      config.put(Settings.PORT, port); // the free port becomes the setting
    }
    if (hasTls) {
      tlsPort = listenFirst(secure, wantedTls);
      config.put(Settings.TLS_PORT, tlsPort);
    }
    open = true;
    config.onChange(Settings.PORT, this::movePort);
    config.onChange(Settings.TLS_PORT, this::moveTlsPort);
    config.onChange(Settings.BIND, this::bind);
  }

  /** Warns once each time that the server becomes reachable without authentication. */
  void warnIfOpen(boolean needsPassword) {
    boolean isOpen =
        !needsPassword
            && (plain.isBeyondLoopback()
                || (secure.isBeyondLoopback()
                    && !config.get(Settings.TLS_AUTH_CLIENTS).equals("yes")));
    Exposure now = isOpen ? Exposure.of(config.get(Settings.PROTECTED_MODE)) : Exposure.NONE;
    if (exposure.getAndSet(now).compareTo(now) >= 0) {
      return;
    }
    LOG.warn(
        "WARNING: Redis does not require authentication. Redis will accept connections from any {}."
            + " Set requirepass or disable the default user, or bind to 127.0.0.1 only: see "
            + Docs.URL
            + "docs/guides/security.md",
        now.clients);
  }

  private int listenFirst(TcpListener listener, int wanted) throws IOException {
    int bound = listener.listen(config.get(Settings.BIND), wanted);
    if (wanted == 0) {
      freePorts.add(bound);
    }
    return bound;
  }

  void prepareTls() {
    try {
      tls.prepare();
    } catch (TlsException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  /** Whether any socket is open. Thread-safe. */
  boolean isOpen() {
    return open && (port != 0 || tlsPort != 0 || !config.get(Settings.UNIXSOCKET).isEmpty());
  }

  /** The TCP port; 0 if disabled. */
  int port() {
    return port;
  }

  /** The TLS port; 0 if disabled. */
  int tlsPort() {
    return tlsPort;
  }

  private void movePort(int wanted) {
    try {
      move(plain, port, wanted);
      port = wanted;
    } catch (IOException e) {
      throw refusal(e, NO_PORT);
    }
  }

  private void moveTlsPort(int wanted) {
    try {
      if (wanted != 0) {
        tls.prepareOrRefuse();
      }
      move(secure, tlsPort, wanted);
      tlsPort = wanted;
    } catch (IOException e) {
      throw refusal(e, NO_PORT);
    } finally {
      if (tlsPort == 0) {
        tls.release();
      }
    }
  }

  /**
   * Moves a listener to another port. A former port that the system chose stays reserved, since a
   * reset of the server returns to it.
   */
  private void move(TcpListener listener, int from, int to) throws IOException {
    listener.listen(names(to), to);
    if (from != to && freePorts.remove(from)) {
      reservations.add(new PortReservation(from));
    }
  }

  /** Releases the ports that the server no longer uses. */
  void endReservations() {
    reservations.forEach(PortReservation::close);
  }

  private List<String> names(int port) {
    return port == 0 ? List.of() : config.get(Settings.BIND);
  }

  private void bind(List<String> names) {
    List<String> before = plain.names();
    try {
      plain.listen(names(port), port);
      secure.listen(names(tlsPort), tlsPort);
    } catch (IOException e) {
      putBack(before);
      throw refusal(e, NO_ADDRESS);
    }
  }

  private void putBack(List<String> names) {
    try {
      plain.listen(names, port);
    } catch (IOException e) {
      LOG.warn(e.getMessage());
    }
  }

  private static ConfigException refusal(IOException why, String reply) {
    LOG.warn(why.getMessage());
    return new ConfigException(reply);
  }

  /**
   * Opens the sockets again after {@link #close}, all or none.
   *
   * @throws IOException if a socket cannot be opened
   */
  void reopen() throws IOException {
    try {
      openUnixSocket();
      plain.listen(names(port), port);
      secure.listen(names(tlsPort), tlsPort);
      open = true;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private void openUnixSocket() throws IOException {
    String path = config.path(Settings.UNIXSOCKET);
    if (!path.isEmpty()) {
      unix.listen(
          path, config.integer(Settings.UNIXSOCKETPERM), config.get(Settings.UNIXSOCKETGROUP));
    }
  }

  /** Closes the sockets. */
  void close() {
    open = false;
    plain.close();
    secure.close();
    unix.close();
  }
}
