package io.miniredis.server.queue.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.rdb.Crc64;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A loaded queue may have names that are not UTF-8, and commands treat them as any other name. In
 * the commands below, {@code @} is the name, {@code %} is the delivery of the last Q.GET, and PASS
 * advances the clock.
 */
class StoredNamesTest extends QueueTestBase {
  private static final String TEXT = "Mueller";
  private static final String BINARY = "M\u00fc\u0001ller";
  private static final String LEASED = "Q.PUT q x ID j; Q.GET q";

  private String delivery = "";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        // groups
        "Q.PUT q x GROUP @; Q.PAUSE q GROUP @ | Q.RESUME q GROUP @; Q.GET q NOWAIT",
        "Q.PUT q x GROUP @ | Q.PAUSE q GROUP @; Q.GET q NOWAIT",
        "Q.PUT q x GROUP @ | Q.LEN q GROUP @; Q.INFO q GROUP @; Q.PEEK q CURSOR 0 GROUP @",
        "Q.PUT q x GROUP @ | Q.PURGE q GROUP @; Q.PURGE q GROUP @; Q.LEN q GROUP @",
        "Q.PUT q x GROUP @ | Q.PUT q y GROUP @; Q.MPUT q GROUP @ VALUES 1 z; Q.LEN q GROUP @",
        "Q.PUT q x GROUP @ | Q.REPEAT q r EVERY 1000 GROUP @ x",
        "Q.REPEAT q r EVERY 1000 GROUP @ x | Q.REPEAT q r EVERY 2000 GROUP @ y; Q.TRIGGER q r",
        "Q.PUT q x ID j GROUP @; Q.GET q | Q.GATHER q j s DELIVERY % INTO new GROUP @ VALUES 1 x",
        "Q.PUT q x GROUP @ | Q.PUT p x ID j; Q.GET p; Q.GATHER p j s DELIVERY % INTO q GROUP @ VALUES 1 x",
        // ids
        "Q.PUT q x ID @ | Q.PUT q y ID @; Q.PUT q y ID @ REPLACE; Q.UPDATE q @ PAYLOAD z; Q.JOB q @",
        "Q.PUT q x ID @; Q.GET q | Q.EXTEND q @ 5000; Q.PROGRESS q @ 50; Q.CHECK q @ %; Q.DONE q @",
        "Q.PUT q x ID @; Q.GET q; Q.FAIL q @ DEAD | Q.RETRY q @; Q.CANCEL q @",
        "Q.PUT q x ID @; Q.GET q; Q.FAIL q @ DEAD | Q.PUT q y ID @",
        "Q.CREATE q DEDUP 60000; Q.PUT q x ID @; Q.GET q; Q.DONE q @ | Q.PUT q y ID @",
        "Q.MPUT q IDPREFIX @ VALUES 2 x y | Q.MPUT q IDPREFIX @ VALUES 2 x y",
        "Q.MPUT q IDPREFIX @ VALUES 1 x; Q.GET q; Q.FAIL q @0 DEAD | Q.MPUT q IDPREFIX @ VALUES 1 y",
        // schedules
        "Q.REPEAT q @ EVERY 1000 x | Q.REPEAT q @ EVERY 2000 y; Q.TRIGGER q @; Q.UNREPEAT q @",
        "Q.CREATE q; Q.REPEAT q @ EVERY 1000 x; Q.UNREPEAT q @ | Q.REPEAT q @ EVERY 1000 NX x",
        // consumers
        "Q.MPUT q VALUES 2 x y; Q.GET q CONSUMER @ | Q.GET absent q CONSUMER @",
        // steps
        LEASED + "; Q.AWAIT q j @ DELIVERY % | Q.SEND q j @ v; Q.GET q; Q.AWAIT q j @ DELIVERY %",
        LEASED + "; Q.SEND q j @ v | Q.SEND q j @ v; Q.AWAIT q j @ DELIVERY %",
        LEASED + "; Q.STEP q j @ v DELIVERY % | Q.STEP q j @ v DELIVERY %; Q.STEPS q j",
        LEASED + "; Q.STEP q j @ v DELIVERY % | Q.FAIL q j STEP @ DEAD; Q.RETRY q j FROM @",
        LEASED + "; Q.FAIL q j STEP @ | Q.SEND q j @ v",
        LEASED + "; Q.SLEEP q j @ 1 DELIVERY % | PASS; Q.GET q; Q.SLEEP q j @ 1 DELIVERY %",
        LEASED
            + "; Q.GATHER q j @ DELIVERY % INTO q VALUES 1 x"
            + " | Q.GET q; Q.DONE q 1; Q.GET q; Q.GATHER q j @ DELIVERY % INTO q VALUES 1 x",
        LEASED
            + "; Q.CREATE full MAXSIZE 1; Q.PUT full x; Q.GATHER q j @ DELIVERY % INTO full VALUES 1 x"
            + " | Q.PURGE full; PASS; Q.GET q NOWAIT; Q.GATHER q j @ DELIVERY % INTO full VALUES 1 x"
      })
  void aStoredNameWorksAsIfItWereText(String setup, String commands) {
    run(setup, TEXT);
    String saved = dump();
    String savedDelivery = delivery;
    restore(saved, TEXT);
    List<String> expected = run(commands, TEXT);

    send("DEL p new");
    delivery = savedDelivery;
    restore(saved, BINARY);

    assertThat(run(commands, BINARY)).isEqualTo(expected);
  }

  @Test
  void aNameIsNewAgainOnceItsQueueHasForgottenIt() {
    run("Q.PUT q x ID @ GROUP @", TEXT);
    restore(dump(), BINARY);
    run("Q.PURGE q", BINARY);

    assertRefused("Q.PUT q x ID @", "Q.PUT q x GROUP @", "Q.PAUSE q GROUP @");
  }

  @Test
  void aStoredNameIsNewInAnotherRoleOrQueue() {
    run(LEASED + "; Q.PUT q x GROUP @", TEXT);
    restore(dump(), BINARY);

    assertRefused(
        "Q.PUT other x GROUP @",
        "Q.PUT q x GROUP @@",
        "Q.PUT q x ID @",
        "Q.MPUT q IDPREFIX @ VALUES 1 x",
        "Q.REPEAT q @ EVERY 1000 x",
        "Q.GET q CONSUMER @",
        "Q.SEND q j @ v");
  }

  private void assertRefused(String... commands) {
    for (String command : commands) {
      assertThat(send(command.replace("@", BINARY))).as(command).contains("must be valid UTF-8");
    }
  }

  /** Returns the replies, without the name, times and generated ids. None is an error. */
  private List<String> run(String commands, String name) {
    return List.of(commands.split("; ")).stream().map(command -> runOne(command, name)).toList();
  }

  private String runOne(String command, String name) {
    if (command.equals("PASS")) {
      pass(60_000);
      return "";
    }
    String reply = send(command.replace("@", name).replace("%", delivery));
    assertThat(reply).as(command).doesNotStartWith("-");
    if (command.startsWith("Q.GET") && reply.endsWith("]]")) {
      delivery = reply.replaceAll("(?s).* :(\\d+)]]", "$1");
    }
    return reply.replace(name, "@").replaceAll("\\d{13,}|(?<![:\\d])\\d+", "N");
  }

  /** Without the quotes of {@code ReplyText}. */
  private String dump() {
    return send("DUMP q").replaceFirst("(?s)^'(.*)'\\z", "$1");
  }

  /** Loads the dump as {@code q}, with a name in place of {@link #TEXT}, and a new checksum. */
  private void restore(String dump, String name) {
    assertThat(dump).contains(TEXT);
    byte[] payload = dump.replace(TEXT, name).getBytes(ISO_8859_1);
    int end = payload.length - Long.BYTES;
    ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).putLong(end, Crc64.of(payload, 0, end));
    assertThat(client.send("RESTORE", "q", "0", new String(payload, ISO_8859_1), "REPLACE"))
        .isEqualTo("+OK");
  }
}
