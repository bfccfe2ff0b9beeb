package io.miniredis.async.streams;

import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.streams.Streams.openConnection;
import static io.miniredis.async.streams.Streams.startServer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.async.Async;
import io.miniredis.async.AsyncRunnable;
import io.miniredis.async.EventLoop;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An error of a socket shows the code that met it, and affects no other connection. */
@Timeout(60)
class SocketErrorsTest {
  private static final String HERE = "127.0.0.1";

  /** Runs {@code body} beside a task that never waits, so that its thread polls the sockets. */
  private static void besideAHeartbeat(AsyncRunnable body) {
    Async.run(() -> {
      createTask(() -> heartbeat());
      body.run();
    });
  }

  private static void heartbeat() {
    while (true) {
      sleep(0);
    }
  }

  private static void assertFailsHere(Class<? extends IOException> type, AsyncRunnable call) {
    assertThatThrownBy(() -> theCaller(call))
        .isExactlyInstanceOf(type)
        .satisfies(problem -> {
          assertThat(problem.getStackTrace())
              .anyMatch(frame -> frame.getMethodName().equals("theCaller"));
          assertThat(Throwables.getStackTrace(problem)).doesNotContain("heartbeat");
        });
  }

  private static void theCaller(AsyncRunnable call) throws Exception {
    call.run();
  }

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getByName(HERE));
  }

  @Test
  void aResetShowsEachCallerThatMeetsIt() {
    besideAHeartbeat(() -> {
      try (ServerSocket listener = listener();
          Connection connection = openConnection(HERE, listener.getLocalPort())) {
        try (Socket peer = listener.accept()) {
          peer.setSoLinger(true, 0);
        }
        assertFailsHere(ConnectionResetError.class, connection.reader()::readLine);
        assertFailsHere(ConnectionResetError.class, connection.writer()::drain);
        assertFailsHere(ConnectionResetError.class, connection.writer()::waitClosed);
      }
    });
  }

  @Test
  void aFailureToConnectShowsTheCaller(@TempDir Path folder) {
    besideAHeartbeat(() -> {
      assertFailsHere(ConnectException.class, () -> openConnection(HERE, FreePorts.next()));
      assertFailsHere(UnknownHostException.class, () -> openConnection("[no address", 1));
      assertFailsHere(
          SocketException.class, () -> Streams.openUnixConnection(folder.resolve("none")));
    });
  }

  @Test
  void aFailureToListenShowsTheCaller() {
    besideAHeartbeat(() -> {
      try (ServerSocket taken = listener()) {
        assertFailsHere(
            BindException.class,
            () -> startServer((reader, writer) -> {}, HERE, taken.getLocalPort()));
      }
    });
  }

  @Test
  void aFailedHandshakeShowsTheCaller() {
    besideAHeartbeat(() -> {
      StreamOptions tls = StreamOptions.defaults().tls(SSLContext.getDefault());
      try (Server plain =
          startServer((reader, writer) -> writer.write("this is not TLS\n"), HERE, 0)) {
        assertFailsHere(SSLException.class, () -> openConnection(HERE, plain.port(), tls));
      }
    });
  }

  @Test
  void abortSendsWhatTheSocketAcceptsAtOnce() {
    Async.run(() -> {
      try (ServerSocket listener = listener();
          Connection connection = openConnection(HERE, listener.getLocalPort());
          Socket peer = listener.accept()) {
        connection.writer().write("bye\n");
        connection.writer().drain();
        connection.writer().abort();
        connection.writer().waitClosed();
        assertThat(peer.getInputStream().readAllBytes()).asString(UTF_8).isEqualTo("bye\n");
      }
    });
  }

  /** Echoes lines. After {@code connect}, it first prints the result of opening a connection. */
  static final class EchoServer {
    private EchoServer() {}

    public static void main(String[] args) {
      Async.run(() -> {
        EventLoop.getRunningLoop()
            .setExceptionHandler((loop, problem) -> System.out.println(problem));
        Server server = startServer(EchoServer::echo, HERE, 0);
        System.out.println(server.port());
        server.serveForever();
      });
    }

    private static void echo(StreamReader reader, StreamWriter writer) throws IOException {
      try (writer) {
        for (byte[] line : reader) {
          if (new String(line, UTF_8).equals("connect\n")) {
            try (Connection opened = openConnection(HERE, 1)) {
              System.out.println("opened " + opened);
            } catch (IOException problem) {
              System.out.println("not opened: " + problem.getMessage());
            }
          }
          writer.write(line);
        }
      }
    }
  }

  @Test
  @Tag("external")
  void withoutFileDescriptorsAServerReportsTheFailedAcceptAndServesItsConnections(
      @TempDir Path folder) throws IOException {
    List<Socket> flood = new ArrayList<>();
    try (ChildProcess server = startWithFewDescriptors(EchoServer.class, folder)) {
      int port = Integer.parseInt(server.nextLine());
      try (Socket first = new Socket(HERE, port)) {
        assertEchoes(first, "hello\n");
        for (int i = 0; i < 150; i++) {
          flood.add(new Socket(HERE, port));
        }
        server.awaitOutput("cannot accept a connection");
        assertEchoes(first, "connect\n");
        server.awaitOutput("not opened: Too many open files");
      } finally {
        for (Socket socket : flood) {
          socket.close();
        }
      }
      try (Socket later = new Socket(HERE, port)) {
        assertEchoes(later, "hello\n");
      }
    }
  }

  /** Runs out of file descriptors before its loop has ever been idle, and then waits. */
  static final class GreedyClient {
    private GreedyClient() {}

    public static void main(String[] args) {
      Async.run(() -> {
        EventLoop.getRunningLoop()
            .setExceptionHandler((loop, problem) -> System.out.println(problem));
        var busy = createTask(() -> heartbeat());
        try (ServerSocket listener = new ServerSocket(0, 200, InetAddress.getByName(HERE))) {
          List<Connection> connections = new ArrayList<>();
          try {
            while (true) {
              connections.add(openConnection(HERE, listener.getLocalPort()));
            }
          } catch (IOException exhausted) {
            busy.cancel();
            sleep(Duration.ofMillis(50));
          }
          connections.forEach(Connection::close);
        }
        System.out.println("no problem");
      });
    }
  }

  @Test
  @Tag("external")
  void aLoopCanWaitForTheFirstTimeWithoutFileDescriptors(@TempDir Path folder) {
    try (ChildProcess client = startWithFewDescriptors(GreedyClient.class, folder)) {
      assertThat(client.nextLine()).isEqualTo("no problem");
    }
  }

  private static ChildProcess startWithFewDescriptors(Class<?> program, Path folder) {
    // As users have it: to load a class from a folder, the JVM would need a descriptor.
    Path jar = folder.resolve("async.jar");
    Launcher.of(Launcher.JDK.resolve("bin/jar"), "c0f", jar, "-C")
        .arguments(Launcher.classPathOf(Async.class), ".")
        .run();
    Launcher java =
        Launcher.java("-cp", jar + File.pathSeparator + Launcher.CLASS_PATH, program.getName());
    return Launcher.of(Programs.require("sh"), "-c", "ulimit -n 150 && exec \"$@\"", "sh")
        .arguments(java.command())
        .start();
  }

  private static void assertEchoes(Socket socket, String line) throws IOException {
    socket.setSoTimeout(30_000);
    socket.getOutputStream().write(line.getBytes(UTF_8));
    assertThat(socket.getInputStream().readNBytes(line.length())).asString(UTF_8).isEqualTo(line);
  }
}
