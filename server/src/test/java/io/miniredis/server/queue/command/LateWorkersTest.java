package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.DONE and Q.FAIL without DELIVERY, from a worker that has lost its lease or its job. */
class LateWorkersTest extends QueueTestBase {
  private static final String REFUSED = "-NOTLEASED the job has a new payload";

  private static final String REVOKED = "-NOTLEASED a leased job with this id was canceled";

  private TestClient next;

  @BeforeEach
  void leaseAJob() {
    send("Q.CREATE q LEASE 100 BACKOFF 0");
    send("Q.PUT q v1 ID x");
    send("Q.GET q");
    next = server.client();
  }

  private void happen(String steps) {
    for (String step : steps.split("; ", -1)) {
      if (step.equals("expire")) {
        pass(100);
      } else if (step.equals("reload")) {
        reload();
      } else {
        assertThat(next.send(step.split(" "))).as(step).doesNotStartWith("-").isNotEqualTo("nil");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expire; Q.PUT q v2 ID x REPLACE",
        "expire; Q.PUT q v2 ID x REPLACE RESET; reload",
        "Q.PUT q v2 ID x REPLACE; expire",
        "Q.PUT q v2 ID x REPLACE RESET; expire",
        "expire; Q.UPDATE q x DELAY 0; Q.UPDATE q x PAYLOAD v2",
        "expire; Q.PUT q v2 ID x REPLACE; Q.GET q; Q.FAIL q x RELEASE",
        "Q.ALTER q MAXDELIVERIES 1; expire; Q.RETRY q x PAYLOAD v2",
        "Q.ALTER q MAXDELIVERIES 1; expire; Q.PUT q v2 ID x",
        "Q.ALTER q MAXDELIVERIES 1; Q.PUT q v2 ID x REPLACE; expire"
      })
  void itCannotEndANewPayload(String steps) {
    happen(steps);
    assertThat(next.send("Q.GET", "q", "NOWAIT")).startsWith("[[q x v2 ");

    assertThat(send("Q.DONE q x")).startsWith(REFUSED);
    assertThat(send("Q.FAIL q x DEAD")).startsWith(REFUSED);
    assertThat(next.send("Q.DONE", "q", "x")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expire; Q.GET q",
        "Q.FAIL q x; Q.PUT q v2 ID x REPLACE; Q.GET q",
        "expire; Q.PUT q v2 ID x REPLACE; Q.GET q; Q.FAIL q x; Q.GET q",
        "expire; Q.PUT q v2 ID x REPLACE; Q.GET q; Q.DONE q x; Q.PUT q v3 ID x; Q.GET q"
      })
  void inAnyOtherDeliveryEveryConnectionMayEndTheJob(String steps) {
    happen(steps);
    assertThat(send("Q.DONE q x")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.CANCEL q x; Q.PUT q v2 ID x",
        "Q.PURGE q STATE LEASED; Q.PUT q v2 ID x",
        "Q.CANCEL q x; reload; Q.ALTER q ORDER LIFO; Q.PUT q v2 ID x",
        "Q.CANCEL q x; Q.PUT q v2 ID x; Q.GET q; Q.FAIL q x",
        "Q.CANCEL q x; Q.PUT q v0 ID x; Q.GET q; Q.DONE q x; Q.PUT q v2 ID x",
        "Q.CANCEL q x; Q.PUT q v0 ID x; Q.GET q LEASE 1; Q.CANCEL q x; Q.PUT q v2 ID x"
      })
  void itCannotActOnALaterJobWithTheIdOfARemovedOne(String steps) {
    happen(steps);
    assertThat(next.send("Q.GET", "q", "NOWAIT")).startsWith("[[q x v2 ");
    pass(99);

    for (String late : List.of("Q.DONE q x", "Q.FAIL q x", "Q.EXTEND q x 9", "Q.PROGRESS q x 5")) {
      assertThat(send(late)).as(late).startsWith(REVOKED);
    }
    assertThat(next.send("Q.EXTEND", "q", "x", "9")).isEqualTo(":9");
    assertThat(next.send("Q.DONE", "q", "x")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"STATE LEASED GROUP g", "GROUP g ERASE"})
  void aPurgeOfAGroupGuardsOnlyItsIdsAndKeepsNoneOfThem(String options) {
    send("Q.PUT q v1 ID anna GROUP g");
    send("Q.GET q");
    happen("Q.PURGE q " + options);
    String saved = "return string.find(redis.call('DUMP', 'q'), 'anna', 1, true)";
    assertThat(client.send("EVAL", saved, "1", "q")).isEqualTo("nil");
    happen("Q.PUT q v2 ID anna; Q.GET q");

    assertThat(send("Q.DONE q anna")).startsWith(REVOKED);
    assertThat(next.send("Q.DONE", "q", "x")).isEqualTo(":1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.CANCEL q x; Q.PUT q v2 ID x; Q.GET q LEASE 900; expire",
        "Q.FAIL q x; Q.CANCEL q x; Q.PUT q v2 ID x; Q.GET q",
        "Q.PUT q other ID y; Q.GET q; Q.CANCEL q y",
        "Q.PURGE q"
      })
  void otherwiseAPoolOfConnectionsNeedsNoDelivery(String steps) {
    happen(steps);
    assertThat(server.client().send("Q.DONE", "q", "x")).isEqualTo(":1");
  }

  @Test
  void aRevokedLeaseKeepsAnIdleQueueAndIsThenForgotten() {
    happen("Q.EXTEND q x 5000; Q.CANCEL q x; Q.ALTER q IDLE 1000 RESULTS 0");
    pass(4000);
    assertThat(send("EXISTS q")).isEqualTo(":1");
    pass(2000);
    pass(2000);
    assertThat(send("EXISTS q")).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"expire; Q.PUT q v2 ID x REPLACE", "Q.CANCEL q x; Q.PUT q v2 ID x"})
  void theNumberOfTheDeliveryWorksFromEveryConnection(String steps) {
    happen(steps);
    String delivery = next.send("Q.GET", "q").replaceAll(".* :(\\d+)]]$", "$1");
    assertThat(send("Q.DONE q x DELIVERY " + delivery)).isEqualTo(":1");
  }
}
