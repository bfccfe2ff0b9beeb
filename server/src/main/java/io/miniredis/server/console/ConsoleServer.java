package io.miniredis.server.console;

import io.miniredis.server.engine.journal.RecordedCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The server as its console sees it. The console reaches data as a client, by {@link #connect}.
 * Thread-safe.
 */
public interface ConsoleServer {
  /**
   * Opens a connection for a browser. Protected mode, {@code maxclients} and ACL apply as to a
   * socket from this address. The port 0 marks a view, to which no emulated version applies.
   *
   * @throws IOException if the server has ended
   */
  ConsoleConnection connect(InetSocketAddress browser) throws IOException;

  /** Opens the account for the buffers of requests. A console calls this once. */
  ConsoleMemory openMemory();

  /** The permissions of a user, which follow later changes. */
  ConsolePermissions permissions(String user);

  /** The value of {@code console-hosts}. */
  List<String> allowedHosts();

  /** Creates the engine of an incoming TLS connection; null if the server has no port for TLS. */
  @Nullable SSLEngine acceptTls();

  /** The keys of all queues in a database. The caller must check the user's permissions. */
  List<String> queues(int database);

  /** The journal's commands; null if it is off. The caller must check the user's permissions. */
  @Nullable List<RecordedCommand> journal();
}
