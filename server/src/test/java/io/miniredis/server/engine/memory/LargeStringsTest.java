package io.miniredis.server.engine.memory;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.digest.DataDigest;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The array of a replaced or removed string serves the next one. Nobody may see the bytes of
 * another value in it.
 */
class LargeStringsTest {
  private static final int LENGTH = 100_000;

  @RegisterExtension final TestServer server = new TestServer().heapLimit(512 << 20);

  /** Passes the arrays of both keys on, if that is allowed. */
  private static void overwrite(TestClient client, int length) {
    for (String key : List.of("other", "k", "other", "k")) {
      client.send("SET", key, "z".repeat(length));
    }
  }

  private byte[] arrayOf(String key) {
    return server
        .engine()
        .dataset()
        .read(0, Slice.of(key), stored -> ((StringValue) requireNonNull(stored).value()).array());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k short",
        "DEL k",
        "PEXPIRE k 1",
        "RENAME small k",
        "CONFIG SET maxmemory-policy allkeys-lru maxmemory 1"
      })
  void aNewKeyGetsTheArrayOfAStringThatIsGone(String removal) {
    TestClient client = server.client();
    client.send("MSET", "k", "a".repeat(30_000), "small", "b");
    byte[] array = arrayOf("k");
    client.pipeline(removal);
    server.advance(Duration.ofSeconds(1));
    Await.until("the string is gone", () -> !client.send("STRLEN", "k").equals(":30000"));
    client.send("CONFIG", "SET", "maxmemory", "0");
    client.send("SET", "new", "c".repeat(29_000));
    assertThat(arrayOf("new") == array).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SETRANGE k 99999 !", "SETBIT k 799999 1", "BITFIELD k SET u8 #99999 1"})
  void aShorterStringHasZerosAfterItsEnd(String extension) {
    TestClient client = server.client();
    overwrite(client, LENGTH);
    client.send("SET", "k", "a".repeat(LENGTH - 1000));

    client.send(extension.split(" "));

    assertThat(client.send("STRLEN", "k")).contains("100000");
    assertThat(client.send("GETRANGE", "k", "98999", "-1")).contains("a").doesNotContain("z");
  }

  @Test
  void aSlowReaderGetsTheValueAsItWas() {
    TestClient client = server.client();
    String value = "a".repeat(7 << 20);
    client.send("SET", "k", value);
    TestClient slow = server.clientWithSmallBuffer();
    slow.write("GET", "k");
    Await.until("the reply is under way", slow::hasInput);

    overwrite(client, value.length());

    assertThat(slow.read().contains(value)).isTrue();
  }

  @Test
  void slowReadersOfReplacedValuesLeaveRoomForWrites() {
    MemoryBudget memory = server.engine().memory();
    TestClient client = server.client();
    String value = "a".repeat(7 << 20);
    long limit = memory.leftBy(MemoryPurpose.DEFERRABLE);

    for (long sent = 0; sent <= 2 * limit; sent += value.length()) {
      client.send("SET", "k", value);
      TestClient slow = server.clientWithSmallBuffer();
      slow.write("GET", "k");
      Await.until("the reply is under way", slow::hasInput);
    }

    assertThat(memory.borrowed.bytes()).isPositive().isLessThan(limit + MemoryBudget.LARGE);
  }

  @ParameterizedTest
  @CsvSource({"OFF, 0", "SKIP, 0", "OFF, 1gb"})
  void aSuppressedReplyKeepsNoMemory(String mode, String clientLimit) {
    MemoryBudget memory = server.engine().memory();
    TestClient client = server.client();
    client.send("CONFIG", "SET", "maxmemory-clients", clientLimit); // with one, replies are copies
    long room = memory.room(MemoryPurpose.WORKING);
    client.send("SET", "k", "a".repeat(7 << 20));

    client.write("CLIENT", "REPLY", mode);
    client.write("GET", "k");
    client.write("CLIENT", "REPLY", "OFF");
    client.write("DEL", "k");

    Await.until(
        "the room is back",
        () ->
            server.engine().keyCounts().isEmpty()
                && memory.room(MemoryPurpose.WORKING) > room - (2 << 20));
  }

  @ParameterizedTest
  @ValueSource(ints = {65_536, 1 << 20})
  void aTransactionRepliesWithEachValueThatItReplaces(int length) {
    TestClient client = server.client();
    client.send("SET", "k", "a".repeat(length));
    client.send("MULTI");
    client.send("GET", "k");
    for (String letter : List.of("b", "c", "d")) {
      client.send("SET", "k", letter.repeat(length), "GET");
    }

    String replies = client.send("EXEC");

    assertThat("abcd".chars().mapToLong(letter -> replies.chars().filter(c -> c == letter).count()))
        .containsExactly(2L * length, (long) length, (long) length, 0L);
  }

  @Test
  void aCopyAndARenamedKeyKeepTheirBytes() {
    TestClient client = server.client();
    String value = "a".repeat(LENGTH);
    client.send("SET", "k", value);
    client.send("COPY", "k", "copy");
    client.send("SET", "other", value);
    client.send("RENAME", "other", "renamed");

    overwrite(client, LENGTH);

    assertThat(client.send("GET", "copy").contains(value)).isTrue();
    assertThat(client.send("GET", "renamed").contains(value)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {65_536, 1 << 20})
  void aSnapshotHasTheValueOfItsMoment(int length) throws IOException {
    TestClient client = server.client();
    client.send("CONFIG", "SET", "rdbcompression", "no");
    client.send("SET", "k", "a".repeat(length));
    ByteArrayOutputStream file = new ByteArrayOutputStream();

    try (GroupSnapshot snapshot =
        GroupSnapshot.begin(
            server.engine(), server.parts().scripting(), server.parts().persistence())) {
      overwrite(client, length);
      snapshot.writeTo(Channels.newChannel(file), new byte[0]);
    }

    assertThat(file.toString(StandardCharsets.ISO_8859_1).contains("a".repeat(length))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {65_536, 1 << 20})
  void aDigestHasTheValueOfItsMoment(int length) throws IOException {
    TestClient client = server.client();
    client.send("SET", "k", "a".repeat(length));
    DataDigest before = digest(() -> {});

    assertThat(digest(() -> overwrite(client, length))).isEqualTo(before);
    DataDigest after = digest(() -> {});
    assertThat(after).isNotEqualTo(before);
    assertThat(digest(() -> client.send("SETRANGE", "k", "0", "b"))).isEqualTo(after);
  }

  private DataDigest digest(Runnable meanwhile) throws IOException {
    try (DigestSnapshot digest = new DigestSnapshot(server.engine(), List::of, () -> {})) {
      meanwhile.run();
      return digest.compute();
    }
  }
}
