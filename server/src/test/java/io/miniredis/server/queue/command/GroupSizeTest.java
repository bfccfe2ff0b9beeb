package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** GROUPSIZE: a full group makes its own producers wait, and no others. */
class GroupSizeTest extends QueueTestBase {
  private static final String FULL = "-QUEUEFULL the group is full";

  @BeforeEach
  void fillAGroup() {
    send("Q.CREATE q GROUPSIZE 2 BACKOFF 1000 JITTER 0");
    send("Q.MPUT q GROUP down IDPREFIX d VALUES 2 a b");
  }

  private int waiting() {
    return server.engine().blockedClients().waiting();
  }

  @Test
  void itHasTheRulesOfMaxsize() {
    assertThat(send("Q.PUT q c GROUP down NOWAIT")).isEqualTo(FULL);
    assertThat(send("Q.PUT q c GROUP down DRYRUN")).isEqualTo(FULL);
    assertThat(send("Q.PUT q c GROUP down FOLLOWUP NOWAIT")).isEqualTo(FULL);
    assertThat(client.pipeline("MULTI", "Q.PUT q c GROUP down", "EXEC").get(2)).contains(FULL);
    assertThat(send("Q.MPUT q GROUP up VALUES 3 a b c")).startsWith("-BATCHTOOLARGE");

    assertThat(send("Q.MPUT q GROUP up VALUES 2 a b")).isEqualTo("[1 2]");
    assertThat(send("Q.MPUT q VALUES 3 a b c")).isEqualTo("[3 4 5]");
    assertThat(send("Q.PUT q newer ID d1 REPLACE GROUP down NOWAIT")).isEqualTo("d1");
    assertThat(send("Q.MPUT q GROUP down FORCE VALUES 3 c d e")).isEqualTo("[6 7 8]");
  }

  @Test
  void aRetryCountsButALeasedOrScheduledJobDoesNot() {
    send("Q.GET q");
    assertThat(send("Q.PUT q later GROUP down DELAY 5000 NOWAIT")).isEqualTo("1");
    assertThat(send("Q.PUT q c GROUP down DRYRUN")).isEqualTo("+OK");
    send("Q.FAIL q d0");
    assertThat(send("Q.PUT q c GROUP down DRYRUN")).isEqualTo(FULL);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.GET q",
        "Q.CANCEL q d1",
        "Q.PURGE q",
        "Q.PURGE q GROUP down ERASE",
        "Q.UPDATE q d1 DELAY 1000",
        "Q.PUT q moved ID d1 REPLACE GROUP up",
        "Q.ALTER q GROUPSIZE 3",
        "Q.ALTER q GROUPSIZE 0 ORDER LIFO"
      })
  void aProducerWaitsUntilAnythingMakesRoom(String command) {
    TestClient producer = waiter("Q.PUT q c ID late GROUP down");
    assertThat(send("Q.PUT q other GROUP up NOWAIT")).isEqualTo("1");
    assertThat(send("Q.INFO q")).contains("waiting-puts :1 ");

    send(command);
    assertThat(producer.read()).isEqualTo("late");
  }

  @Test
  void aWaitEndsWithItsTimeoutOrItsQueue() {
    TestClient impatient = waiter("Q.PUT q c GROUP down TIMEOUT 100");
    TestClient patient = waiter("Q.PUT q d GROUP down");
    pass(100);
    assertThat(impatient.read()).isEqualTo("nil");
    send("Q.SHUTDOWN q");
    assertThat(patient.read()).startsWith("-QUEUESHUTDOWN");

    send("DEL q");
    fillAGroup();
    TestClient orphan = waiter("Q.PUT q c GROUP down");
    send("DEL q");
    assertThat(orphan.read()).startsWith("-NOQUEUE");
  }

  @Test
  void theProducersOfAGroupKeepTheirOrderBehindABatch() {
    TestClient batch = waiter("Q.MPUT q GROUP down TIMEOUT 100 VALUES 2 c d");
    TestClient single = waiter("Q.PUT q e ID single GROUP down");
    send("Q.CANCEL q d1");
    assertThat(waiting()).isEqualTo(2);
    assertThat(send("Q.PUT q f GROUP down NOWAIT")).isEqualTo(FULL);

    pass(100);
    assertThat(batch.read()).isEqualTo("nil");
    assertThat(single.read()).isEqualTo("single");
  }

  @Test
  void aProducerWhoseGroupFillsLeavesTheLineOfTheQueue() {
    send("Q.ALTER q MAXSIZE 4");
    send("Q.MPUT q VALUES 2 x y");
    TestClient first = waiter("Q.PUT q a ID first GROUP up");
    TestClient second = waiter("Q.PUT q b ID second");
    send("Q.MPUT q GROUP up IDPREFIX u FORCE VALUES 2 c d");

    send("Q.CANCEL q 1 2 d0");
    assertThat(second.read()).isEqualTo("second");

    send("Q.PUT q z ID z FORCE");
    send("Q.CANCEL q u0"); // room in its group, but not in the queue
    assertThat(waiting()).isEqualTo(1);
    send("Q.CANCEL q z");
    assertThat(first.read()).isEqualTo("first");
  }

  @Test
  void aRunningJobNeverWaitsForItsOwnGroup() {
    TestClient worker = server.client();
    worker.send("Q.GET", "q");
    send("Q.PUT q c GROUP down");
    send("Q.MPUT q GROUP up VALUES 2 a b");
    waiter("Q.PUT q d GROUP down");

    assertThat(worker.send("Q.PUT q e GROUP down NOWAIT".split(" "))).isEqualTo(FULL);
    assertThat(worker.send("Q.PUT q e GROUP down FOLLOWUP".split(" "))).isEqualTo("4");
    assertThat(send("Q.MPUT q GROUP down BYJOB d0 VALUES 3 f g h")).isEqualTo("[5 6 7]");

    assertThat(send("Q.PUT q i GROUP down FOLLOWUP NOWAIT")).isEqualTo(FULL);
    assertThat(send("Q.PUT q i GROUP down BYJOB d1 NOWAIT")).isEqualTo(FULL);
    assertThat(send("Q.PUT q i GROUP up BYJOB d0 NOWAIT")).isEqualTo(FULL);
    assertThat(worker.send("Q.PUT q i GROUP up FOLLOWUP NOWAIT".split(" "))).isEqualTo(FULL);

    send("Q.ALTER q MAXSIZE 1");
    assertThat(send("Q.PUT q i GROUP down BYJOB d0 NOWAIT"))
        .isEqualTo("-QUEUEFULL the queue is full");
  }

  @Test
  void theJobThatHoldsAFullGroupCanBeReplaced() {
    send("Q.ALTER q GROUPDEAD HOLD");
    send("Q.GET q");
    send("Q.PUT q c GROUP down");
    send("Q.FAIL q d0 DEAD");

    assertThat(send("Q.PUT q repaired ID d0 GROUP down NOWAIT")).isEqualTo("d0");
  }
}
