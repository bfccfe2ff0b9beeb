package io.miniredis.server.console;

import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.testserver.journal.RecordedCommand;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server as its console sees it. The console reaches data as a client, by {@link
 * ConsoleNodes#connect}. Thread-safe.
 */
public interface ConsoleServer {
  /** The time of the console's timeouts. */
  Ticker ticker();

  /** This node, and the others of its replication group or cluster. */
  ConsoleNodes nodes();

  /** Opens the account for the buffers of requests. A console calls this once. */
  ConsoleMemory openMemory();

  /** The permissions of a user, which follow later changes. */
  ConsolePermissions permissions(String user);

  /** The value of {@code console-hosts}. */
  List<String> allowedHosts();

  /**
   * The address of a request's browser: its peer, unless that is in {@code
   * console-trusted-proxies}.
   *
   * @param forwardedFor the values of its headers {@code X-Forwarded-For}
   */
  InetSocketAddress browserAddress(InetSocketAddress peer, List<String> forwardedFor);

  /** Opens the console's port, which speaks TLS if the server has a port for TLS. */
  HttpListener.Factory httpPorts();

  /** The journal's commands; null if it is off. The caller must check the user's permissions. */
  @Nullable List<RecordedCommand> journal();
}
