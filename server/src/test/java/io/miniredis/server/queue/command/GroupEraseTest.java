package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Q.PURGE with ERASE. */
class GroupEraseTest extends QueueTestBase {
  @BeforeEach
  void create() {
    send("CONFIG SET rdbcompression no");
    send("Q.CREATE q DEDUP 60000 GROUPLEASED 0 GROUPRATE 100 GROUPWINDOW 60000 HISTORYBYTES 400");
  }

  /** Leaves the name of a group in every place that a queue has for it. */
  private void use(String name) {
    String put = "Q.PUT q payload-" + name + " GROUP " + name + " ID " + name;
    for (int i = 0; i < 5; i++) { // more than the history keeps
      send(put + "-done" + i);
      send("Q.GET q");
      send("Q.DONE q " + name + "-done" + i + " RESULT result-" + name);
    }
    send(put + "-dead");
    send("Q.GET q");
    send("Q.FAIL q " + name + "-dead DEAD ERROR error-" + name);
    send(put + "-running");
    send("Q.GET q");
    send(put + "-running REPLACE");
    send(put + "-delayed DELAY 5000");
    send("Q.PAUSE q GROUP " + name);
    send(put + "-ready");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingOfTheGroupStaysAndAllOfTheOthers(boolean reloads) {
    use("kept");
    use("erased");
    if (reloads) {
      reload();
    }
    String kept = send("Q.INFO q GROUP kept");

    assertThat(send("Q.PURGE q GROUP erased ERASE")).isEqualTo(":5");

    assertThat(send("DUMP q")).contains("kept").doesNotContain("erased");
    assertThat(send("Q.INFO q GROUP kept")).isEqualTo(kept);
    assertThat(send("Q.RESULT q kept-done0")).isEqualTo("result-kept");
    assertThat(send("Q.PUT q x ID kept-done0")).isEqualTo(":0");
    assertThat(send("Q.PUT q x ID erased-done0")).isEqualTo("erased-done0");
    assertThat(send("Q.FAIL q erased-running")).startsWith("-NOTLEASED");
  }

  @Test
  void withoutEraseTheHistoryAndTheRunningJobStay() {
    use("acme");
    assertThat(send("Q.PURGE q GROUP acme")).isEqualTo(":4");
    assertThat(send("Q.RESULT q acme-done0")).isEqualTo("result-acme");
    assertThat(send("Q.DONE q acme-running")).isEqualTo(":1");
  }

  @Test
  void theIdsOfDeadLettersAreErasedInBothQueues() {
    send("Q.ALTER q DEADLETTER letters RESULTS 0");
    send("Q.CREATE letters DEDUP 60000 RESULTS 0");
    for (String id : new String[] {"acme-returned", "acme-letter"}) {
      send("Q.PUT q x GROUP acme ID " + id);
      send("Q.GET q");
      send("Q.FAIL q " + id + " DEAD");
    }
    send("Q.RETRY letters acme-returned");
    send("Q.GET q");
    send("Q.DONE q acme-returned");

    assertThat(send("Q.PURGE letters GROUP acme ERASE")).isEqualTo(":1");
    assertThat(send("Q.PURGE q GROUP acme ERASE")).isEqualTo(":0");
    assertThat(send("DUMP q") + send("DUMP letters")).doesNotContain("acme");
  }

  @Test
  void aClientThatWaitsForAResultLearnsThatTheJobIsGone() {
    send("Q.PUT q x GROUP acme ID job");
    TestClient waiter = waiter("Q.RESULT q job");
    send("Q.PURGE q GROUP acme ERASE");
    assertThat(waiter.read()).startsWith("-NORESULT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ERASE", "GROUP acme STATE DEAD ERASE"})
  void itTakesOneWholeGroup(String options) {
    assertThat(send("Q.PURGE q " + options)).startsWith("-ERR ERASE needs a GROUP");
  }
}
