package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new name, which clients decode and send back, must be UTF-8. Everything else is binary. */
class QueueNamesTest extends QueueTestBase {
  private static final String LATIN_1 = "M\u00fcller";

  private String delivery = "";

  @BeforeEach
  void leaseAJob() {
    send("Q.PUT q payload ID j");
    delivery = send("Q.GET q").replaceAll(".* :(\\d+)]]", "$1");
    send("Q.PUT q waiting");
  }

  /** {@code @} is the name, and {@code %} the delivery of the job {@code j}. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.PUT new x ID @",
        "Q.PUT new x GROUP @",
        "Q.MPUT new IDPREFIX @ VALUES 2 x y",
        "Q.MPUT new GROUP @ VALUES 2 x y",
        "Q.REPEAT new @ EVERY 1000 x",
        "Q.REPEAT new r EVERY 1000 GROUP @ x",
        "Q.PAUSE q GROUP @",
        "Q.GET q CONSUMER @",
        "Q.STEP q j @ value DELIVERY %",
        "Q.SLEEP q j @ 1000 DELIVERY %",
        "Q.AWAIT q j @ DELIVERY %",
        "Q.SEND q j @ value",
        "Q.FAIL q j STEP @",
        "Q.GATHER q j @ DELIVERY % INTO new VALUES 1 x",
        "Q.GATHER q j s DELIVERY % INTO new VALUES 1 x INTO new GROUP @ VALUES 1 y"
      })
  void aNameThatIsNotUtf8IsRefusedAndNothingIsStored(String template) {
    String command = template.replace("%", delivery);
    String before = send("DUMP q");

    assertThat(send(command.replace("@", LATIN_1)))
        .startsWith("-ERR an id or a name must be valid UTF-8");
    assertThat(send("DUMP q")).isEqualTo(before);
    assertThat(send("DBSIZE")).isEqualTo(":1");

    assertThat(send(command.replace("@", TestClient.utf8(LATIN_1 + "\ud83d\ude00"))))
        .doesNotStartWith("-");
  }

  @Test
  void keysPayloadsTokensAndHeadersAreBinary() {
    assertThat(send("Q.PUT @ @ TOKEN @ HEADER @ @".replace("@", LATIN_1))).doesNotStartWith("-");
    assertThat(send("Q.GET " + LATIN_1)).startsWith("[[" + LATIN_1 + " 1 " + LATIN_1);
  }
}
