package io.miniredis.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.config.table.Settings;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;

/** The server's address and URI as clients need them to connect. */
public final class ConnectionUri {
  private ConnectionUri() {}

  /** The address that a client on this machine connects to. */
  public static String host(Config config) {
    List<String> names = config.get(Settings.BIND);
    String first = names.isEmpty() ? "*" : names.get(0);
    String name = first.startsWith("-") ? first.substring(1) : first;
    return switch (name) {
      case "*", "0.0.0.0" -> "127.0.0.1";
      case "::*", "::" -> "::1";
      default -> name;
    };
  }

  /**
   * Returns {@code redis://:password@127.0.0.1:6379}. Without a plain port, it is the TLS port
   * ({@code rediss://}) or the Unix socket in Lettuce's form: {@code
   * redis-socket:///run/redis.sock}.
   */
  public static String of(Config config, int port, int tlsPort) {
    String socket = config.path(Settings.UNIXSOCKET);
    if (port == 0 && tlsPort == 0 && !socket.isEmpty()) {
      return "redis-socket://" + Path.of(socket).toAbsolutePath().normalize();
    }
    return (port == 0 && tlsPort != 0 ? "rediss://" : "redis://")
        + userInfo(config)
        + authority(host(config), port == 0 ? tlsPort : port);
  }

  /** {@code :password@}; empty without {@code requirepass}. */
  public static String userInfo(Config config) {
    String password = config.get(Settings.REQUIREPASS);
    return password.isEmpty() ? "" : ":" + encoded(password) + "@";
  }

  /** {@code host:port}, with brackets around an address of IPv6. */
  public static String authority(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  private static String encoded(String password) {
    return URLEncoder.encode(password, UTF_8).replace("+", "%20");
  }
}
