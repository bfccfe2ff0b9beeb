package io.miniredis.standalone;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.outbound.RemoteServer;
import io.miniredis.server.outbound.RespConnection;
import io.miniredis.server.tls.TlsException;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends commands to the nodes of a cluster, on one connection for each. For one thread. */
final class AdminClient implements AutoCloseable {
  private static final int MAX_TIMEOUT_MILLIS = 15_000;

  private final int timeoutMillis;
  private final List<String> login;
  private final @Nullable Config tls;
  private final Map<String, RespConnection> connections = new HashMap<>();

  /**
   * @param login the words of AUTH; empty to send none
   * @param tls the settings for TLS; null for plain TCP
   */
  AdminClient(List<String> login, @Nullable Config tls, long timeoutMillis) {
    this.timeoutMillis = (int) Math.min(timeoutMillis, MAX_TIMEOUT_MILLIS);
    this.login = login;
    this.tls = tls;
  }

  /**
   * Returns the strings and numbers of a reply, with nested arrays flattened.
   *
   * @param node as {@code host:port}
   * @param command words with blanks between them
   * @throws IOException for a failed connection or an error reply
   * @throws IllegalArgumentException if the credentials or the TLS files are wrong, which no retry
   *     cures
   */
  List<String> call(String node, String command) throws IOException {
    try {
      RespConnection connection = connections.get(node);
      return exchange(connection == null ? connect(node) : connection, List.of(command.split(" ")));
    } catch (IOException e) {
      RespConnection broken = connections.remove(node);
      if (broken != null) {
        broken.close();
      }
      throw new IOException(node + ": " + e.getMessage(), e);
    } catch (TlsException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** The value of a field in a reply. */
  static String field(List<String> reply, String name) throws IOException {
    int index = reply.indexOf(name);
    if (index < 0) {
      throw new IOException("the server's reply has no field " + name);
    }
    return reply.get(index + 1);
  }

  static long number(List<String> reply, String name) throws IOException {
    return Long.parseLong(field(reply, name));
  }

  private RespConnection connect(String node) throws IOException, TlsException {
    NodeAddress address = NodeAddress.parse(node + "@0");
    InetAddress host = InetAddress.getAllByName(address.host())[0];
    RespConnection connection =
        new RespConnection(
            new Socket(Proxy.NO_PROXY),
            new RemoteServer(
                address.host(), address.port(), List.of(), tls, /* verifiesName= */ false, null),
            host,
            timeoutMillis);
    connections.put(node, connection);
    if (!login.isEmpty()) {
      exchange(connection, login);
    }
    return connection;
  }

  private static List<String> exchange(RespConnection connection, List<String> words)
      throws IOException {
    connection.write(words.stream().map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new));
    connection.flush();
    List<String> values = new ArrayList<>();
    try {
      flatten(connection.readReply(), values);
    } catch (StreamCorruptedException e) {
      throw new IOException("unexpected reply; does it need --tls?", e);
    }
    return values;
  }

  private static void flatten(@Nullable Object reply, List<String> values) throws IOException {
    if (reply instanceof List<?> elements) {
      for (Object element : elements) {
        flatten(element, values);
      }
    } else if (reply instanceof ReplyParser.ErrorReply error) {
      if (error.message().matches("(NOAUTH|WRONGPASS|NOPERM) .*")) {
        throw new IllegalArgumentException(error.message() + " (check REDISCLI_AUTH and --user)");
      }
      throw new IOException(error.message());
    } else if (reply == null) {
      throw new IOException("unexpected nil reply");
    } else {
      values.add(reply instanceof byte[] bytes ? new String(bytes, UTF_8) : reply.toString());
    }
  }

  @Override
  public void close() {
    connections.values().forEach(RespConnection::close);
  }
}
