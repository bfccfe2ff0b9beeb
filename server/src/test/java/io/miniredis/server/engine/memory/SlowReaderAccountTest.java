package io.miniredis.server.engine.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.LiveHeap;
import io.miniredis.testkit.Sample;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The memory account covers the live heap while many clients do not read. A new kind of output
 * needs a row in {@link Reader}. {@code ConsoleMemoryTest} does the same for the console.
 */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set by the methods that run before the tests
class SlowReaderAccountTest {
  private static final int MIB = 1 << 20;
  private static final int NOISE = MIB / 2;
  private static final String LARGE = "v".repeat(400_000);

  @TempDir private static Path directory;
  private static TestCertificates.Issued certificate;
  private static SSLSocketFactory tls;

  private final List<Socket> sockets = new ArrayList<>();
  private TestServer server;
  private TestClient client;

  /** What the readers send, and what another client does afterwards. */
  enum Reader {
    HALF_SENT_REPLY(12, "HGETALL hash"),
    // Few, since each fills a socket buffer, and AES is slow without the optimizing compiler.
    HALF_SENT_REPLY_OVER_TLS(4, "HGETALL hash"),
    REPEATED_STRING(12, "MGET" + " string".repeat(16)),
    MANY_SMALL_ELEMENTS(12, "LRANGE list 0 -1"),
    TRANSACTION(12, "MULTI\r\nHGETALL hash\r\nGET string\r\nEXEC"),
    SCRIPT(6, "EVAL \"return redis.call('HGETALL', 'hash')\" 0"),
    PIPELINE_BEHIND_A_REPLY(12, "HGETALL hash" + "\r\nPING".repeat(4000)),
    BLOCKED_CLIENT(
        12,
        "XREAD BLOCK 0 STREAMS stream $",
        client -> client.send("XADD", "stream", "*", "field", LARGE.repeat(16))),
    SUBSCRIBER(4, "SUBSCRIBE channel", client -> publish(client, 25_000, 200)),
    SUBSCRIBER_OVER_TLS(4, "SUBSCRIBE channel", client -> publish(client, 25_000, 200)),
    SUBSCRIBER_BEHIND_A_REPLY(
        6, "HELLO 3\r\nSUBSCRIBE channel\r\nHGETALL hash", client -> publish(client, 10_000, 1)),
    MONITOR(1, "MONITOR", client -> publish(client, 30_000, 200)),
    REPLICA(
        4,
        "SYNC",
        client -> IntStream.range(0, 20).forEach(i -> client.send("SET", "string", LARGE))),
    UNFINISHED_COMMAND(12, "*2\r\n$4\r\nECHO\r\n$900000\r\n" + LARGE);

    private final int count;
    private final String request;
    private final Consumer<TestClient> traffic;

    Reader(int count, String request) {
      this(count, request, client -> {});
    }

    Reader(int count, String request, Consumer<TestClient> traffic) {
      this.count = count;
      this.request = request;
      this.traffic = traffic;
    }

    private static void publish(TestClient client, int messages, int length) {
      String batch = TestClient.encode("PUBLISH", "channel", "m".repeat(length)).repeat(500);
      for (int sent = 0; sent < messages; sent += 500) {
        client.writeRaw(batch);
        client.readMany(500);
      }
    }
  }

  @BeforeAll
  static void issueCertificate() {
    TestCertificates authority = new TestCertificates(directory);
    certificate = authority.issue("server");
    tls = authority.clientContext().getSocketFactory();
  }

  @BeforeEach
  void start(@TempDir Path data) {
    server =
        new TestServer(
                "dir " + data,
                "repl-diskless-sync-delay 0",
                "tls-port free",
                "tls-cert-file " + certificate.cert(),
                "tls-key-file " + certificate.key(),
                "tls-auth-clients no")
            .heapLimit(200 * MIB)
            .start();
    client = server.client();
    client.send("SET", "string", LARGE);
    for (int i = 0; i < 16; i++) {
      client.send("HSET", "hash", "field" + i, LARGE);
    }
    client.send(
        "EVAL",
        "for i = 1, 6000 do redis.call('RPUSH', 'list', ARGV[1]) end",
        "0",
        "e".repeat(1000));
  }

  @AfterEach
  void stop() throws IOException {
    closeSockets();
    server.close();
  }

  static Stream<Reader> readers() {
    return Sample.of(Stream.of(Reader.values()));
  }

  @ParameterizedTest
  @MethodSource("readers")
  void theAccountCoversTheLiveHeap(Reader reader) throws IOException {
    boolean secure = reader.name().endsWith("TLS");
    List<Socket> readers = new ArrayList<>();
    for (int i = 0; i < reader.count; i++) {
      readers.add(secure ? handshake(connect(server.tlsPort())) : connect(server.port()));
    }
    long heapBefore = LiveHeap.bytes();
    long accountBefore = account();

    for (Socket socket : readers) {
      socket.getOutputStream().write((reader.request + "\r\n").getBytes(US_ASCII));
    }
    awaitStandstill();
    reader.traffic.accept(client);
    awaitStandstill();

    try {
      assertCovers(account() - accountBefore, LiveHeap.bytes() - heapBefore);
    } finally {
      Reference.reachabilityFence(readers);
    }
    closeSockets();
    Await.until("the buffers are freed", () -> server.engine().memory().clients() < 10_000);
  }

  @Test
  void theAccountCoversIdleTlsConnections() throws IOException {
    handshake(connect(server.tlsPort())); // loads the classes
    long heapBefore = LiveHeap.bytes();
    long accountBefore = account();

    for (int i = 0; i < 100; i++) {
      handshake(connect(server.tlsPort())); // the client's side of TLS becomes garbage
    }

    assertCovers(account() - accountBefore, LiveHeap.bytes() - heapBefore);
  }

  private static void assertCovers(long account, long heap) {
    assertThat(heap).as("live heap of the readers").isGreaterThan(NOISE);
    assertThat(account).as("their account").isBetween(heap * 9 / 10 - NOISE, 4 * heap);
  }

  private Socket connect(int port) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    return socket;
  }

  private static Socket handshake(Socket plain) throws IOException {
    Socket socket = tls.createSocket(plain, "127.0.0.1", plain.getPort(), false);
    socket.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
    assertThat(socket.getInputStream().readNBytes(7)).asString(US_ASCII).isEqualTo("+PONG\r\n");
    return socket;
  }

  private void closeSockets() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Waits until the account has stayed the same during many turns of the event loops. */
  private void awaitStandstill() {
    Await.patiently(
        "the readers are stuck",
        () -> {
          long before = account();
          IntStream.range(0, 200).forEach(i -> client.send("PING"));
          return Math.abs(account() - before) < NOISE / 4;
        });
  }

  private long account() {
    MemoryBudget memory = server.engine().memory();
    memory.recount();
    return memory.hardLimit() - memory.room(MemoryPurpose.WORKING);
  }
}
