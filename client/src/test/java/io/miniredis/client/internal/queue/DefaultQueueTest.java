package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.client.TestServer;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.connection.Requests;
import io.miniredis.testkit.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the calls of a queue do behind the API. */
@Timeout(120)
class DefaultQueueTest {
  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  @Test
  void aQueueWithoutWaitersLeavesNoState() throws Exception {
    queue.put("a");
    queue.get();
    ClientState client = DefaultAsyncQueue.of(queue).client();
    Await.until(
        "the pending calls to be removed",
        () -> client.puts.isEmpty() && client.groupPuts.isEmpty() && client.gets.isEmpty());
  }

  @Test
  void onlyThePutsOfAHandlerMayUseTheReserveOfAFullServer() throws Exception {
    List<Boolean> followUps = new CopyOnWriteArrayList<>();
    queues.interceptPuts(put -> {
      followUps.add(Requests.argumentsOf(((DefaultPut) put).request(true)).contains("FOLLOWUP"));
      return put.send();
    });
    queue.put("a");
    Queue<String> next = queues.queue("next", Codec.string());
    try (Worker worker = Worker.builder(queue, job -> next.put("b")).start()) {
      queue.join();
    }
    assertThat(followUps).containsExactly(false, true);
  }
}
