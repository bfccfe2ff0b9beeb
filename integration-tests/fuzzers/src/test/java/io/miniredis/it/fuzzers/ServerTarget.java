package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A target that sends commands to a server, which has no files and a small heap. */
abstract class ServerTarget extends Target {

  private static final int INTERRUPT_MILLIS = 10;
  private static final Duration FOREVER = Duration.ZERO; // Jazzer and JUnit have the timeouts

  final MiniRedis server;

  private final String marker = UUID.randomUUID().toString();
  private final String adminName = UUID.randomUUID().toString();
  private final ScheduledExecutorService interrupter = Executors.newSingleThreadScheduledExecutor();
  private final TestClient admin;
  private TestClient client;
  private volatile String clientId;

  ServerTarget(MiniRedis.Builder builder) {
    server =
        builder
            .heapLimit("48mb")
            .config("io-threads", "1")
            .config("proto-max-bulk-len", "1mb")
            .config("busy-reply-threshold", Integer.toString(INTERRUPT_MILLIS))
            .config("user " + adminName + " on nopass ~* &* +@all")
            .start();
    admin = connectAdmin();
    connect();
  }

  /** A connection that keeps its rights, whatever happens to those of the default user. */
  final TestClient connectAdmin() {
    TestClient connection = new TestClient(server.port()).timeout(FOREVER);
    connection.call("AUTH", adminName, "any");
    return connection;
  }

  private void connect() {
    client = new TestClient(server.port()).timeout(FOREVER);
    clientId = client.send("CLIENT", "ID").substring(1);
  }

  /** The commands of a text in redis-cli's syntax, without the lines that have open quotes. */
  static List<List<String>> commands(String text) {
    return text.lines()
        .map(line -> ArgumentSplitter.split(line.getBytes(ISO_8859_1)))
        .filter(words -> words != null && !words.isEmpty())
        .map(words -> words.stream().map(ServerTarget::bytes).toList())
        .toList();
  }

  private static String bytes(String word) {
    return new String(SurrogateEscape.encode(word), ISO_8859_1);
  }

  /** Sends commands, and returns the replies. It ends blocking commands and endless scripts. */
  final List<String> send(List<List<String>> commands) {
    var interrupts =
        interrupter.scheduleWithFixedDelay(
            this::interrupt, INTERRUPT_MILLIS, INTERRUPT_MILLIS, TimeUnit.MILLISECONDS);
    try {
      return exchange(commands);
    } finally {
      interrupts.cancel(false);
    }
  }

  private void interrupt() {
    if (admin.send("CLIENT", "UNBLOCK", clientId).startsWith("-BUSY")) {
      admin.send("SCRIPT", "KILL");
      admin.send("FUNCTION", "KILL");
    }
  }

  /** Sends commands that end by themselves. A marker follows their replies, however many. */
  final List<String> exchange(List<List<String>> commands) {
    client.writeRaw(
        commands.stream()
                .map(words -> TestClient.encode(words.toArray(String[]::new)))
                .collect(Collectors.joining())
            + "CLIENT REPLY ON\r\nRESET\r\nECHO m"
            + marker
            + "\r\n");
    List<String> replies = new ArrayList<>();
    for (String reply = client.read(); !reply.equals("m" + marker); reply = client.read()) {
      if (reply.equals("closed") && isClosed()) {
        client.reset();
        connect();
        break;
      }
      replies.add(reply);
      replyBytes += reply.length();
    }
    return replies;
  }

  /** Tells the end of the connection from a reply with the text {@code closed}. */
  private boolean isClosed() {
    return !Objects.toString(server.execute("CLIENT", "LIST", "ID", clientId).text(), "")
        .contains("id=");
  }

  /** Sends commands that must not fail, and returns their replies. */
  final List<String> require(String lines) {
    List<List<String>> commands = commands(lines);
    List<String> replies = exchange(commands);
    if (replies.size() < commands.size()) {
      throw new Finding("the connection was closed: " + lines);
    }
    for (int i = 0; i < commands.size(); i++) {
      if (replies.get(i).startsWith("-")) {
        throw new Finding(commands.get(i).get(0) + " fails: " + replies.get(i));
      }
    }
    return replies;
  }

  /** The keys of a database, in order. */
  final List<String> keys(int database) {
    return server.execute(database, "KEYS", "*").list().stream()
        .map(key -> new String(key.bytes(), ISO_8859_1))
        .sorted()
        .toList();
  }

  /** Checks that the data can be saved and loaded again. */
  final void reload() {
    try {
      server.restore(server.snapshot());
    } catch (UncheckedIOException | IllegalStateException e) {
      throw new Finding("a snapshot does not load: " + e);
    }
  }

  @Override
  public void close() throws IOException {
    interrupter.close();
    admin.close();
    client.close();
    server.close();
  }
}
