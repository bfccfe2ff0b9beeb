package io.miniredis.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends each replica the same bytes, whatever it asks, and then repeats others forever. */
public final class FakeMaster implements AutoCloseable {
  /** The replies to a replica up to its PSYNC. */
  public static final String HANDSHAKE = "+PONG\r\n+OK\r\n+OK\r\n+OK\r\n";

  /** The replies to a replica up to the snapshot of a full synchronization. */
  public static final String FULL = HANDSHAKE + "+FULLRESYNC " + "a".repeat(40) + " 0\r\n";

  private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final AtomicInteger connections = new AtomicInteger();

  /**
   * Listens on a free port. Each character stands for one byte.
   *
   * @param endless follows the bytes again and again; with none, the connection stays silent
   */
  public FakeMaster(String bytes, String endless) throws IOException {
    Thread thread = new Thread(() -> serve(bytes, endless), "fake-master");
    thread.setDaemon(true);
    thread.start();
  }

  /** A master that sends a snapshot, and then a replication stream. */
  public static FakeMaster of(byte[] snapshot, String stream) throws IOException {
    String bulk = "$" + snapshot.length + "\r\n" + new String(snapshot, ISO_8859_1);
    return new FakeMaster(FULL + bulk + stream, "");
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** The number of connections so far. */
  public int connections() {
    return connections.get();
  }

  private void serve(String bytes, String endless) {
    while (!listener.isClosed()) {
      try (Socket socket = listener.accept()) {
        connections.incrementAndGet();
        socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
        while (!endless.isEmpty()) {
          socket.getOutputStream().write(endless.getBytes(ISO_8859_1));
        }
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // the replica has given up, or the test has ended
      }
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
