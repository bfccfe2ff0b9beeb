package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.jobs;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Q.CREATE and Q.ALTER. */
class QueueOptionsTest extends QueueTestBase {
  @Test
  void aProducerMayStartBeforeTheWorkerThatCreatesTheQueue() {
    send("Q.PUT q a");
    assertThat(send("Q.CREATE q MAXDELIVERIES 5 LEASE 100")).isEqualTo("+OK");
    assertThat(send("Q.INFO q")).contains("maxdeliveries :5 ", "lease :100 ");
    assertThat(jobs(send("Q.GET q"))).isEqualTo("[[q 1 a :1]]");
  }

  @Test
  void aQueueIsCreatedAtEachStartOfAProgram() {
    send("Q.CREATE q MAXDELIVERIES 5 LEASE 100");
    assertThat(send("Q.CREATE q LEASE 100")).isEqualTo("+OK");
    assertThat(send("Q.CREATE q MAXDELIVERIES 7 LEASE 100"))
        .isEqualTo("-ERR the queue exists with MAXDELIVERIES 5, not 7: use Q.ALTER to change it");
    assertThat(send("Q.ALTER q MAXDELIVERIES 7")).isEqualTo("+OK");
    assertThat(send("Q.CREATE q MAXDELIVERIES 7 LEASE 100")).isEqualTo("+OK");
  }

  @Test
  void moreRoomLetsBlockedProducersGoOn() {
    send("Q.CREATE q MAXSIZE 1");
    send("Q.PUT q a");
    TestClient producer = waiter("Q.PUT q b");
    send("Q.ALTER q MAXSIZE 2");
    assertThat(producer.read()).isEqualTo("2");
  }

  @Test
  void deadJobsGoToTheNewDeadLetterQueue() {
    send("Q.CREATE q DEADLETTER old");
    send("Q.PUT q a");
    send("Q.ALTER q DEADLETTER new");
    send("Q.GET q");
    assertThat(send("Q.FAIL q 1 DEAD")).isEqualTo("+dead");
    assertThat(jobs(send("Q.GET new"))).isEqualTo("[[new 1 a :1]]");
    assertThat(send("EXISTS old")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({
    "PRIORITY, [[q 1 a :1] [q 2 b :1] [q 3 c :1]]",
    "LIFO, [[q 3 c :1] [q 2 b :1] [q 1 a :1]]",
  })
  void theOrderOfAQueueWithJobsChanges(String order, String jobs) {
    send("Q.MPUT q VALUES 3 a b c");
    send("Q.PUT q late ID late DELAY 100");
    send("Q.PUT q held ID held");
    send("Q.REPEAT q r EVERY 100 again");
    send("Q.ALTER q ORDER LIFO");
    send("Q.GET q");
    assertThat(send("Q.CREATE q ORDER " + order)).isEqualTo("+OK");
    assertThat(jobs(send("Q.GET q COUNT 9"))).isEqualTo(jobs);
    assertThat(send("Q.DONE q held")).isEqualTo(":1");
    pass(100);
    assertThat(send("Q.GET q COUNT 9")).contains(" late ", " again ");
  }

  @Test
  void aQueueThatNobodyUsesIsDeleted() {
    send("Q.CREATE tenant IDLE 1000 RESULTS 0");
    send("Q.PUT tenant a");
    pass(5000);
    assertThat(send("EXISTS tenant")).as("it has a job").isEqualTo(":1");
    send("Q.GET tenant LEASE 0");
    TestClient worker = waiter("Q.GET tenant TIMEOUT 5000");
    pass(4000);
    assertThat(send("EXISTS tenant")).as("a worker waits").isEqualTo(":1");
    pass(1000);
    assertThat(worker.read()).isEqualTo("nil");
    pass(1000);
    assertThat(send("EXISTS tenant")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({"Q.PAUSE tenant FOR 60000", "Q.PAUSE tenant GROUP g FOR 60000"})
  void anIdleQueueIsKeptUntilItsPauseEnds(String pause) {
    send("Q.CREATE tenant IDLE 1000");
    send(pause);
    for (int check = 0; check < 3; check++) {
      pass(1000);
    }
    assertThat(send("EXISTS tenant")).isEqualTo(":1");
    for (int check = 0; check < 3; check++) {
      pass(60_000);
    }
    assertThat(send("EXISTS tenant")).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({
    "MAXSIZE -1, MAXSIZE must be a number from 0 to 2147483647",
    "LEASE x, LEASE must be from 0 to 3155760000000 milliseconds",
    "ORDER RANDOM, 'ORDER must be FIFO, LIFO or PRIORITY'",
    "FACTOR nan, FACTOR must be a number from 1 to 1000",
    "JITTER 101, JITTER must be a percentage from 0 to 100",
    "HISTORYBYTES -1, HISTORYBYTES must be a number of bytes",
    "DEADLETTER q, DEADLETTER must be another key",
    "SIZE 5, a queue has no option SIZE",
    "IDLE 5 LEASE, LEASE needs a value",
  })
  void errorsNameTheOption(String options, String error) {
    assertThat(send("Q.CREATE q " + options)).isEqualTo("-ERR " + error);
    send("Q.CREATE q");
    assertThat(send("Q.ALTER q " + options)).isEqualTo("-ERR " + error);
  }

  @Test
  void nxDeclaresALostQueueAndUndoesNoChange() {
    String declare = "Q.CREATE q MAXDELIVERIES 3 DEADLETTER d NX";
    assertThat(send(declare)).isEqualTo("+OK");
    send("Q.ALTER q MAXDELIVERIES 5");
    assertThat(send(declare)).isEqualTo("nil");
    assertThat(send("Q.INFO q")).contains("maxdeliveries :5 deadletter d ");

    send("FLUSHDB");
    send("Q.PUT q a");
    send("Q.ALTER q MAXDELIVERIES 7");
    assertThat(send(declare)).isEqualTo("+OK");
    assertThat(send("Q.INFO q")).contains("maxdeliveries :7 deadletter d ", "ready :1 ");
    assertThat(send(declare)).isEqualTo("nil");
  }
}
