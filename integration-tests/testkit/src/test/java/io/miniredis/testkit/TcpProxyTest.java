package io.miniredis.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fault that the proxy fails to cause would let the tests of that fault pass unnoticed. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TcpProxyTest {
  private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final TcpProxy proxy = new TcpProxy(listener.getLocalPort());
  private final Socket client = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
  private final Socket server = listener.accept();

  TcpProxyTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    proxy.close();
    client.close();
    server.close();
    listener.close();
  }

  @Test
  void heldBytesArriveAfterResume() throws IOException {
    proxy.hold();
    client.getOutputStream().write('x');
    server.setSoTimeout(50);
    assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);

    proxy.resume();
    server.setSoTimeout(0);
    assertThat(server.getInputStream().read()).isEqualTo('x');
  }

  @Test
  void aCutEndsBothSides() throws IOException {
    proxy.cut();
    assertThat(client.getInputStream().read()).isEqualTo(-1);
    assertThat(server.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void aCutWithinAReplyLetsTheRequestAndOnlyAPartOfTheReplyPass() throws IOException {
    proxy.cutWithinNextReply(new Random(1));
    client.getOutputStream().write('x');
    assertThat(server.getInputStream().read()).isEqualTo('x');

    server.getOutputStream().write("0123456789".getBytes(UTF_8));
    assertThat(new String(client.getInputStream().readAllBytes(), UTF_8)).isEqualTo("01234");
  }
}
