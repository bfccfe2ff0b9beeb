package io.miniredis.client.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.miniredis.client.Children;
import io.miniredis.client.Codec;
import io.miniredis.client.GroupInfo;
import io.miniredis.client.GroupOptions;
import io.miniredis.client.Handler;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.TestServer;
import io.miniredis.client.WaitReason;
import io.miniredis.client.Worker;
import io.miniredis.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The example of the guide "Tenants with plans", in front of a mock of the API. */
@Tag("slow")
@Timeout(120)
class TenantPlansTest {
  private static final int CHUNKS_PER_DOCUMENT = 40;

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> documents = queues.queue("documents", Codec.string());
  private final Queue<String> chunks = queues.queue("chunks", Codec.string());
  private final Api api = new Api();

  /** Allows 500 requests and 100,000 tokens in each sliding minute of the server's clock. */
  private final class Api {
    private record Call(long at, String customer, int tokens) {}

    private final List<Call> calls = new ArrayList<>();
    private int refused;

    int tokens(String chunk) {
      return chunk.length();
    }

    synchronized void embed(String customer, String chunk) {
      long now = server.clock.millis();
      List<Call> window = calls.stream().filter(call -> call.at > now - 60_000).toList();
      if (window.size() >= 500 || tokensOf(window) + tokens(chunk) > 100_000) {
        refused++;
        throw new IllegalStateException("429 Too Many Requests");
      }
      calls.add(new Call(now, customer, tokens(chunk)));
    }

    synchronized double tokensOf(String customer) {
      return tokensOf(calls.stream().filter(call -> call.customer.equals(customer)).toList());
    }

    private static int tokensOf(List<Call> calls) {
      return calls.stream().mapToInt(Call::tokens).sum();
    }
  }

  enum Plan {
    FREE(1, 1),
    PAYING(5, 2),
    LARGE(20, 4);

    final int documents; // at a time
    final int weight;

    Plan(int documents, int weight) {
      this.documents = documents;
      this.weight = weight;
    }
  }

  void setPlan(String customer, Plan plan) {
    GroupOptions share = GroupOptions.defaults().withWeight(plan.weight);
    documents.admin().alterGroup(customer, share.withGroupActive(plan.documents));
    chunks.admin().alterGroup(customer, share);
  }

  @AfterEach
  void stop() {
    queues.close();
    server.close();
  }

  private void configure() {
    Duration window = Duration.ofSeconds(62); // the API's minute, and a margin
    QueueOptions unordered = QueueOptions.defaults().withGroupLeased(0);
    documents.createOrAlter(unordered.withGroupActive(1)); // the free plan
    chunks.createOrAlter(unordered.withRate(500, window).withCostRate(100_000, window));
  }

  private void startWorkers() {
    Handler<String> ingest =
        job -> {
          List<String> parts = split(job.payload());
          List<Integer> tokens = parts.stream().map(api::tokens).toList();
          job.steps().gather("embed", Children.of(chunks, parts).withCosts(tokens));
        };
    Handler<String> embed = job -> api.embed(job.group().orElseThrow(), job.payload());
    Worker.builder(documents, ingest).start();
    Worker.builder(chunks, embed).concurrency(20).start();
  }

  /** A document is the average size of its chunks. */
  private static List<String> split(String document) {
    int tokens = Integer.parseInt(document);
    return IntStream.range(0, CHUNKS_PER_DOCUMENT)
        .mapToObj(i -> "x".repeat(tokens + (i % 2 == 0 ? 100 : -100)))
        .toList();
  }

  private void upload(String customer, List<String> texts) throws InterruptedException {
    documents.putAll(texts, PutOptions.defaults().withGroup(customer));
  }

  @Test
  void eachCustomerGetsWhatItsPlanSaysAndTheApiRefusesNoCall() throws Exception {
    configure();
    setPlan("bolt", Plan.PAYING);
    setPlan("acme", Plan.LARGE);
    upload("acme", Collections.nCopies(21, "300"));
    upload("bolt", Collections.nCopies(6, "600"));
    upload("cosy", Collections.nCopies(2, "450"));
    chunks.admin().pause();
    startWorkers();

    Await.until("the flows to begin", () -> documents.admin().info().suspended() == 26);
    Map.of("cosy", 1L, "bolt", 5L, "acme", 20L)
        .forEach((customer, atOnce) -> {
          GroupInfo group = documents.admin().group(customer);
          assertThat(group.active()).contains(atOnce);
          assertThat(group.waitsFor()).contains(WaitReason.ACTIVE);
        });

    chunks.admin().resume();
    awaitIdle();
    Map.of("cosy", 1, "bolt", 2, "acme", 4)
        .forEach((customer, weight) ->
            assertThat(api.tokensOf(customer))
                .as(customer)
                .isCloseTo(100_000.0 * weight / 7, withinPercentage(5)));

    for (int window = 1; window < 5; window++) { // 432,000 tokens
      long delivered = chunks.admin().info().totalDelivered();
      server.clock.advance(Duration.ofSeconds(63));
      Await.until("the next window", () -> chunks.admin().info().totalDelivered() > delivered);
      awaitIdle();
    }
    assertThat(documents.admin().info().totalDone()).isEqualTo(29);
    assertThat(api.refused).isZero();
  }

  /** Waits until no job runs or can run. The count reveals one that has run between two looks. */
  private void awaitIdle() {
    Await.until(
        "the quota to be used, or all documents to be done",
        () -> {
          long delivered = chunks.admin().info().totalDelivered();
          return isIdle(chunks)
              && isIdle(documents)
              && isIdle(chunks)
              && chunks.admin().info().totalDelivered() == delivered;
        });
  }

  private static boolean isIdle(Queue<String> queue) {
    QueueInfo info = queue.admin().info();
    return info.leased() == 0 && (info.ready() == 0 || info.waitsFor().isPresent());
  }
}
