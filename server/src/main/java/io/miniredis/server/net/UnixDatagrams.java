package io.miniredis.server.net;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends datagrams to Unix sockets. The JDK has only stream sockets of that family, so this needs
 * Netty's optional native library.
 */
public final class UnixDatagrams {
  private static final int ATTEMPTS = 3000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private UnixDatagrams() {}

  /**
   * Sends one datagram. Waits up to 30 seconds for room in the receiver's queue.
   *
   * @param address a path, or {@code @} and a name in the abstract namespace
   * @throws UnsupportedOperationException if the native library is not available
   */
  public static void send(String address, byte[] datagram) throws IOException {
    if (!Epoll.isAvailable()) {
      throw new UnsupportedOperationException(String.valueOf(Epoll.unavailabilityCause()));
    }
    ByteBuffer buffer = ByteBuffer.allocateDirect(datagram.length).put(datagram);
    Socket socket = Socket.newSocketDomainDgram();
    try {
      // Netty's sendTo would pad an abstract name with zeros, which makes it another name.
      socket.connect(
          new DomainSocketAddress(address.startsWith("@") ? '\0' + address.substring(1) : address));
      for (int attempt = 1; socket.send(buffer, 0, datagram.length) == 0; attempt++) {
        if (attempt == ATTEMPTS) {
          throw new IOException("the receiver does not read");
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (FileNotFoundException e) { // it has no message
      throw new IOException("no such socket", e);
    } finally {
      socket.close();
    }
  }
}
