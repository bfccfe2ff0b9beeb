package io.miniredis.server.queue.command;

import static io.miniredis.testkit.ReplyText.delivery;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Commands with a delivery number affect only that delivery, however late they arrive: a later
 * delivery keeps the job.
 */
class QueueFencingTest extends QueueTestBase {
  private String get() {
    return delivery(send("Q.GET q"));
  }

  private void assertIsOver(String delivery, String id) {
    for (String command :
        new String[] {
          "Q.DONE q " + id,
          "Q.FAIL q " + id,
          "Q.FAIL q " + id + " RELEASE",
          "Q.EXTEND q " + id + " 9"
        }) {
      assertThat(send(command + " DELIVERY " + delivery)).as(command).startsWith("-NOTLEASED");
    }
  }

  @Test
  void aReleaseThatIsSentTwiceTakesTheJobFromNobody() {
    send("Q.PUT q a");
    String first = get();
    send("Q.FAIL q 1 RELEASE DELIVERY " + first);
    String second = get();
    assertIsOver(first, "1");
    assertThat(send("Q.DONE q 1 DELIVERY " + second)).isEqualTo(":1");
  }

  @Test
  void aDeadJobThatIsTriedAgainIsNotThatOfItsFirstLife() {
    send("Q.CREATE q MAXDELIVERIES 1 LEASE 10");
    send("Q.PUT q a");
    String first = get();
    pass(10);
    send("Q.RETRY q 1");
    String second = get();
    assertIsOver(first, "1");
    assertThat(send("Q.DONE q 1 DELIVERY " + second)).isEqualTo(":1");
  }

  @Test
  void anotherJobOfTheSameIdIsAnotherJob() {
    send("Q.CREATE q LEASE 10");
    send("Q.PUT q a ID order-7");
    String first = get();
    pass(10);
    send("Q.DONE q order-7 DELIVERY " + get());
    send("Q.PUT q b ID order-7");
    String third = get();
    assertIsOver(first, "order-7");
    assertThat(send("Q.DONE q order-7 DELIVERY " + third)).isEqualTo(":1");
  }

  @Test
  void soIsAJobOfAQueueThatWasMadeAnew() {
    send("Q.PUT q a ID order-7");
    String first = get();
    send("DEL q");
    pass(1);
    send("Q.PUT q b ID order-7");
    String second = get();
    assertIsOver(first, "order-7");
    assertThat(send("Q.DONE q order-7 DELIVERY " + second)).isEqualTo(":1");
  }

  @Test
  void aLeaseKeepsItsNumberWithItsQueue() {
    send("Q.PUT q a");
    String first = get();
    send("COPY q p");
    send("DEL q");
    send("RENAME p q");
    assertThat(send("Q.EXTEND q 1 1000 DELIVERY " + first)).isEqualTo(":1000");
    send("Q.FAIL q 1 DELAY 0");
    assertThat(get()).isNotEqualTo(first);
  }

  @Test
  void aLateReleaseOfARetriedJobCountsNoLessThanNoDelivery() {
    send("Q.CREATE late LEASE 100 MAXDELIVERIES 1");
    send("Q.PUT late a");
    String delivery = send("Q.GET late").replaceAll(".*:(\\d+)]]", "$1");
    pass(101);
    send("Q.RETRY late 1");
    assertThat(send("Q.FAIL late 1 RELEASE DELIVERY " + delivery)).isEqualTo("+ready");
    assertThat(send("Q.JOB late 1")).contains("deliveries :0");
  }

  @Test
  void anAcknowledgementCanBeRepeatedByTheDeliveryThatMadeIt() {
    send("Q.MPUT q VALUES 2 a b");
    String late = delivery(send("Q.GET q LEASE 10"));
    String other = delivery(send("Q.GET q"));
    pass(10);
    String again = delivery(send("Q.GET q"));
    pass(5);
    String done = "Q.DONE q 1 RESULT r DELIVERY " + again;
    assertThat(send(done + " REPEATABLE")).isEqualTo(":1");
    assertThat(send(done + " REPEATABLE")).isEqualTo(":1");
    assertThat(send(done)).startsWith("-NOTLEASED");
    assertThat(send("Q.DONE q 1 DELIVERY " + late + " REPEATABLE")).startsWith("-NOTLEASED");
    assertThat(send("Q.DONE q 1 2 RESULT s DELIVERY " + again + " " + other + " REPEATABLE"))
        .isEqualTo(":2");
    assertThat(send("Q.RESULT q 1") + send("Q.RESULT q 2")).isEqualTo("rs");
    assertThat(send("Q.INFO q")).contains("total-done :2 ");
    assertThat(send("Q.DONE q 1 RESULT r REPEATABLE")).isEqualTo("-ERR REPEATABLE needs DELIVERY");
  }
}
