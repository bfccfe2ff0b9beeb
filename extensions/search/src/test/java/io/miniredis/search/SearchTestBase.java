package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a server whose clock advances only on demand, and a {@link SearchClient}. */
@SuppressWarnings("NullAway.Init") // set before each test
public abstract class SearchTestBase {
  @TempDir protected Path directory;
  protected final GatedTime time = new GatedTime();
  protected MiniRedis server;
  protected SearchClient client;

  @BeforeEach
  final void startServer() {
    start();
  }

  private void start(String... settings) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(0)
            .clock(time)
            .config("io-threads", "1")
            .config("dir", directory.toString())
            .config(
                "appendonly", "no"); // a restart loads the snapshot, unless a test asks otherwise
    for (String setting : settings) {
      builder.config(setting.split(" ")[0], setting.split(" ")[1]);
    }
    server = builder.start();
    client = new SearchClient(server.port());
  }

  @AfterEach
  final void stopServer() {
    time.open();
    try {
      client.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      server.close();
    }
  }

  /** Starts a new server on the same files, with settings such as {@code "appendonly yes"}. */
  protected final void restart(String... settings) {
    stopServer();
    start(settings);
  }

  /** As {@link #restart}, for a test that has closed the server, and whose gate stays closed. */
  protected final void startAgain(String... settings) {
    try {
      client.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(settings);
  }

  protected final String send(String line) {
    return client.send(line);
  }

  protected final String send(String... words) {
    return client.send(words);
  }

  /** Sends commands that must not fail. */
  protected final void given(String... lines) {
    for (String line : lines) {
      assertThat(send(line)).as(line).doesNotStartWith("-");
    }
  }

  /** The keys that a query finds in the index {@code idx}, in the order of the reply. */
  protected final String found(String query, String options) {
    String reply = send("FT.SEARCH idx '" + query.replace("'", "\\'") + "' NOCONTENT " + options);
    return reply.replaceAll("^\\[:\\d+ ?(.*)]$", "$1");
  }

  /** The same in dialect 2, and in the order of indexing. */
  protected final String found(String query) {
    return found(query, "DIALECT 2 SCORER DOCSCORE LIMIT 0 10000");
  }

  /**
   * Writes the hashes {@code p1} and so on, with the text {@code all wN}, the tag {@code gN} and
   * the number {@code n}. N is the remainder of n by 3; the text has up to six further words.
   */
  protected final void givenDocuments(int count) {
    given(
        "EVAL \"for i=1,"
            + count
            + " do redis.call('HSET','p'..i,'t','all w'..i%3 ..string.rep(' more',i%7),"
            + "'g','g'..i%3,'n',i) end\" 0");
  }

  /** A figure of FT.INFO of the index {@code idx}. */
  protected final double info(String name) {
    return Double.parseDouble(
        send("FT.INFO idx").replaceAll(".*\\+" + name + " :?(\\d\\S*).*", "$1"));
  }

  /** A further connection, for commands whose replies come later. */
  protected final TestClient connect() {
    return new TestClient(server.port()).timeout(Duration.ofMinutes(2));
  }

  protected final void resp3() {
    given("HELLO 3");
  }

  protected final void advance(Duration time) {
    server.clock().advance(time);
  }

  /** A FLOAT32 vector as a word of a line. */
  protected static String blob(float... components) {
    ByteBuffer bytes =
        ByteBuffer.allocate(Float.BYTES * components.length).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(components);
    return '"' + HexFormat.of().withPrefix("\\x").formatHex(bytes.array()) + '"';
  }
}
