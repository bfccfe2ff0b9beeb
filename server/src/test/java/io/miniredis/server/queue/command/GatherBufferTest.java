package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A gather whose request takes a good part of the free memory, so it needs a real connection. */
class GatherBufferTest extends QueueTestBase {
  @Test
  void aGatherThatWasWokenIsNotDeferredForItsOwnRequest() {
    String children = " INTO c VALUES 500" + (" " + "x".repeat(4000)).repeat(500);
    send("SETRANGE other 8000000 x");
    send("Q.PUT q parent");
    long limit = server.engine().memory().used() + 1_000_000;
    int sent = 0;
    for (int i = 0; i < 200 && send("EXISTS c").equals(":0"); i++) {
      send("CONFIG SET maxmemory " + (limit + 20_000L * i));
      pass(1000);
      String job = send("Q.GET q NOWAIT");
      if (job.contains("parent")) {
        String delivery = job.replaceAll(".*:(\\d+)]]", "$1");
        assertThat(send("Q.GATHER q 1 s DELIVERY " + delivery + children)).isEqualTo("+suspended");
        sent++;
      }
    }
    assertThat(send("Q.LEN c")).isEqualTo(":500");
    assertThat(sent).isEqualTo(2);
  }
}
